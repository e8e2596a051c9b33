using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

public class OtherDecisionsTests
{
    [Fact]
    public void Producer_ids_come_in_blocks_of_a_thousand_that_never_overlap()
    {
        var given = Given.OneBroker();
        AllocateProducerIdsResponse first = given.Then(ProducerIds.Decide(given.Turn, new() { BrokerId = 1, BrokerEpoch = 10 }));
        AllocateProducerIdsResponse second = given.Then(ProducerIds.Decide(given.Turn, new() { BrokerId = 1, BrokerEpoch = 10 }));
        Assert.Equal((1000, 1000), (first.ProducerIdLen, second.ProducerIdLen));
        Assert.Equal(first.ProducerIdStart + 1000, second.ProducerIdStart);
        Assert.Equal(first.ProducerIdStart + 2000, given.Image.NextProducerId);
    }

    [Fact]
    public void New_clusters_start_at_different_producer_ids_and_an_existing_one_continues()
    {
        var given = Given.OneBroker();
        long[] starts = [.. Enumerable.Range(0, 100).Select(seed => FirstId(given.Turn with { Random = new Random(seed) }))];
        Assert.Equal(100, starts.Distinct().Count());
        Assert.All(starts, start => Assert.InRange(start, 1, 1L << 40));

        given.Happened(Of(new ProducerIdsRecord { BrokerId = 1, BrokerEpoch = 10, NextProducerId = 3_000 }));
        Assert.Equal(3_000, FirstId(given.Turn));

        static long FirstId(ControllerTurn turn) => ProducerIds.Decide(turn, new() { BrokerId = 1, BrokerEpoch = 10 }).Response.ProducerIdStart;
    }

    [Fact]
    public void The_only_controller_repeats_no_block_whose_record_it_has_lost()
    {
        var given = Given.OneBroker();
        given.Options = given.Options with { HasOtherControllers = false };
        given.Happened(Of(new ProducerIdsRecord { BrokerId = 1, BrokerEpoch = 10, NextProducerId = 3_000 }));

        long[] starts = [.. Enumerable.Range(0, 100).Select(seed =>
            ProducerIds.Decide(given.Turn with { Random = new Random(seed) }, new() { BrokerId = 1, BrokerEpoch = 10 }).Response.ProducerIdStart)];

        Assert.Equal(100, starts.Distinct().Count());
        Assert.All(starts, start => Assert.True(start >= 3_000 && start % 1_000 == 0));
    }

    [Theory]
    [InlineData(1, 9)]
    [InlineData(1, 11)]
    [InlineData(2, 10)]
    public void Producer_ids_are_for_the_present_process_of_a_broker(int brokerId, long brokerEpoch)
    {
        var given = Given.OneBroker();
        AllocateProducerIdsResponse refused = given.Then(ProducerIds.Decide(given.Turn, new() { BrokerId = brokerId, BrokerEpoch = brokerEpoch }));
        Assert.Equal(ErrorCode.StaleBrokerEpoch, refused.ErrorCode);
        Assert.Equal(0, given.Image.NextProducerId);
    }

