using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Tests.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Controller.Given;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

public class MissingReplicasTests
{
    private const string Offsets = "__consumer_offsets";

    private readonly Given _given = new();

    private PartitionRegistration[] Partitions => [.. _given.Image.Topics.ByName.GetValueOrDefault(Offsets)!.Partitions];

    [Fact]
    public void A_topic_begins_with_the_brokers_that_are_there_and_grows_as_others_come()
    {
        _given.Join(1);
        Create();
        Assert.All(Partitions, partition => Assert.Equal((1, 3), (Assert.Single(partition.Replicas), partition.TargetReplicationFactor)));

        _given.Join(2);
        Assert.All(Partitions, partition => Assert.Equal(("2", "1", 1), (Show(partition.AddingReplicas), Show(partition.Isr), partition.Leader)));

        // The third comes while the second is not yet in sync.
        _given.Join(3);
        Assert.All(Partitions, partition => Assert.Equal(("2,3", ""), (Show(partition.AddingReplicas), Show(partition.RemovingReplicas))));
        Assert.Equal([1, 2, 3, 1, 2, 3], Partitions.Select(partition => partition.Replicas[0]));

        _given.Join(4);
        Assert.All(Partitions, partition => Assert.Equal([1, 2, 3], partition.Replicas.Order()));
    }

    [Fact]
    public void A_cluster_with_enough_brokers_leaves_nothing_to_be_added()
    {
        _given.Join(1);
        _given.Join(2);
        _given.Join(3);
        Create();
        _given.Join(4);
        Assert.All(Partitions, partition => Assert.Equal((3, false), (partition.Replicas.Length, partition.IsReassigning)));
    }

    [Fact]
    public void A_broker_that_leaves_before_it_has_a_copy_is_replaced()
    {
        _given.Join(1);
        Create();
        _given.Join(2);
        Leave(2);
        Assert.All(Partitions, partition => Assert.Equal("2", Show(partition.AddingReplicas)));

        _given.Join(3);
        Assert.All(Partitions, partition => Assert.Equal(("3", "1,3"), (Show(partition.AddingReplicas), Show(partition.Replicas.Order()))));
        _given.Join(4);
        _given.Join(5);
        Assert.All(Partitions, partition => Assert.Equal(("3,4", ""), (Show(partition.AddingReplicas), Show(partition.RemovingReplicas))));

        // Nobody has to join for it when there is a broker to spare.
        Leave(3);
        Assert.All(Partitions, partition => Assert.Equal(("4,5", "1,4,5"), (Show(partition.AddingReplicas.Order()), Show(partition.Replicas.Order()))));
    }

    [Fact]
    public void A_broker_that_is_away_gets_no_replicas_of_a_new_topic_until_it_is_back()
    {
        _given.Join(1);
        _given.Join(2);
        Leave(2);
        Create();
        Assert.All(Partitions, partition => Assert.Equal([1], partition.Replicas));

        Assert.False(_given.Hear(_given.Heartbeat(2)).IsFenced);
        Assert.All(Partitions, partition => Assert.Equal("2", Show(partition.AddingReplicas)));
    }

