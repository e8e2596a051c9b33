using Compat.Coordination.Connections;
using Compat.Coordination.Groups;
using Compat.Coordination.Groups.Common;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups;

public sealed class DisconnectedMemberTests : IDisposable
{
    private const int TimeoutMs = 1000;
    private const int OverdueMs = 4500;
    private const int StepMs = 2 * MemberWatch.CheckIntervalMs;
    private static readonly TopicPartition Held = new("t", 0);
    private static readonly byte[] Assignment = [0, 0, 0, 0, 0, 1, 0, 1, (byte)'t', 0, 0, 0, 1, 0, 0, 0, 0, 255, 255, 255, 255];

    private readonly List<Connection> _connections = [];
    private CoordinatorFixture _fixture;

    public DisconnectedMemberTests() => _fixture = Start(initialDelayMs: 0);

    [Theory]
    [InlineData(null, 1)]
    [InlineData("static", 2)]
    public async Task A_successor_replaces_a_killed_dynamic_member(string? instanceId, int members)
    {
        await HoldAsync(Open(), instanceId);
        Open(fetches: true);
        CloseAll();

        _ = JoinAsync(Open());

        Assert.Equal(2, await CountMembersAfterAsync(TimeoutMs - StepMs));
        Assert.Equal(members, await CountMembersAfterAsync(2 * StepMs));
    }

    [Fact]
    public async Task A_killed_member_stays_while_nobody_joins_and_is_then_replaced_at_once()
    {
        await HoldAsync(Open());
        await CountMembersAfterAsync(MemberWatch.WatchMs);
        CloseAll();
        Assert.Equal(1, await CountMembersAfterAsync(2 * OverdueMs));

        Task<JoinGroupResponse> successor = JoinAsync(Open());

        Assert.Equal(1, await CountMembersAfterAsync(StepMs));
        Assert.Single((await successor).Members);
    }

    [Fact]
    public async Task A_successor_that_connected_before_the_kill_waits_until_the_heartbeat_is_overdue()
    {
        await HoldAsync(Open());
        _ = JoinAsync(Open());
        await CountMembersAfterAsync(StepMs);

        Close(_connections[0]);

        Assert.Equal(2, await CountMembersAfterAsync(OverdueMs - StepMs));
        Assert.Equal(1, await CountMembersAfterAsync(2 * StepMs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_still_fetches_or_fetches_again_stays(bool losesFetcher)
    {
        await HoldAsync(Open());
        Connection fetcher = Open(fetches: true);
        Close(_connections[0]);
        if (losesFetcher)
        {
            Close(fetcher);
            await CountMembersAfterAsync(StepMs);
            Open(fetches: true);
        }

        _ = JoinAsync(Open());

        Assert.Equal(2, await CountMembersAfterAsync(2 * OverdueMs));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Another_reader_with_the_same_client_id_does_not_keep_a_killed_member(bool isRestartedToo)
    {
        Connection other = Open(fetches: true);
        await CountMembersAfterAsync(TimeoutMs);
        await HoldAsync(Open());
        Open(fetches: true);
        _connections.Where(each => isRestartedToo || each != other).ToList().ForEach(Close);
        if (isRestartedToo)
        {
            Open().Assigned = [Held];
            Open(fetches: true);
        }

        _ = JoinAsync(Open());

        Assert.Equal(1, await CountMembersAfterAsync(TimeoutMs + StepMs));
    }

    [Fact]
    public async Task A_client_that_is_killed_after_it_got_its_id_does_not_hold_up_the_group()
    {
        await HoldAsync(Open());
        Assert.Equal(ErrorCode.MemberIdRequired, (await JoinAsync(Open(), version: 9)).ErrorCode);
        CloseAll();

        Task<JoinGroupResponse> successor = JoinAsync(Open());
        await CountMembersAfterAsync(OverdueMs);

        Assert.Single((await successor).Members);
    }

    [Fact]
    public async Task A_member_that_is_killed_while_its_join_waits_is_replaced()
    {
        await HoldAsync(Open());
        Connection killed = Open();
        JoinGroupResponse pending = await JoinAsync(killed, version: 9);
        _ = JoinAsync(killed, version: 9, memberId: pending.MemberId);
        CloseAll();

        _ = JoinAsync(Open());

        Assert.Equal(1, await CountMembersAfterAsync(OverdueMs));
    }

    [Fact]
    public async Task A_held_join_gets_the_partitions_of_a_killed_member_in_its_response()
    {
        await BeatAsync("old", Open(), isHeld: false);
        CloseAll();

        Task<ConsumerGroupHeartbeatResponse> successor = BeatAsync("new", Open(), isHeld: true);
        await CountMembersAfterAsync(TimeoutMs + StepMs);

        Assert.Equal([0, 1], Assert.Single((await successor).Assignment!.TopicPartitions).Partitions);
    }

    [Fact]
    public async Task Members_that_start_together_each_get_a_partition_in_their_first_response()
    {
        _fixture.Dispose();
        _fixture = Start(StepMs);
        Task<ConsumerGroupHeartbeatResponse>[] joins = [BeatAsync("a", Open(), isHeld: true), BeatAsync("b", Open(), isHeld: true)];

        await CountMembersAfterAsync(2 * StepMs);

        ConsumerGroupHeartbeatResponse[] responses = await Task.WhenAll(joins);
        Assert.Equal([0, 1], responses.Select(response => Assert.Single(Assert.Single(response.Assignment!.TopicPartitions).Partitions)).Order());
    }

    [Fact]
    public async Task A_share_group_replaces_a_killed_member()
    {
        foreach (string member in (string[])["old", "new"])
        {
            CloseAll();
            var request = new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = member, SubscribedTopicNames = ["t"] };
            await _fixture.Coordinator.ShareHeartbeatAsync(request, ContextOf(Open(), 1));
        }

        Assert.Equal(1, await CountMembersAfterAsync(TimeoutMs + StepMs));
    }

    [Fact]
    public async Task A_streams_group_replaces_a_killed_member()
    {
        foreach (string member in (string[])["old", "new"])
        {
            CloseAll();
            var request = new StreamsGroupHeartbeatRequest
            {
                GroupId = "g",
                MemberId = member,
                ProcessId = member,
                RebalanceTimeoutMs = 60_000,
                Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["t"] }] },
                ActiveTasks = [],
                StandbyTasks = [],
                WarmupTasks = [],
            };
            await _fixture.Coordinator.StreamsHeartbeatAsync(request, ContextOf(Open(), 0));
        }

        Assert.Equal(1, await CountMembersAfterAsync(TimeoutMs + StepMs));
    }

