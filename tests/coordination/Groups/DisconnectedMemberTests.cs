using Compat.Coordination.Groups.Common;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

public sealed class DisconnectedMemberTests : IDisposable
{
    private const int TimeoutMs = 1000;

    private readonly CancellationTokenSource _firstConnection = new();

    private static GroupRequestContext Open => CoordinatorFixture.Context(1) with { AllowsShortInterval = true };

    private GroupRequestContext First => Open with { ConnectionClosed = _firstConnection.Token };

    [Theory]
    [InlineData(TimeoutMs, null, 1)]
    [InlineData(TimeoutMs, "static", 2)]
    [InlineData(-1, null, 2)]
    public async Task A_join_removes_a_disconnected_dynamic_member_only_with_the_setting(int timeoutMs, string? instanceId, int members)
    {
        using CoordinatorFixture fixture = Start(timeoutMs);
        await fixture.Sync(5, await JoinAsync(fixture, First, instanceId));
        await _firstConnection.CancelAsync();
        Assert.Equal(1, await CountMembersAfterAsync(fixture, MemberConnections.CheckIntervalMs));

        _ = JoinAsync(fixture, Open);

        Assert.Equal(members, await CountMembersAfterAsync(fixture, 2 * TimeoutMs));
    }

    [Fact]
    public async Task A_member_that_is_killed_after_its_successor_has_joined_is_removed()
    {
        using CoordinatorFixture fixture = Start(TimeoutMs);
        await fixture.Sync(5, await JoinAsync(fixture, First));
        Task<JoinGroupResponse> successor = JoinAsync(fixture, Open);
        Assert.Equal(2, await CountMembersAfterAsync(fixture, 3 * TimeoutMs));

        await _firstConnection.CancelAsync();

        Assert.Equal(1, await CountMembersAfterAsync(fixture, 2 * TimeoutMs));
        Assert.Single((await successor).Members);
    }

    [Fact]
    public async Task A_disconnected_member_stays_while_nobody_joins_and_after_it_has_reconnected()
    {
        using CoordinatorFixture fixture = Start(TimeoutMs);
        JoinGroupResponse first = await JoinAsync(fixture, First);
        await fixture.Sync(5, first);
        await _firstConnection.CancelAsync();
        Assert.Equal(1, await CountMembersAfterAsync(fixture, 5 * TimeoutMs));

        _ = JoinAsync(fixture, Open);
        Assert.Equal(2, await CountMembersAfterAsync(fixture, TimeoutMs / 2));
        await fixture.Coordinator.HeartbeatAsync(new HeartbeatRequest { GroupId = "g", MemberId = first.MemberId, GenerationId = 1 }, Open);

        Assert.Equal(2, await CountMembersAfterAsync(fixture, 5 * TimeoutMs));
    }

    [Fact]
    public async Task A_new_member_of_a_consumer_group_gets_the_partitions_of_a_disconnected_one()
    {
        using CoordinatorFixture fixture = Start(TimeoutMs);
        await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("old", epoch: 0), First);
        await _firstConnection.CancelAsync();
        ConsumerGroupHeartbeatResponse joined = await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("new", epoch: 0), Open);
        Assert.InRange(joined.HeartbeatIntervalMs, 1, TimeoutMs);
        Assert.Equal(1, await CountMembersAfterAsync(fixture, 2 * TimeoutMs));

        ConsumerGroupHeartbeatResponse next = await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("new", joined.MemberEpoch), Open);

        Assert.Equal([0, 1], Assert.Single(next.Assignment!.TopicPartitions).Partitions);
    }

    [Fact]
    public async Task Heartbeats_are_frequent_only_while_a_join_is_recent()
    {
        using CoordinatorFixture fixture = Start(TimeoutMs);
        int epoch = (await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("a", epoch: 0), Open)).MemberEpoch;

        await CountMembersAfterAsync(fixture, MemberConnections.WatchMs - TimeoutMs);
        Assert.InRange((await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("a", epoch), Open)).HeartbeatIntervalMs, 1, TimeoutMs);

        await CountMembersAfterAsync(fixture, 5 * TimeoutMs);
        Assert.True((await fixture.Coordinator.ConsumerHeartbeatAsync(Heartbeat("a", epoch), Open)).HeartbeatIntervalMs > TimeoutMs);
    }

    public void Dispose() => _firstConnection.Dispose();

    private static CoordinatorFixture Start(int timeoutMs) => new(Scenario.NoDelay with { DisconnectedMemberTimeoutMs = timeoutMs });

    private static ConsumerGroupHeartbeatRequest Heartbeat(string memberId, int epoch) => new()
    {
        GroupId = "g",
        MemberId = memberId,
        MemberEpoch = epoch,
        RebalanceTimeoutMs = 60_000,
        SubscribedTopicNames = ["t"],
        TopicPartitions = [],
    };

    private static async Task<JoinGroupResponse> JoinAsync(CoordinatorFixture fixture, GroupRequestContext context, string? instanceId = null)
    {
        var request = new JoinGroupRequest
        {
            GroupId = "g",
            GroupInstanceId = instanceId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 45_000,
            RebalanceTimeoutMs = 60_000,
            Protocols = [new() { Name = "range", Metadata = Member.Subscription("t") }],
        };
        return await fixture.Coordinator.JoinGroupAsync(request, context);
    }

    private static async Task<int> CountMembersAfterAsync(CoordinatorFixture fixture, int ms)
    {
        for (int passed = 0; passed < ms; passed += MemberConnections.CheckIntervalMs)
        {
            fixture.Time.Advance(TimeSpan.FromMilliseconds(MemberConnections.CheckIntervalMs));

            // The query waits for the turns of the timers.
            await fixture.Coordinator.SnapshotAsync();
        }

        return Assert.Single((await fixture.Coordinator.SnapshotAsync()).Groups).MemberCount;
    }
}
