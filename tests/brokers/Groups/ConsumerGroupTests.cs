using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Groups;

/// <summary>The APIs of groups whose partitions the broker assigns (KIP-848), in every version.</summary>
public class ConsumerGroupTests
{
    [Theory]
    [EveryVersion(ApiKey.ConsumerGroupHeartbeat)]
    public async Task A_member_joins_commits_by_its_epoch_and_leaves(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        ConsumerGroupHeartbeatResponse joined = await AskAsync(client, version, Join(version == 0 ? "" : "m"));
        Assert.Equal((ErrorCode.None, 2), (joined.ErrorCode, joined.MemberEpoch));
        ConsumerGroupHeartbeatResponse.TopicPartitions topic = Assert.Single(joined.Assignment!.TopicPartitions);
        Assert.Equal((broker.TopicId, 2), (topic.TopicId, topic.Partitions.Count));
        Assert.Equal(version >= 1, joined.MemberId == "m");

        ConsumerGroupHeartbeatResponse beat = await AskAsync(client, version, new()
        {
            GroupId = "g",
            MemberId = joined.MemberId!,
            MemberEpoch = 2,
            RebalanceTimeoutMs = -1,
            TopicPartitions = [new() { TopicId = topic.TopicId, Partitions = topic.Partitions }],
        });
        Assert.Equal((ErrorCode.None, true), (beat.ErrorCode, beat.Assignment is null));
        Assert.Equal([ErrorCode.None, ErrorCode.StaleMemberEpoch], [await CommitAsync(client, broker, joined.MemberId!, 2), await CommitAsync(client, broker, joined.MemberId!, 3)]);

        ConsumerGroupHeartbeatResponse left = await AskAsync(
            client, version, new() { GroupId = "g", MemberId = joined.MemberId!, MemberEpoch = -1, RebalanceTimeoutMs = -1 });
        Assert.Equal((ErrorCode.None, -1), (left.ErrorCode, left.MemberEpoch));
    }

    [Theory]
    [EveryVersion(ApiKey.ConsumerGroupDescribe)]
    public async Task ConsumerGroupDescribe_returns_the_group_with_its_members(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        await AskAsync(client, 1, Join("m"));
        ConsumerGroupDescribeResponse described = await client.AskAsync<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(
            new() { GroupIds = ["none", "g"], IncludeAuthorizedOperations = true }, version);
        Assert.Equal([ErrorCode.GroupIdNotFound, ErrorCode.None], described.Groups.Select(group => group.ErrorCode));
        ConsumerGroupDescribeResponse.Member member = Assert.Single(described.Groups[1].Members);
        Assert.Equal(("Stable", "m", MemoryBroker.Topic, version >= 1 ? 1 : -1), (described.Groups[1].GroupState, member.MemberId, member.Assignment.TopicPartitions[0].TopicName, member.MemberType));
        Assert.NotEqual(int.MinValue, described.Groups[1].AuthorizedOperations);
    }

    /// <summary>One wrong field at a time, with what Apache Kafka 4.4 answers.</summary>
    [Fact]
    public async Task Wrong_fields_are_refused_with_the_reason()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        (Action<ConsumerGroupHeartbeatRequest> Change, ErrorCode Error, string Message)[] mistakes =
        [
            (request => request.GroupId = "", ErrorCode.InvalidRequest, "GroupId can't be empty."),
            (request => request.MemberId = "", ErrorCode.InvalidRequest, "MemberId can't be empty."),
            (request => request.RebalanceTimeoutMs = -1, ErrorCode.InvalidRequest, "RebalanceTimeoutMs must be provided in first request."),
            (request => request.SubscribedTopicNames = null, ErrorCode.InvalidRequest, "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."),
            (request => request.TopicPartitions = null, ErrorCode.InvalidRequest, "TopicPartitions must be empty when (re-)joining."),
            (request => request.InstanceId = "", ErrorCode.InvalidRequest, "InstanceId can't be empty."),
            (request => request.RackId = "", ErrorCode.InvalidRequest, "RackId can't be empty."),
            (request => request.MemberEpoch = -2, ErrorCode.InvalidRequest, "InstanceId can't be null."),
            (request => request.MemberEpoch = -3, ErrorCode.InvalidRequest, "MemberEpoch is invalid."),
            (request => request.ServerAssignor = "sticky", ErrorCode.UnsupportedAssignor, "ServerAssignor sticky is not supported. Supported assignors: uniform, range."),
            (request => request.SubscribedTopicRegex = "(re-.*", ErrorCode.InvalidRegularExpression, "SubscribedTopicRegex `(re-.*` is not a valid regular expression: "),
            (request => request.MemberEpoch = 5, ErrorCode.UnknownMemberId, "Group g not found."),
        ];
        foreach ((Action<ConsumerGroupHeartbeatRequest> change, ErrorCode error, string message) in mistakes)
        {
            ConsumerGroupHeartbeatRequest request = Join("m");
            change(request);
            ConsumerGroupHeartbeatResponse refused = await AskAsync(client, 1, request);
            Assert.Equal(error, refused.ErrorCode);
            Assert.StartsWith(message, refused.ErrorMessage, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Below_level_1_of_group_version_members_are_refused_and_may_come_when_it_is_raised()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.FindAsync("g");
        await SetLevelAsync(client, 0, upgradeType: 2);
        ConsumerGroupHeartbeatResponse refused = await AskAsync(client, 1, Join("m"));
        Assert.Equal(ErrorCode.UnsupportedVersion, refused.ErrorCode);
        Assert.Contains("--feature group.version=1", refused.ErrorMessage, StringComparison.Ordinal);
        ConsumerGroupDescribeResponse described = await client.AskAsync<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(new() { GroupIds = ["g"] }, 1);
        Assert.Equal(ErrorCode.UnsupportedVersion, described.Groups[0].ErrorCode);

        await SetLevelAsync(client, 1, upgradeType: 1);
        Assert.Equal(ErrorCode.None, (await AskAsync(client, 1, Join("m"))).ErrorCode);
    }

    private static ConsumerGroupHeartbeatRequest Join(string memberId) => new()
    {
        GroupId = "g",
        MemberId = memberId,
        RebalanceTimeoutMs = 10_000,
        SubscribedTopicNames = [MemoryBroker.Topic],
        TopicPartitions = [],
    };

    private static Task<ConsumerGroupHeartbeatResponse> AskAsync(TestClient client, short version, ConsumerGroupHeartbeatRequest request) =>
        client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(request, version);

    private static async Task<ErrorCode> CommitAsync(TestClient client, MemoryBroker broker, string memberId, int epoch)
    {
        OffsetCommitResponse response = await client.AskAsync<OffsetCommitRequest, OffsetCommitResponse>(
            new OffsetCommitRequest
            {
                GroupId = "g",
                MemberId = memberId,
                GenerationIdOrMemberEpoch = epoch,
                Topics = [new() { TopicId = broker.TopicId, Partitions = [new() { PartitionIndex = 0, CommittedOffset = 1 }] }],
            },
            10);
        return response.Topics[0].Partitions[0].ErrorCode;
    }

    private static async Task SetLevelAsync(TestClient client, short level, sbyte upgradeType)
    {
        UpdateFeaturesResponse response = await client.AskAsync<UpdateFeaturesRequest, UpdateFeaturesResponse>(
            new() { FeatureUpdates = [new() { Feature = "group.version", MaxVersionLevel = level, UpgradeType = upgradeType }] }, 2);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
    }
}