    [Theory]
    [InlineData(0, "1")]
    [InlineData(3, "1,2,3")]
    public void Offsets_from_before_there_were_targets_grow_unless_the_configuration_has_a_number(short target, string expected)
    {
        Given given = new(TopicOf(Offsets, Id(1), 1, 1)) { Options = new() { NodeId = 1, ClusterId = "cluster", OffsetsTargetReplicationFactor = target } };
        given.Join(1);
        given.Join(2);
        given.Join(3);
        Assert.Equal(expected, Show(given.Partition(Offsets).Replicas.Order()));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Fewer_replicas_that_an_operator_has_asked_for_stay(short ofOthers)
    {
        _given.Options = _given.Options with { OffsetsTargetReplicationFactor = ofOthers };
        _given.Join(1);
        Create();
        _given.Join(2);
        Reassign([1]);
        Assert.Equal([1], Partitions[0].Replicas);
        Reassign(null, partition: 1);
        Assert.Equal([1], Partitions[1].Replicas);

        _given.Join(3);
        Assert.Equal(["1", "1"], Partitions[..2].Select(partition => Show(partition.Replicas)));
        Assert.Equal(3, Partitions[2].Replicas.Length);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_topic_with_a_number_of_its_own_stays_as_it_is(short ofOthers)
    {
        _given.Options = _given.Options with { OffsetsTargetReplicationFactor = ofOthers };
        _given.Join(1);
        _given.Create(Offsets, 2, 1);
        _given.Join(2);
        Assert.All(Partitions, partition => Assert.Equal([1], partition.Replicas));
    }

    [Fact]
    public void A_partition_without_a_leader_grows_once_it_has_one()
    {
        _given.Join(1);
        Create();
        Leave(1);
        _given.Join(2);
        Assert.All(Partitions, partition => Assert.Equal((PartitionRegistration.NoLeader, 1), (partition.Leader, partition.Replicas.Length)));

        _given.Hear(_given.Heartbeat(1));
        Assert.All(Partitions, partition => Assert.Equal((1, "2"), (partition.Leader, Show(partition.AddingReplicas))));
    }

    [Fact]
    public void A_partition_grows_after_an_election_by_the_answers_of_its_replicas()
    {
        LoseLeadersAndJoinThird();
        List<LeaderlessPartition> due =
            [.. _given.Image.Topics.AllPartitions().Select(each => new LeaderlessPartition(each.Topic, each.Index, each.Partition, HasWholeReplica: false))];

        _given.Then(RecoveryElections.Decide(_given.Turn, due, _given.Image.Cluster));

        Assert.All(Partitions, partition => Assert.Equal((2, "3"), (partition.Leader, Show(partition.AddingReplicas))));
    }

    [Fact]
    public void A_partition_grows_after_an_unclean_election_by_an_operator()
    {
        LoseLeadersAndJoinThird();

        _given.Then(ElectLeaders.Decide(_given.Turn, new ElectLeadersRequest { ElectionType = 1, TopicPartitions = null }));

        Assert.All(Partitions, partition => Assert.Equal((2, "3"), (partition.Leader, Show(partition.AddingReplicas))));
    }

    [Fact]
    public void A_partition_grows_after_an_unclean_election_by_its_setting()
    {
        LoseLeadersAndJoinThird();
        var setting = new ConfigRecord { ResourceType = 2, ResourceName = Offsets, Name = "unclean.leader.election.enable", Value = "true" };
        _given.Happened(new MetadataRecord(setting, 0));

        _given.Then(LeaderElections.DecideUnclean(_given.Turn));

        Assert.All(Partitions, partition => Assert.Equal((2, "3"), (partition.Leader, Show(partition.AddingReplicas))));
    }

    [Fact]
    public void What_is_to_be_added_outlives_a_snapshot()
    {
        _given.Join(1);
        Create();
        MetadataImage again = MetadataImage.Empty.Apply(_given.Image.ToRecords());
        Assert.Equal(3, again.Topics.Partition(new TopicPartition(Offsets, 0))!.TargetReplicationFactor);
    }

    // Broker 2 is back, but only broker 1 was in sync.
    private void LoseLeadersAndJoinThird()
    {
        _given.Join(1);
        _given.Join(2);
        Create();
        Leave(2);
        Leave(1);
        _given.Hear(_given.Heartbeat(2));
        _given.Join(3);
        Assert.All(Partitions, partition => Assert.Equal((PartitionRegistration.NoLeader, 2), (partition.Leader, partition.Replicas.Length)));
    }

    private void Leave(int id)
    {
        BrokerHeartbeatRequest away = _given.Heartbeat(id);
        away.WantFence = true;
        _given.Hear(away);
    }

    private void Create() => Assert.Equal(ErrorCode.None, _given.Create(new CreateTopicsRequest.CreatableTopic
    {
        Name = Offsets,
        NumPartitions = 6,
        ReplicationFactor = 3,
        TargetReplicationFactor = 3,
    }).ErrorCode);

    private void Reassign(List<int>? replicas, int partition = 0) => _given.Then(AlterPartitionReassignments.Decide(_given.Turn, new()
    {
        Topics = [new() { Name = Offsets, Partitions = [new() { PartitionIndex = partition, Replicas = replicas }] }],
    }));
}
