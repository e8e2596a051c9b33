using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Consumer;

/// <summary>The records of consumer groups, against those that Apache Kafka 4.4 has written.</summary>
public class ConsumerRecordTests
{
    [Fact]
    public void The_hash_of_topics_is_Kafkas()
    {
        var metadata = new TestMetadata();
        metadata.Set("t-life", Uuid.Parse("FWsG2YyOSEutYB6PK85xqQ"), 2);
        metadata.Set("re-one", Uuid.Parse("3kEaZnt_QcSiNUg5eKS3KQ"), 2);
        metadata.Set("re-two", Uuid.Parse("_TVv1nZUQ7qNupp2j245ew"), 1);
        var hashes = new TopicHashes();
        long HashOf(params string[] names) => hashes.Of(names.Select(name => metadata.Loader.Image.Topics.ByName.GetValueOrDefault(name)!), metadata.Loader.Image.Cluster);

        Assert.Equal(0, HashOf());
        Assert.Equal(-2025044974015365801, HashOf("t-life"));
        Assert.Equal(-4638295062423785433, HashOf("re-one"));
        Assert.Equal(5446439315503085151, HashOf("re-one", "re-two"));
    }

    [Fact]
    public void Records_are_as_large_as_Kafkas()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 2);
        shard.Metadata.Set("t-life", Uuid.Parse("FWsG2YyOSEutYB6PK85xqQ"), 2);
        shard.Log.Clear();
        new ConsumerClient(shard, "f31e1eef-20f6-3733-a18c-538073e78396", "g-life") { Topics = ["t-life"] }.Join();
        Assert.Equal(
            [(10, 7), (48, 37), (10, 17), (48, 30), (10, 17), (48, 51)],
            shard.Log.Select(record => (record.Key.Length, record.Value!.Length)));
    }

    [Fact]
    public void A_member_that_leaves_costs_no_more_than_compaction_needs()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        ConsumerClient a = new ConsumerClient(shard, "a").Join();
        ConsumerClient b = new ConsumerClient(shard, "b").Join();
        shard.Settle(a, b);
        b.Leave();
        Assert.Equal([true, true, true, false], shard.Records.Select(record => record.IsTombstone));
        a.Beat();
        a.Leave();
        shard.Delete("g");

        var left = new Dictionary<string, byte[]?>();
        foreach ((byte[] key, byte[]? value) in shard.Log)
        {
            left[Convert.ToHexString(key)] = value;
        }

        Assert.All(left.Values, Assert.Null);
    }

    [Fact]
    public void A_group_that_Kafka_has_left_goes_on()
    {
        ShardDriver shard = ConsumerScenario.Shard(partitions: 2);
        Uuid topic = ConsumerScenario.IdOf("t");
        var group = new ConsumerGroupMetadataKey { GroupId = "g" };
        shard.Write(new SchemaRecord<ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue>(
            GroupRecordKind.ConsumerGroupMemberMetadata, new() { GroupId = "g", MemberId = "m" },
            new() { ClientId = "raw", ClientHost = "/127.0.0.1", SubscribedTopicNames = ["t"], SubscribedTopicRegex = "", RebalanceTimeoutMs = 10_000, ClassicMemberMetadata = null }));
        shard.Write(new SchemaRecord<ConsumerGroupMetadataKey, ConsumerGroupMetadataValue>(GroupRecordKind.ConsumerGroupMetadata, group, new()
        {
            Epoch = 4,
            MetadataHash = new TopicHashes().Of(shard.Metadata.Loader.Image.Topics.ByName.Values, ClusterImage.Empty),
        }));
        shard.Write(new SchemaRecord<ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue>(
            GroupRecordKind.ConsumerGroupTargetAssignmentMember, new() { GroupId = "g", MemberId = "m" },
            new() { TopicPartitions = [new() { TopicId = topic, Partitions = [0, 1] }] }));
        shard.Write(new SchemaRecord<ConsumerGroupTargetAssignmentMetadataKey, ConsumerGroupTargetAssignmentMetadataValue>(
            GroupRecordKind.ConsumerGroupTargetAssignmentMetadata, new() { GroupId = "g" }, new() { AssignmentEpoch = 4 }));
        shard.Write(new SchemaRecord<ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue>(
            GroupRecordKind.ConsumerGroupCurrentMemberAssignment, new() { GroupId = "g", MemberId = "m" },
            new() { MemberEpoch = 4, PreviousMemberEpoch = 3, AssignedPartitions = [new() { TopicId = topic, Partitions = [0, 1], AssignmentEpochs = [2, 4] }] }));
        shard.Restart();

        var member = new ConsumerClient(shard, "m") { Epoch = 4 };
        member.Beat().Expect(ErrorCode.None);
        Assert.Empty(shard.Records);
        Assert.Equal((ErrorCode.None, ErrorCode.StaleMemberEpoch), (member.Commit(3, 0), member.Commit(3, 1)));
    }

    [Fact]
    public void A_deleted_group_leaves_no_topic_metadata_of_an_older_Kafka()
    {
        ShardDriver shard = ConsumerScenario.Shard();
        new ConsumerClient(shard, "a").Join().Leave();
        shard.Write(new GroupRecord(GroupRecordKind.ConsumerGroupPartitionMetadata, "g", null, new ConsumerGroupPartitionMetadataValue()));
        shard.Restart();

        shard.Delete("g");

        Assert.Contains(shard.Records, record => record is GroupRecord { Kind: GroupRecordKind.ConsumerGroupPartitionMetadata, IsTombstone: true });
    }
}
