using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Streams;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

public class StreamsHeartbeatValidationTests
{
    [Fact]
    public async Task A_join_with_one_invalid_field_fails_with_INVALID_REQUEST()
    {
        await AssertRefusedAsync(join => join.MemberId = "", ErrorCode.InvalidRequest, "MemberId can't be empty.");
        await AssertRefusedAsync(join => join.InstanceId = "", ErrorCode.InvalidRequest, "InstanceId can't be empty.");
        await AssertRefusedAsync(join => join.RackId = "", ErrorCode.InvalidRequest, "RackId can't be empty.");
        await AssertRefusedAsync(join => join.RebalanceTimeoutMs = -1, ErrorCode.InvalidRequest, "RebalanceTimeoutMs must be provided");
        await AssertRefusedAsync(join => join.ActiveTasks = null, ErrorCode.InvalidRequest, "ActiveTasks must be empty");
        await AssertRefusedAsync(join => join.StandbyTasks = null, ErrorCode.InvalidRequest, "StandbyTasks must be empty");
        await AssertRefusedAsync(join => join.WarmupTasks = null, ErrorCode.InvalidRequest, "WarmupTasks must be empty");
        await AssertRefusedAsync(join => join.Topology = null, ErrorCode.InvalidRequest, "Topology must be non-null");
        await AssertRefusedAsync(join => join.MemberEpoch = 1, ErrorCode.InvalidRequest, "Topology can only be provided");
        await AssertRefusedAsync(join => join.MemberEpoch = -2, ErrorCode.InvalidRequest, "InstanceId can't be null.");
        await AssertRefusedAsync(join => join.MemberEpoch = -3, ErrorCode.InvalidRequest, "MemberEpoch is -3");
    }

    [Theory]
    [InlineData("__consumer_offsets", "Use of Kafka internal topics __consumer_offsets")]
    [InlineData("two words", "Topic names two words are not valid")]
    public Task A_join_with_an_illegal_source_topic_fails_with_STREAMS_INVALID_TOPOLOGY(string topic, string message) =>
        AssertRefusedAsync(join => join.Topology!.Subtopologies[0].SourceTopics = [topic], ErrorCode.StreamsInvalidTopology, message);

    private static async Task AssertRefusedAsync(Action<StreamsGroupHeartbeatRequest> change, ErrorCode error, string message)
    {
        using var fixture = new CoordinatorFixture(new GroupCoordinatorConfig());
        var join = new StreamsGroupHeartbeatRequest
        {
            GroupId = "app",
            MemberId = "member",
            ProcessId = "process",
            RebalanceTimeoutMs = 1000,
            ActiveTasks = [],
            StandbyTasks = [],
            WarmupTasks = [],
            Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["orders"] }] },
        };
        change(join);

        StreamsHeartbeat heartbeat = await fixture.Coordinator.StreamsHeartbeatAsync(join, CoordinatorFixture.Context(0));

        Assert.Equal(error, heartbeat.Response.ErrorCode);
        Assert.StartsWith(message, heartbeat.Response.ErrorMessage, StringComparison.Ordinal);
    }
}
