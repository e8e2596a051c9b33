using Compat.Testing.Traffic;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;
using static Compat.Testing.Traffic.ClientEvent;

namespace Compat.Testing.Tests;

/// <summary>What the model concludes from sequences of events.</summary>
public class ConsumerModelTests
{
    private const int Broker = 1;

    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly MemberKey Billing = new("billing", "a");

    private readonly FakeTimeProvider _time = new();
    private readonly ConsumerModel _model;

    public ConsumerModelTests() => _model = new ConsumerModel(_time);

    [Fact]
    public void A_lookup_of_the_start_is_a_position_once_no_second_lookup_follows()
    {
        _model.Apply(Join(Billing), [new OffsetListed(Orders, IsOfEnd: false)]);
        Assert.False(_model.HasPosition(Billing, Orders));

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(_model.HasPosition(Billing, Orders));
    }

    [Fact]
    public void A_partition_that_moves_has_no_position()
    {
        MemberKey successor = Billing with { Id = "b" };
        _model.Apply(Join(Billing), [new CommitFound("billing", Orders)]);
        Assert.True(_model.HasPosition(Billing, Orders));

        Join(successor);

        Assert.False(_model.HasPosition(Billing, Orders));
        Assert.False(_model.HasPosition(successor, Orders));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_has_left_counts_for_nothing(bool isBatched)
    {
        var leave = isBatched
            ? new LeaveGroupRequest { GroupId = "billing", Members = [new() { MemberId = "a" }] }
            : new LeaveGroupRequest { GroupId = "billing", MemberId = "a" };
        var events = new GroupEvents(new TopicNames(() => throw new NotSupportedException()), new StreamsSources());
        _model.Apply(Join(Billing), [.. events.OfResponse(leave, new LeaveGroupResponse(), receivedAt: 0)]);
        Assert.False(_model.HasMemberOf("billing"));
        Assert.False(_model.AwaitsHeartbeat(jumpedAt: 1));

        var next = new MemberKey("next", "b");
        _model.Apply(Join(next), [new Fetching(Orders, 0)]);
        Assert.True(_model.HasPosition(next, Orders));
    }

    [Theory]
    [InlineData(100)]
    [InlineData(ConsumerModel.Limit)]
    public void A_new_member_is_followed_after_many_dead_ones(int dead)
    {
        for (int index = 0; index < dead; index++)
        {
            _model.Apply(Join(new MemberKey($"{index}", "a")), [new Closed(IsByClient: true)]);
        }

        _model.Apply(Join(Billing), [new Fetching(Orders, 0)]);

        Assert.True(_model.HasPosition(Billing, Orders));
    }

    [Fact]
    public void An_interrupted_consumer_is_awaited_until_it_fetches_again()
    {
        var starts = new Dictionary<TopicPartition, long> { [Orders] = 5 };
        _model.Apply(Join(Billing), [new Fetching(Orders, 0), new Closed(IsByClient: false)]);
        Assert.True(_model.HasMemberOf("billing"));
        Assert.Single(_model.FindOutOfRange(starts, hasGaps: false));

        var again = new ClientConnection(Broker);
        _model.Apply(again, [new Heartbeat(Billing), new Fetching(Orders, 5)]);
        Assert.Empty(_model.FindOutOfRange(starts, hasGaps: false));
        Assert.True(_model.HasPosition(Billing, Orders));

        _model.Apply(again, [new Closed(IsByClient: true)]);
        Assert.False(_model.HasMemberOf("billing"));
    }

    [Fact]
    public void A_jump_waits_for_a_member_until_it_is_heard_or_dead()
    {
        Action<ClientConnection>[] endings =
        [
            connection => _model.Apply(connection, [new HeartbeatEnded(Billing, ErrorCode.None, ReceivedAt: 2)]),
            connection => _model.Apply(connection, [new HeartbeatEnded(Billing, ErrorCode.FencedInstanceId, ReceivedAt: 0)]),
            connection => _model.Apply(connection, [new Heartbeat(Billing) { WaitsForGroup = true }]),
            connection => _model.Apply(connection, [new FaultHit(IsOfHeartbeat: true)]),
            connection => _model.Apply(connection, [new Closed(IsByClient: true)]),
            _ => _time.Advance(TimeSpan.FromSeconds(15)),
        ];
        Assert.All(endings, end =>
        {
            ClientConnection connection = Join(Billing);
            Assert.True(_model.AwaitsHeartbeat(jumpedAt: 1));
            end(connection);
            Assert.False(_model.AwaitsHeartbeat(jumpedAt: 1));
        });
    }

    [Fact]
    public void Only_a_member_that_closes_a_healthy_connection_is_dead()
    {
        _model.Apply(Join(Billing), [new Closed(IsByClient: true)]);
        Assert.Equal(Liveness.Dead, _model.LivenessOf(Billing));

        List<ClientEvent>[] disturbances =
        [
            [new Closed(IsByClient: false)],
            [new FaultHit(IsOfHeartbeat: false), new Closed(IsByClient: true)],
            [new HeartbeatEnded(Billing, ErrorCode.NotCoordinator, ReceivedAt: 0), new Closed(IsByClient: true)],
        ];
        Assert.All(disturbances, events =>
        {
            _model.Apply(Join(Billing), events);
            Assert.Equal(Liveness.Missing, _model.LivenessOf(Billing));
        });

        _model.Apply(new ClientConnection(Broker), [new Fetching(Orders, 0)]);
        Assert.Equal(Liveness.Alive, _model.LivenessOf(Billing));
    }

    [Fact]
    public void A_consumer_that_bootstraps_again_after_an_interrupted_fetch_is_awaited()
    {
        var starts = new Dictionary<TopicPartition, long> { [Orders] = 5 };
        ClientConnection coordinator = Join(Billing);
        _model.Apply(new ClientConnection(Broker), [new Fetching(Orders, 0), new Closed(IsByClient: false)]);

        _model.Apply(new ClientConnection(Broker), [new Fetching(Orders, 0), new Closed(IsByClient: true)]);
        _model.Apply(coordinator, [new HeartbeatEnded(Billing, ErrorCode.None, ReceivedAt: 0), new Closed(IsByClient: true)]);

        Assert.Equal(Liveness.Missing, _model.LivenessOf(Billing));
        Assert.True(_model.HasMemberOf("billing"));
        Assert.Single(_model.FindOutOfRange(starts, hasGaps: false));
    }

    [Fact]
    public void A_consumer_may_bootstrap_again_before_the_interruption_is_reported()
    {
        ClientConnection coordinator = Join(Billing);
        var fetcher = new ClientConnection(Broker) { IsClosedByFault = () => true };
        _model.Apply(fetcher, [new Fetching(Orders, 0)]);

        _model.Apply(coordinator, [new Closed(IsByClient: true)]);
        _model.Apply(fetcher, [new Closed(IsByClient: false)]);

        Assert.Equal(Liveness.Missing, _model.LivenessOf(Billing));
    }

    [Theory]
    [InlineData("other client", 0, 0)]
    [InlineData("", 1, 0)]
    [InlineData("", 0, 2)]
    public void An_interruption_explains_no_close_of_another_client_or_after_the_recovery(string client, int nextOffset, int seconds)
    {
        ClientConnection coordinator = Join(Billing);
        _model.Apply(new ClientConnection(Broker) { Client = client }, [new Fetching(Orders, 0), new Closed(IsByClient: false)]);
        var fetcher = new ClientConnection(Broker) { Client = client };
        _model.Apply(fetcher, [new Fetching(Orders, 0), new Fetching(Orders, nextOffset)]);
        _time.Advance(TimeSpan.FromSeconds(seconds));

        _model.Apply(coordinator, [new Closed(IsByClient: true)]);
        _model.Apply(fetcher, [new Closed(IsByClient: true)]);

        Assert.Equal(Liveness.Dead, _model.LivenessOf(Billing));
    }

    [Fact]
    public void A_jump_waits_for_a_member_that_reconnects_or_has_to_join()
    {
        List<ClientEvent>[] interruptions =
        [
            [new Closed(IsByClient: false)],
            [new HeartbeatEnded(Billing, ErrorCode.RebalanceInProgress, ReceivedAt: 2)],
            [new HeartbeatEnded(Billing, ErrorCode.NotCoordinator, ReceivedAt: 2), new Closed(IsByClient: true)],
        ];
        Assert.All(interruptions, events =>
        {
            _model.Apply(Join(Billing), events);
            Assert.True(_model.AwaitsHeartbeat(jumpedAt: 1));
        });
    }

    [Fact]
    public void A_jump_after_a_reset_waits_for_a_member_that_a_fault_had_silenced()
    {
        _model.Apply(Join(Billing), [new FaultHit(IsOfHeartbeat: true)]);

        _model.ExpectHeartbeats();

        Assert.True(_model.AwaitsHeartbeat(jumpedAt: 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_member_that_fetches_on_after_a_rebalance_has_its_position(bool hasSession)
    {
        ClientEvent fetch = hasSession ? new FetchContinued() : new Fetching(Orders, 0);
        ClientConnection connection = Join(Billing);
        connection.HasFetchSession = hasSession;
        _model.Apply(connection, [new CommitFound("billing", Orders), new Fetching(Orders, 0)]);
        ClientConnection ofOtherGroup = Join(new MemberKey("audit", "b"));

        _model.Apply(connection, [new Joining(Billing, "classic", []), new Assigned(Billing, [Orders])]);
        _model.Apply(ofOtherGroup, [new Fetching(Orders, 0), fetch]);
        Assert.False(_model.HasPosition(Billing, Orders));

        _model.Apply(connection, [fetch]);
        Assert.True(_model.HasPosition(Billing, Orders));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_fetch_from_before_the_assignment_is_no_position_of_a_member_that_starts_at_the_end(bool hasSession)
    {
        List<ClientEvent> fetch = hasSession ? [new Fetching(Orders, 0) { ContinuesSession = true }, new FetchContinued()] : [new Fetching(Orders, 0)];
        _model.Apply(Join(Billing), [new OffsetListed(Orders, IsOfEnd: true), new Left(Billing)]);
        Join(Billing);
        var reconnected = new ClientConnection(Broker);

        _model.Apply(reconnected, fetch);
        Assert.False(_model.HasPosition(Billing, Orders));

        _model.Apply(reconnected, fetch);
        Assert.True(_model.HasPosition(Billing, Orders));
    }

    [Fact]
    public void A_member_has_its_position_if_the_other_one_with_its_client_id_needs_no_lookup()
    {
        var audit = new MemberKey("audit", "b");
        ClientConnection ofBilling = Join(Billing);
        ClientConnection ofAudit = Join(audit);
        _model.Apply(ofAudit, [new OffsetListed(Orders, IsOfEnd: true)]);
        _model.Apply(ofBilling, [new CommitFound("billing", Orders), new Fetching(Orders, 0), new Fetching(Orders, 0)]);
        Assert.False(_model.HasPosition(audit, Orders));

        _model.Apply(ofAudit, [new Fetching(Orders, 0)]);

        Assert.True(_model.HasPosition(audit, Orders));
    }

    [Fact]
    public void A_member_has_the_position_that_it_looked_up_while_its_coordinator_was_disconnected()
    {
        var audit = new MemberKey("audit", "b");
        _model.Apply(Join(Billing), [new CommitFound("billing", Orders), new Fetching(Orders, 0)]);
        _model.Apply(Join(audit), [new Closed(IsByClient: false)]);
        var fetcher = new ClientConnection(Broker);
        _model.Apply(fetcher, [new OffsetListed(Orders, IsOfEnd: true), new Fetching(Orders, 0)]);
        _model.Apply(new ClientConnection(Broker), [new Heartbeat(audit)]);
        _model.Apply(new ClientConnection(Broker), [new Fetching(Orders, 0)]);

        _model.Apply(fetcher, [new Fetching(Orders, 0)]);

        Assert.True(_model.HasPosition(audit, Orders));
    }

    [Fact]
    public void A_member_that_closes_only_its_connection_to_the_coordinator_is_not_dead()
    {
        ClientConnection coordinator = Join(Billing);
        var fetcher = new ClientConnection(Broker);
        _model.Apply(fetcher, [new Fetching(Orders, 0)]);
        _model.Apply(Join(new MemberKey("audit", "b")), [new Fetching(Orders, 0)]);

        _model.Apply(coordinator, [new Closed(IsByClient: true)]);
        Assert.Equal(Liveness.Missing, _model.LivenessOf(Billing));

        _model.Apply(fetcher, [new Closed(IsByClient: true)]);
        Assert.Equal(Liveness.Dead, _model.LivenessOf(Billing));
    }

    [Fact]
    public void The_former_owner_of_a_partition_is_not_behind()
    {
        _model.Apply(Join(Billing), [new Fetching(Orders, 0)]);

        _model.Apply(Join(Billing with { Id = "b" }), [new Fetching(Orders, 5)]);

        Assert.Empty(_model.FindOutOfRange(new Dictionary<TopicPartition, long> { [Orders] = 5 }, hasGaps: false));
    }

    [Fact]
    public void A_deleted_commit_is_no_position()
    {
        ClientConnection connection = Join(Billing);
        _model.Apply(connection, [new CommitFound("billing", Orders, IsDeleted: true), new Fetching(Orders, 0) { IsDeleted = true }]);
        Assert.Single(_model.FindUnpositioned(_ => true));

        _model.Apply(connection, [new OffsetListed(Orders, IsOfEnd: true)]);
        Assert.Empty(_model.FindUnpositioned(_ => true));
    }

    [Fact]
    public void A_reset_waits_only_for_the_consumers_that_its_gap_does_not_help()
    {
        var changelog = new TopicPartition("totals-changelog", 0);
        var starts = new Dictionary<TopicPartition, long> { [Orders] = 5, [changelog] = 5 };
        _model.Apply(new ClientConnection(Broker) { Client = "paused" }, [new Fetching(Orders, 0)]);
        _model.Apply(new ClientConnection(Broker) { Client = "old", PassesGaps = false }, [new Fetching(Orders, 0)]);
        _model.Apply(new ClientConnection(Broker) { Client = "refused" }, [new Fetching(Orders, 0), new OutOfRange(Orders)]);
        _model.Apply(new ClientConnection(Broker) { Client = "streams" }, [new Fetching(changelog, 0)]);

        Assert.Equal(["old", "refused", "streams"], _model.FindOutOfRange(starts, hasGaps: true).Select(each => each.Client).Order());
    }

    private ClientConnection Join(MemberKey member)
    {
        var connection = new ClientConnection(Broker);
        _model.Apply(connection, [new Heartbeat(member), new HeartbeatEnded(member, ErrorCode.None, ReceivedAt: 0), new Assigned(member, [Orders])]);
        return connection;
    }
}
