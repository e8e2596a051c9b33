using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Tests.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Controller.Given;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

/// <summary>min.insync.replicas in a new cluster of four brokers, for which nobody has set it.</summary>
public class DefaultMinimumTests
{
    private const string Name = "min.insync.replicas";
    private const string Default = "2 by default";
    private const string Inherited = "1 inherited";

    private static readonly ConfigResource Topic = ConfigResource.Topic("t");

    private readonly Given _given = new(Feature(FeatureCatalog.EligibleLeaderReplicas, 1), ConfigResource.BrokerDefault.ToRecord(Name, "1"));

    public DefaultMinimumTests()
    {
        for (int id = 1; id <= 4; id++)
        {
            _given.Join(id);
        }
    }

    private string Minimum
    {
        get
        {
            int value = _given.Turn.MinInsyncReplicas("t", int.MaxValue);
            if (_given.Image.Configs.Of(Topic).ContainsKey(Name))
            {
                return $"{value} of its own";
            }

            return _given.Image.Configs.HasDefaultMinimum("t") ? $"{value} by default" : $"{value} inherited";
        }
    }

    [Theory]
    [InlineData(1, Inherited)]
    [InlineData(2, Inherited)]
    [InlineData(3, Default)]
    [InlineData(4, Default)]
    public void A_new_topic_needs_two_copies_from_three_replicas_on(short replicas, string expected)
    {
        _given.Create("t", 2, replicas);

        Assert.Equal(expected, Minimum);
    }

    [Fact]
    public void A_topic_that_gets_its_replicas_late_needs_two_copies_once_all_partitions_have_them()
    {
        Create([1], [1]);
        Reassign(0, 1, 2, 3);
        Reassign(1, 1, 2, 3);
        Report(0, 1, 2, 3);
        Assert.Equal(Inherited, Minimum);

        Report(1, 1, 2, 3);

        Assert.Equal(Default, Minimum);
    }

    [Fact]
    public void A_topic_that_asks_for_the_default_replicas_gets_those_of_later_brokers()
    {
        _given.Options = _given.Options with { DefaultReplicationFactor = 5 };
        _given.Create(new() { Name = "t", NumPartitions = 1, ReplicationFactor = -1, TargetReplicationFactor = -1 });
        Assert.Equal(4, _given.Partition("t").Replicas.Length);

        _given.Join(5);

        Assert.Equal("5", Show(_given.Partition("t").AddingReplicas));
    }

    [Fact]
    public void Abandoned_replicas_of_a_replaced_reassignment_do_not_count()
    {
        Create([1]);
        Reassign(0, 1, 2, 3);

        Reassign(0, 1, 4);

        Assert.Equal(Inherited, Minimum);
    }

    [Fact]
    public void A_move_keeps_the_default_and_fewer_replicas_end_it()
    {
        Create([1, 2, 3]);
        Reassign(0, 1, 2, 4);
        Assert.Equal(Default, Minimum);
        Report(0, 1, 2, 3, 4);
        Assert.Equal(Default, Minimum);

        Reassign(0, 1, 2);

        Assert.Equal(Inherited, Minimum);
    }

