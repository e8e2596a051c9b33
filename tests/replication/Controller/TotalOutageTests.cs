using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Controller.Registrations;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

/// <summary>All three brokers of a partition have crashed, and broker 1 is the new controller. Broker 3 was the leader, and min.insync.replicas is 1.</summary>
public class TotalOutageTests
{
    private readonly Given _given = new(Feature(FeatureCatalog.EligibleLeaderReplicas, 1));

    public TotalOutageTests()
    {
        _given.Join(1);
        _given.Join(2);
        _given.Join(3);
        PartitionRecord whole = new()
        {
            TopicId = Id(1),
            PartitionId = 0,
            Replicas = [3, 1, 2],
            Isr = [3, 1, 2],
            Directories = [Id(2_003), Id(2_001), Id(2_002)],
            Leader = 3,
            LeaderEpoch = 0,
        };
        _given.Happened(Topic("t", Id(1)), Config("t", "min.insync.replicas", "1"), new MetadataRecord(whole, 2));
        _given.Sessions = BrokerSessions.Begin(_given.Image, nodeId: 1, TimeSpan.Zero, followsOutage: true);
    }

    private PartitionRegistration State => _given.Partition("t");

    private ControllerTurn Turn => _given.Turn with { LogReports = LogReports.None };

    [Fact]
    public void Replicas_that_have_flushed_stay_eligible_and_lead_only_after_the_survey()
    {
        Return(1);
        Return(2);
        Assert.Equal((PartitionRegistration.NoLeader, "3,1,2"), (State.Leader, Given.Show(State.EligibleLeaderReplicas)));

        Survey(Report(1, end: 10), Report(2, end: 10));

        Assert.Equal((1, "1", 0), (State.Leader, Given.Show(State.Isr), State.LeaderRecoveryState));
    }

    [Fact]
    public void No_replica_stays_eligible_beside_a_leader_that_commits_alone()
    {
        Return(1);

        Hear(3);

        Assert.Equal((3, "3", ""), (State.Leader, Given.Show(State.Isr), Given.Show(State.EligibleLeaderReplicas)));
    }

    [Fact]
    public void The_restart_of_the_only_controller_keeps_the_leader()
    {
        _given.Options = _given.Options with { HasOtherControllers = false };

        Return(1);

        Assert.Equal((3, "3,2"), (State.Leader, Given.Show(State.Isr)));
    }

    [Theory]
    [InlineData("another epoch")]
    [InlineData("all but this topic")]
    [InlineData("only another topic")]
    public void A_replica_that_may_not_have_flushed_does_not_lead(string flushed)
    {
        Return(1, request =>
        {
            request.FlushedBrokerEpoch -= flushed == "another epoch" ? 1 : 0;
            request.HasFlushedUnlisted = flushed != "only another topic";
            request.ListedTopics = [flushed == "all but this topic" ? "t" : "other"];
        });

        Survey(Report(1, end: 10));

        Assert.Equal((PartitionRegistration.NoLeader, "3,2"), (State.Leader, Given.Show(State.EligibleLeaderReplicas)));
    }

    [Theory]
    [InlineData(true, false, 0, 2)]
    [InlineData(false, false, 0, 2)]
    [InlineData(true, true, 0, 1)]
    [InlineData(true, true, 12, 2)]
    public void A_longer_log_wins_unless_it_is_damaged_and_proves_no_loss(bool hasFlushed, bool isDamaged, long highWatermark, int expected)
    {
        Return(1);
        Return(2, request => request.HasFlushedUnlisted = hasFlushed);

        Survey(Report(1, end: 10), Report(2, end: 12, isDamaged, highWatermark));

        Assert.Equal(expected, State.Leader);
    }

    [Fact]
    public void A_damaged_replica_does_not_lead_alone()
    {
        Return(1);

        Survey(Report(1, end: 10, isDamaged: true));

        Assert.Equal(PartitionRegistration.NoLeader, State.Leader);
    }

    [Fact]
    public void A_broker_that_has_outlived_the_outage_leads_again_with_its_first_heartbeat()
    {
        Return(1);

        Hear(3);

        Assert.Equal(3, State.Leader);
    }

    [Fact]
    public void A_broker_that_was_heard_keeps_its_leadership()
    {
        Hear(3);

        Return(1);

        Assert.Equal((3, "3,2", 0), (State.Leader, Given.Show(State.Isr), State.LeaderEpoch));
    }

    private void Return(int id, Action<BrokerRegistrationRequest>? change = null)
    {
        BrokerRegistrationRequest request = Request(id, incarnation: 2);
        request.FlushedBrokerEpoch = _given.Image.Cluster.Brokers[id].Epoch;
        request.HasFlushedUnlisted = true;
        change?.Invoke(request);
        _given.Then(RegisterBroker.Decide(Turn, request, version: 4));
        Hear(id);
    }

    private void Hear(int id) => _given.Then(HeartbeatBroker.Decide(Turn, _given.Heartbeat(id), connectionId: null));

    private LogReport Report(int id, long end, bool isDamaged = false, long highWatermark = 0) => new(id, _given.Image.Cluster.Brokers[id].Epoch, new()
    {
        LeaderEpoch = State.LeaderEpoch,
        Directory = Id(2_000 + id),
        EndOffset = end,
        HighWatermark = highWatermark,
        Epochs = [new() { Epoch = 0, StartOffset = 0 }],
        MayLackRecords = isDamaged,
    });

    private void Survey(params List<LogReport> reports)
    {
        ControllerTurn turn = Turn with { LogReports = new(new Dictionary<ReplicaId, List<LogReport>> { [new(Id(1), 0)] = reports }) };
        _given.Then(RecoveryElections.Decide(turn, LeaderlessPartition.FindAll(_given.Image), _given.Image.Cluster));
    }
}
