using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Controller.Registrations;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

/// <summary>An election that is due for the last leader, broker 1, and the changes that can reach the controller before it.</summary>
public class RecoveryElectionsTests
{
    private readonly Given _given = new(Feature(FeatureCatalog.EligibleLeaderReplicas, 1));
    private readonly List<LeaderlessPartition> _due;
    private readonly ClusterImage _asked;

    public RecoveryElectionsTests()
    {
        BrokerRegistrationRequest twoDisks = Request(1);
        twoDisks.LogDirs = [Id(51), Id(52)];
        _given.Register(twoDisks);
        _given.Hear(_given.Heartbeat(1));
        _given.Join(2);
        PartitionRecord leaderless = new()
        {
            TopicId = Id(1),
            PartitionId = 0,
            Replicas = [2, 1],
            Directories = [Id(2_002), Id(51)],
            Leader = PartitionRegistration.NoLeader,
            LastKnownElr = [1],
        };
        _given.Happened(Topic("t", Id(1)), new MetadataRecord(leaderless, 2));
        _due = LeaderlessPartition.FindAll(_given.Image);
        _asked = _given.Image.Cluster;
    }

    [Fact]
    public void The_failure_of_another_disk_changes_nothing()
    {
        Hear(heartbeat => heartbeat.OfflineLogDirs = [Id(52)]);

        Assert.Equal(1, Elect());
    }

    [Fact]
    public void Nobody_is_elected_if_the_disk_of_the_last_leader_has_failed_meanwhile()
    {
        Hear(heartbeat => heartbeat.OfflineLogDirs = [Id(51)]);

        Assert.Equal(PartitionRegistration.NoLeader, Elect());
    }

    [Fact]
    public void Nobody_is_elected_if_the_last_leader_has_left_meanwhile()
    {
        Hear(heartbeat => heartbeat.WantFence = true);

        Assert.Equal(PartitionRegistration.NoLeader, Elect());
    }

    private void Hear(Action<BrokerHeartbeatRequest> change)
    {
        BrokerHeartbeatRequest heartbeat = _given.Heartbeat(1);
        change(heartbeat);
        _given.Hear(heartbeat);
    }

    private int Elect()
    {
        ControllerTurn turn = _given.Turn with { LogReports = LogReports.None };
        _given.Then(RecoveryElections.Decide(turn, _due, _asked));
        return _given.Partition("t").Leader;
    }
}