    [Fact]
    public void A_value_of_the_topic_wins_until_it_is_removed()
    {
        Create([1, 2, 3]);

        Set(Topic, "1");
        Assert.Equal("1 of its own", Minimum);
        Set(Topic, "2");
        Reassign(0, 1, 2);
        Assert.Equal("2 of its own", Minimum);
        Reassign(0, 1, 2, 3);
        Report(0, 1, 2, 3);
        Replace(Topic);
        Assert.Equal(Default, Minimum);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void AlterConfigs_keeps_two_copies_and_the_eligible_replicas(bool isStoredAsOwn)
    {
        Create([1, 2, 3]);
        if (isStoredAsOwn)
        {
            _given.Happened(Config("t", Name, "2"));
        }

        Report(0, 1);

        Replace(Topic, ("retention.ms", "5"));

        Assert.Equal((Default, "2,3"), (Minimum, Show(_given.Partition("t").EligibleLeaderReplicas)));
    }

    [Theory]
    [InlineData("1", Inherited)]
    [InlineData("3", "3 inherited")]
    public void A_cluster_wide_value_wins_for_present_and_later_topics(string value, string expected)
    {
        Create([1, 2, 3]);

        Set(ConfigResource.BrokerDefault, value);
        _given.Create("later", 1, 3);

        Assert.Equal(expected, Minimum);
        Assert.False(_given.Image.Configs.HasDefaultMinimum("later"));
    }

    [Fact]
    public void AlterConfigs_asks_for_one_copy_only_if_it_concerns_nothing_else()
    {
        Create([1, 2, 3]);

        Replace(ConfigResource.BrokerDefault, (Name, "1"), ("retention.ms", "5"));
        Replace(ConfigResource.BrokerDefault, (Name, "1"));
        Assert.Equal(Default, Minimum);

        Replace(ConfigResource.BrokerDefault, (Name, "1"));
        Assert.Equal(Inherited, Minimum);
    }

    [Theory]
    [InlineData(1, Inherited)]
    [InlineData(2, Default)]
    [InlineData(3, Default)]
    public void A_later_startup_value_of_a_broker_leaves_one_copy_only_if_it_asks_for_that(int value, string expected)
    {
        Create([1, 2, 3]);

        Register(5, value);
        Assert.Equal(expected, Minimum);

        Register(5, 0);
        Assert.Equal(Default, Minimum);
    }

    [Fact]
    public void Without_a_cluster_wide_value_any_value_of_a_node_wins()
    {
        _given.Happened(Feature(FeatureCatalog.EligibleLeaderReplicas, 0), ConfigResource.BrokerDefault.ToRecord(Name, null));
        Create([1, 2, 3]);

        Set(ConfigResource.Broker(2), "3");
        Assert.Equal(Inherited, Minimum);
        Replace(ConfigResource.Broker(2));
        Assert.Equal(Default, Minimum);
        Register(5, 3);
        Assert.Equal(Inherited, Minimum);
    }

    [Fact]
    public void The_end_of_the_default_takes_eligibility_only_from_partitions_that_can_commit_again()
    {
        Create([1, 2, 3], [4, 2, 3]);
        Report(0, 1);
        Report(1, 4);
        _given.Then(new Decision<bool>(BrokerChanges.Fence(_given.Turn, _given.Image.Cluster.Brokers[2]), true));
        _given.Then(new Decision<bool>(BrokerChanges.Fence(_given.Turn, _given.Image.Cluster.Brokers[3]), true));
        _given.Then(new Decision<bool>(BrokerChanges.Fence(_given.Turn, _given.Image.Cluster.Brokers[4]), true));

        Register(5, 1);

        Assert.Equal(("", "2,3,4"), (Show(_given.Partition("t").EligibleLeaderReplicas), Show(_given.Partition("t", 1).EligibleLeaderReplicas.Order())));
    }

    [Fact]
    public void A_snapshot_tells_the_default_and_a_requested_value_from_other_values()
    {
        Create([1, 2, 3]);
        MetadataImage withDefault = Reload(_given.Image);
        Set(ConfigResource.BrokerDefault, "1");
        Register(5, 3);
        MetadataImage requested = Reload(_given.Image);

        Assert.Equal((true, false), (withDefault.Configs.HasDefaultMinimum("t"), withDefault.Configs.IsClusterMinimumExplicit));
        Assert.Empty(withDefault.Configs.Of(Topic));
        Assert.Equal(3, requested.Cluster.Brokers[5].MinInsyncReplicas);
        foreach ((MetadataImage from, MetadataImage to) in new[] { (withDefault, requested), (requested, withDefault) })
        {
            var delta = MetadataDelta.Between(from, to);
            ConfigurationsImage configs = delta.Apply(to.Provenance).Configs;
            Assert.Contains(Topic, delta.Configs!.Changed);
            Assert.Equal((to == withDefault, to == requested), (configs.HasDefaultMinimum("t"), configs.IsClusterMinimumExplicit));
        }

        static MetadataImage Reload(MetadataImage image) => MetadataImage.Empty.Apply(image.ToRecords());
    }

    [Fact]
    public void A_deleted_topic_does_not_pass_the_default_on()
    {
        Create([1, 2, 3]);
        _given.Happened(Remove(_given.Image.Topics.ByName.GetValueOrDefault("t")!.Id));

        Create([1, 2]);

        Assert.Equal(Inherited, Minimum);
    }

    private void Create(params List<int>[] partitions) => Assert.Equal(ErrorCode.None, _given.Create(new()
    {
        Name = "t",
        NumPartitions = -1,
        ReplicationFactor = -1,
        Assignments = [.. partitions.Select((brokers, index) => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = brokers })],
    }).ErrorCode);

    private void Register(int id, int startupValue)
    {
        BrokerRegistrationRequest request = Registrations.Request(id);
        request.MinInsyncReplicas = startupValue;
        Assert.Equal(ErrorCode.None, _given.Register(request).ErrorCode);
    }

    private void Reassign(int index, params List<int> replicas)
    {
        var request = new AlterPartitionReassignmentsRequest { Topics = [new() { Name = "t", Partitions = [new() { PartitionIndex = index, Replicas = replicas }] }] };
        Assert.Equal(ErrorCode.None, _given.Then(AlterPartitionReassignments.Decide(_given.Turn, request)).Responses[0].Partitions[0].ErrorCode);
    }

    private void Report(int index, params List<int> isr)
    {
        PartitionRegistration partition = _given.Partition("t", index);
        var change = new AlterPartitionRequest.PartitionData
        {
            PartitionIndex = index,
            LeaderEpoch = partition.LeaderEpoch,
            PartitionEpoch = partition.PartitionEpoch,
            NewIsr = isr,
        };
        var request = new AlterPartitionRequest
        {
            BrokerId = partition.Leader,
            BrokerEpoch = _given.Image.Cluster.Brokers[partition.Leader].Epoch,
            Topics = [new() { TopicId = _given.Image.Topics.ByName.GetValueOrDefault("t")!.Id, Partitions = [change] }],
        };
        Assert.Equal(ErrorCode.None, _given.Then(AlterPartition.Decide(_given.Turn, request)).Topics[0].Partitions[0].ErrorCode);
    }

    private void Set(ConfigResource resource, string value)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Configs = [new() { Name = Name, Value = value }] }],
        };
        Assert.Equal(ErrorCode.None, _given.Then(IncrementalAlterConfigs.Decide(_given.Turn, request)).Responses[0].ErrorCode);
    }

    private void Replace(ConfigResource resource, params (string Name, string Value)[] settings)
    {
        List<AlterConfigsRequest.AlterableConfig> configs = [.. settings.Select(each => new AlterConfigsRequest.AlterableConfig { Name = each.Name, Value = each.Value })];
        var request = new AlterConfigsRequest { Resources = [new() { ResourceType = (sbyte)resource.Type, ResourceName = resource.Name, Configs = configs }] };
        Assert.Equal(ErrorCode.None, _given.Then(LegacyAlterConfigs.Decide(_given.Turn, request)).Responses[0].ErrorCode);
    }
}