    [Fact]
    public void Metadata_version_goes_up_but_not_below_what_the_log_may_contain()
    {
        var given = new Given(Broker(1), Feature("metadata.version", 30));
        Assert.Equal(ErrorCode.None, Update(given, "metadata.version", 33, 1).ErrorCode);
        Assert.Equal((short)33, given.Image.Features.LevelOf("metadata.version"));
        UpdateFeaturesResponse refused = Update(given, "metadata.version", 30, 2);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, refused.ErrorCode);
        Assert.Contains("Refusing to perform the requested downgrade", refused.ErrorMessage);
        Assert.Equal((short)33, given.Image.Features.LevelOf("metadata.version"));
    }

    [Fact]
    public void A_downgrade_that_loses_nothing_is_allowed_if_it_is_asked_for_as_one()
    {
        var given = new Given(Broker(1), Feature("metadata.version", 31));
        Assert.Contains("Can't downgrade the version", Update(given, "metadata.version", 30, 1).ErrorMessage);
        Assert.Equal(ErrorCode.None, Update(given, "metadata.version", 30, 2).ErrorCode);
    }

    [Theory]
    [InlineData("metadata.version", 99, 1, "Local controller 1 only supports versions 7-33")]
    [InlineData("metadata.version", 33, 9, "does not support the given upgrade type")]
    [InlineData("soon.version", 1, 1, "Local controller 1 does not support this feature.")]
    [InlineData("metadata.version", -1, 1, "cannot be less than 0")]
    [InlineData("nothing", 0, 2, "Invalid update version 0 for feature nothing. Feature nothing not found.")]
    [InlineData("kraft.version", 0, 2, "Can't downgrade the version of this feature.")]
    public void Features_that_do_not_work_are_not_enabled(string feature, short level, sbyte type, string message)
    {
        UpdateFeaturesResponse response = Update(Given.OneBroker(), feature, level, type);
        Assert.Equal(ErrorCode.InvalidUpdateVersion, response.ErrorCode);
        Assert.StartsWith("The update failed for all features since the following feature had an error:", response.ErrorMessage);
        Assert.Contains(message, response.ErrorMessage);
    }

    [Theory]
    [InlineData("share.version")]
    [InlineData("transaction.version")]
    [InlineData("eligible.leader.replicas.version")]
    public void A_feature_of_Kafka_that_is_off_can_be_turned_off(string feature) =>
        Assert.Equal(ErrorCode.None, Update(Given.OneBroker(), feature, 0, 2).ErrorCode);

    /// <summary>What <c>kafka-features upgrade --release-version</c> of a later release may ask for.</summary>
    [Fact]
    public void An_upgrade_to_a_release_says_what_is_missing_and_how_to_have_the_rest()
    {
        (string Name, short Level)[] release =
        [
            ("metadata.version", 33), ("transaction.version", 2), ("group.version", 1), ("share.version", 3), ("streams.version", 1),
            ("eligible.leader.replicas.version", 1), ("kraft.version", 1),
        ];
        var given = Given.OneBroker();
        var request = new UpdateFeaturesRequest { FeatureUpdates = [.. release.Select(each => new UpdateFeaturesRequest.FeatureUpdateKey { Feature = each.Name, MaxVersionLevel = each.Level, UpgradeType = 1 })] };
        string? message = UpdateFeatures.Decide(given.Turn, request, 2).Response.ErrorMessage;
        Assert.Contains("Missing here: share.version=3.", message);
        Assert.EndsWith("upgrade --feature metadata.version=33 --feature transaction.version=2 --feature group.version=1 --feature streams.version=1 --feature eligible.leader.replicas.version=1 --feature kraft.version=1", message);
    }

    [Theory]
    [InlineData(false, null, true)]
    [InlineData(true, null, false)]
    [InlineData(false, "not all of the voters support it", false)]
    public void The_quorum_raises_its_version_last_and_only_in_earnest(bool validateOnly, string? problem, bool isRaised)
    {
        var asked = new List<bool>();
        ControllerTurn turn = new Given().Turn with
        {
            KRaftVersion = 0,
            UpgradeKRaftVersion = (_, trial) =>
            {
                asked.Add(trial);
                return problem;
            },
        };
        var request = new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = "kraft.version", MaxVersionLevel = 1, UpgradeType = 1 }], ValidateOnly = validateOnly };
        Decision<UpdateFeaturesResponse> decision = UpdateFeatures.Decide(turn, request, 2);
        Assert.Equal(problem is null ? ErrorCode.None : ErrorCode.InvalidUpdateVersion, decision.Response.ErrorCode);
        Assert.Equal(isRaised ? [true, false] : [true], asked);
        // Something has to be committed for the answer to wait for.
        Assert.Equal(isRaised ? 1 : 0, decision.Records.Count);
    }

    [Fact]
    public void Old_versions_of_a_feature_update_are_answered_for_each_feature()
    {
        Assert.Equal("metadata.version", Assert.Single(Update(Given.OneBroker(), "metadata.version", 33, 1, 1).Results).Feature);
        Assert.Empty(Update(Given.OneBroker(), "metadata.version", 33, 1, 2).Results);
    }

    [Fact]
    public void An_election_goes_to_the_preferred_replica_if_it_is_in_sync()
    {
        var given = new Given(
        [
            Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 1, 2),
            Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = 2 }, 2),
        ]);
        Assert.Equal(ErrorCode.None, Elect(given, 0, "t", 0));
        Assert.Equal((1, 2), (LeaderOf(given, "t").Leader, LeaderOf(given, "t").LeaderEpoch));
        Assert.Equal(ErrorCode.ElectionNotNeeded, Elect(given, 0, "t", 0));
        Assert.Equal(ErrorCode.ElectionNotNeeded, Elect(given, 1, "t", 0));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Elect(given, 0, "t", 1));
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Elect(given, 0, "x", 0));
    }

    [Fact]
    public void An_unclean_election_takes_what_is_alive_and_makes_it_the_isr()
    {
        var given = new Given(
        [
            Broker(1, fenced: true), Broker(2), .. TopicOf("t", Id(1), 1, 1, 2),
            Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Leader = -1, Isr = [1] }, 2),
        ]);
        Assert.Equal(ErrorCode.PreferredLeaderNotAvailable, Elect(given, 0, "t", 0));
        Assert.Equal(ErrorCode.None, Elect(given, 1, "t", 0));
        PartitionRegistration partition = LeaderOf(given, "t");
        Assert.Equal((2, (sbyte)1), (partition.Leader, partition.LeaderRecoveryState));
        Assert.Equal([2], partition.Isr);
    }

    [Fact]
    public void An_election_for_everything_names_only_what_there_was_to_do()
    {
        var given = Given.OneBroker(TopicOf("t", Id(1), 3, 1));
        ElectLeadersResponse response = given.Then(ElectLeaders.Decide(given.Turn, new ElectLeadersRequest { TopicPartitions = null }));
        Assert.Empty(Assert.Single(response.ReplicaElectionResults).PartitionResult);
    }

    [Fact]
    public void A_broker_says_in_which_directory_a_replica_is_and_the_leader_stays()
    {
        var given = new Given([Broker(1), Broker(2), .. TopicOf("t", Id(1), 2, 2, 1), .. TopicOf("other", Id(2), 1, 2)]);

        AssignReplicasToDirsResponse response = Assign(given, epoch: 10, (Id(7), Id(1), [0, 9]), (Id(8), Id(1), [1]), (Id(8), Id(2), [0]), (Id(8), Id(3), [0]));

        Assert.Equal(ErrorCode.None, response.ErrorCode);
        Assert.Equal(
            [
                (Id(7), Id(1), 0, ErrorCode.None), (Id(7), Id(1), 9, ErrorCode.UnknownTopicOrPartition), (Id(8), Id(1), 1, ErrorCode.None),
                (Id(8), Id(2), 0, ErrorCode.NotLeaderOrFollower), (Id(8), Id(3), 0, ErrorCode.UnknownTopicId),
            ],
            response.Directories.SelectMany(directory => directory.Topics.SelectMany(topic =>
                topic.Partitions.Select(partition => (directory.Id, topic.TopicId, partition.PartitionIndex, partition.ErrorCode)))));
        PartitionRegistration partition = LeaderOf(given, "t");
        Assert.Equal([DirectoryIds.Unassigned, Id(7)], partition.Directories);
        Assert.Equal((2, 0, 1), (partition.Leader, partition.LeaderEpoch, partition.PartitionEpoch));
        Assert.Empty(AssignReplicasToDirs.Decide(given.Turn, AssignRequest(10, (Id(7), Id(1), [0]))).Records);
    }

    [Fact]
    public void A_broker_of_a_former_epoch_says_nothing_of_directories()
    {
        var given = Given.OneBroker(TopicOf("t", Id(1), 1, 1));
        Assert.Equal(ErrorCode.StaleBrokerEpoch, Assign(given, epoch: 9, (Id(7), Id(1), [0])).ErrorCode);
        Assert.Equal([DirectoryIds.Unassigned], LeaderOf(given, "t").Directories);
    }

    private static AssignReplicasToDirsResponse Assign(Given given, long epoch, params (Uuid Directory, Uuid Topic, int[] Partitions)[] replicas) =>
        given.Then(AssignReplicasToDirs.Decide(given.Turn, AssignRequest(epoch, replicas)));

    private static AssignReplicasToDirsRequest AssignRequest(long epoch, params (Uuid Directory, Uuid Topic, int[] Partitions)[] replicas) => new()
    {
        BrokerId = 1,
        BrokerEpoch = epoch,
        Directories =
        [
            .. replicas.GroupBy(each => each.Directory).Select(directory => new AssignReplicasToDirsRequest.DirectoryData
            {
                Id = directory.Key,
                Topics =
                [
                    .. directory.Select(each => new AssignReplicasToDirsRequest.TopicData
                    {
                        TopicId = each.Topic,
                        Partitions = [.. each.Partitions.Select(partition => new AssignReplicasToDirsRequest.PartitionData { PartitionIndex = partition })],
                    }),
                ],
            }),
        ],
    };

    private static PartitionRegistration LeaderOf(Given given, string topic) =>
        given.Image.Topics.Partition(new TopicPartition(topic, 0))!;

    private static ErrorCode Elect(Given given, sbyte type, string topic, int partition)
    {
        ElectLeadersResponse response = given.Then(ElectLeaders.Decide(given.Turn, new ElectLeadersRequest
        {
            ElectionType = type,
            TopicPartitions = [new() { Topic = topic, Partitions = [partition] }],
        }));
        return response.ReplicaElectionResults[0].PartitionResult[0].ErrorCode;
    }

    private static UpdateFeaturesResponse Update(Given given, string feature, short level, sbyte type, short version = 2) =>
        given.Then(UpdateFeatures.Decide(
            given.Turn,
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = feature, MaxVersionLevel = level, UpgradeType = type }] },
            version));
}
