using Compat.Wire.Messages;

namespace Compat.Wire.Tests.Messages;

/// <summary>An error is found wherever in a response it is.</summary>
public class ResponseErrorTests
{
    [Fact]
    public void An_error_of_the_whole_response_is_found()
    {
        IResponse response = new HeartbeatResponse { ErrorCode = ErrorCode.RebalanceInProgress };
        Assert.True(response.HasError(ErrorCode.RebalanceInProgress));
        Assert.False(response.HasError(ErrorCode.NotController));
    }

    [Fact]
    public void An_error_of_a_part_of_a_part_is_found()
    {
        IResponse response = new FetchResponse
        {
            Responses =
            [
                new() { Partitions = [new() { ErrorCode = ErrorCode.None }] },
                new() { Partitions = [new() { ErrorCode = ErrorCode.None }, new() { ErrorCode = ErrorCode.NotLeaderOrFollower }] },
            ],
        };
        Assert.True(response.HasError(ErrorCode.NotLeaderOrFollower));
        Assert.False(response.HasError(ErrorCode.NotController));
    }

    [Fact]
    public void An_error_has_the_group_topic_and_partition_around_it()
    {
        IResponse response = new OffsetFetchResponse
        {
            Groups = [new() { GroupId = "billing", Topics = [new() { Name = "orders", Partitions = [new() { PartitionIndex = 3 }, new() { PartitionIndex = 4, ErrorCode = ErrorCode.UnstableOffsetCommit }] }] }],
        };
        ResponseError error = Assert.Single(response.FindErrors()!);
        Assert.Equal(("billing", "orders", 4, ErrorCode.UnstableOffsetCommit), (error.Group, error.Topic, error.Partition, error.Code));
    }

    [Fact]
    public void Beyond_the_limit_only_new_codes_are_listed()
    {
        var response = new MetadataResponse { Topics = [.. Enumerable.Range(0, 1000).Select(_ => new MetadataResponse.MetadataResponseTopic { ErrorCode = ErrorCode.UnknownTopicOrPartition })] };
        response.Topics.Add(new() { ErrorCode = ErrorCode.InvalidTopicException });
        Assert.Equal(ResponseError.Limit + 1, response.FindErrors()!.Count);
        Assert.True(response.HasError(ErrorCode.InvalidTopicException));
    }
}