    [Fact]
    public async Task A_broker_in_another_process_turns_the_rule_off()
    {
        _fixture.Metadata.Commit([new RegisterBrokerRecord { BrokerId = 2 }]);
        await HoldAsync(Open());
        CloseAll();

        _ = JoinAsync(Open());

        Assert.Equal(2, await CountMembersAfterAsync(2 * OverdueMs));
    }

    [Fact]
    public async Task A_replaced_member_cannot_commit()
    {
        ConsumerGroupHeartbeatResponse old = await BeatAsync("old", Open(), isHeld: false);
        CloseAll();
        await BeatAsync("new", Open(), isHeld: false);
        await CountMembersAfterAsync(TimeoutMs + StepMs);
        var request = new OffsetCommitRequest
        {
            GroupId = "g",
            MemberId = "old",
            GenerationIdOrMemberEpoch = old.MemberEpoch,
            Topics = [new() { Name = "t", TopicId = CoordinatorFixture.TopicId, Partitions = [new() { CommittedOffset = 1 }] }],
        };

        OffsetCommitResponse response = await _fixture.Coordinator.CommitOffsetsAsync(request, ContextOf(Open(), 9));

        Assert.Equal(ErrorCode.UnknownMemberId, response.Topics[0].Partitions[0].ErrorCode);
    }

    public void Dispose() => _fixture.Dispose();

    private static GroupRequestContext ContextOf(Connection connection, short version) => CoordinatorFixture.Context(version) with { Connection = connection };

    private CoordinatorFixture Start(int initialDelayMs)
    {
        var connections = new ProcessConnections();
        connections.Add(1, () => _connections.ConvertAll(each => new ConnectionUse(each, Member: null, each.Fetches ? [Held] : [])));
        var config = new GroupCoordinatorConfig
        {
            InitialRebalanceDelayMs = initialDelayMs,
            DisconnectedMemberTimeoutMs = TimeoutMs,
            Streams = new() { InitialRebalanceDelayMs = 0 },
        };
        return new CoordinatorFixture(config, connections: connections);
    }

    private Connection Open(bool fetches = false)
    {
        _connections.Add(new Connection(_fixture.Time.GetTimestamp(), fetches));
        return _connections[^1];
    }

    private void Close(Connection connection) => connection.ClosedAt = _fixture.Time.GetTimestamp();

    private void CloseAll() => _connections.ForEach(Close);

    private async Task<ConsumerGroupHeartbeatResponse> BeatAsync(string memberId, Connection connection, bool isHeld)
    {
        var request = new ConsumerGroupHeartbeatRequest
        {
            GroupId = "g",
            MemberId = memberId,
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = ["t"],
            TopicPartitions = [],
        };
        return await _fixture.Coordinator.ConsumerHeartbeatAsync(request, ContextOf(connection, 1) with { AllowsHeldJoin = isHeld });
    }

    private async Task<JoinGroupResponse> JoinAsync(Connection connection, string? instanceId = null, short version = 1, string memberId = "")
    {
        var request = new JoinGroupRequest
        {
            GroupId = "g",
            MemberId = memberId,
            GroupInstanceId = instanceId,
            ProtocolType = "consumer",
            SessionTimeoutMs = 45_000,
            RebalanceTimeoutMs = 60_000,
            Protocols = [new() { Name = "range", Metadata = Member.Subscription("t") }],
        };
        return await _fixture.Coordinator.JoinGroupAsync(request, ContextOf(connection, version));
    }

    private async Task HoldAsync(Connection connection, string? instanceId = null)
    {
        JoinGroupResponse joined = await JoinAsync(connection, instanceId);
        var request = new SyncGroupRequest
        {
            GroupId = "g",
            MemberId = joined.MemberId,
            GenerationId = joined.GenerationId,
            Assignments = [new() { MemberId = joined.MemberId, Assignment = Assignment }],
        };
        await _fixture.Coordinator.SyncGroupAsync(request, ContextOf(connection, 1));
    }

    private async Task<int> CountMembersAfterAsync(int ms)
    {
        for (int passed = 0; passed < ms; passed += MemberWatch.CheckIntervalMs)
        {
            // The query waits for the turns before it.
            await _fixture.Coordinator.SnapshotAsync();
            _fixture.Time.Advance(TimeSpan.FromMilliseconds(MemberWatch.CheckIntervalMs));
        }

        return (await _fixture.Coordinator.SnapshotAsync()).Groups.Sum(group => group.MemberCount);
    }

    private sealed class Connection(long openedAt, bool fetches) : IClientConnection
    {
        public long OpenedAt => openedAt;

        public bool Fetches => fetches;

        public string Client => "rdkafka";

        public long ClosedAt { get; set; }

        public IReadOnlyCollection<TopicPartition> Assigned { get; set; } = [];
    }
}
