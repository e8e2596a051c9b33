using System.Buffers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Controller;

public class FirstLeaderEpochTests
{
    private readonly Given _given = Given.OneBroker();

    [Fact]
    public void A_topic_whose_name_is_new_starts_at_0_whatever_happened_to_others()
    {
        Elect(_given.Create("other").TopicId, partition: 0, times: 5);
        Delete("other");

        _given.Create("new", partitions: 2);

        Assert.Equal((0, 0), (_given.Partition("new", 0).LeaderEpoch, _given.Partition("new", 1).LeaderEpoch));
    }

    [Fact]
    public void A_recreated_topic_starts_above_every_leader_epoch_of_the_deleted_one()
    {
        foreach (int expected in new[] { 0, 11, 22 })
        {
            Uuid id = _given.Create("again", partitions: 2).TopicId;
            Assert.Equal(expected, _given.Partition("again").LeaderEpoch);
            Elect(id, partition: 1, times: 10);
            Delete("again");
        }
    }

    [Fact]
    public void Partitions_that_are_added_to_a_recreated_topic_start_above_the_deleted_ones()
    {
        Elect(_given.Create("again", partitions: 2).TopicId, partition: 1, times: 3);
        Delete("again");
        _given.Create("again");

        _given.Then(CreatePartitions.Decide(_given.Turn, new CreatePartitionsRequest { Topics = [new() { Name = "again", Count = 2, Assignments = null }] }));

        Assert.Equal(4, _given.Partition("again", 1).LeaderEpoch);
    }

    [Fact]
    public void A_topic_that_is_created_and_deleted_within_one_delta_is_remembered()
    {
        _given.Happened([.. TopicOf("brief", Id(9), 1, 1), Of(new RemoveTopicRecord { TopicId = Id(9) })]);

        Assert.Equal(1, _given.Image.FirstLeaderEpochs.Of("brief"));
    }

    [Fact]
    public void A_snapshot_keeps_the_epochs_of_deleted_topics()
    {
        Elect(_given.Create("gone").TopicId, partition: 0, times: 4);
        Delete("gone");

        FirstLeaderEpochs loaded = LoadSnapshot(_given.Image.ToRecords());

        Assert.Equal((5, 0), (loaded.Of("gone"), loaded.Of("new")));
    }

    [Fact]
    public void After_a_snapshot_of_Kafka_or_an_older_release_every_topic_starts_at_its_offset()
    {
        FirstLeaderEpochs loaded = LoadSnapshot(_given.Image.ToRecords().Where(record => record.Message is not NoOpRecord));

        Assert.Equal(500, loaded.Of("any"));
        Assert.Equal(500, loaded.Apply(new NoOpRecord()).Of("any"));
    }

    [Fact]
    public void Past_the_limit_of_names_one_epoch_protects_them_all()
    {
        FirstLeaderEpochs epochs = FirstLeaderEpochs.None.AfterDeletion("busy", 40);
        for (int i = 1; i < FirstLeaderEpochs.MaxNames; i++)
        {
            epochs = epochs.AfterDeletion($"t{i}", 0);
        }
        Assert.Equal(0, epochs.Of("new"));

        epochs = epochs.AfterDeletion("last", 0);

        Assert.Equal((41, 41), (epochs.Of("busy"), epochs.Of("new")));
        Assert.Single(epochs.ToRecords());
    }

    [Fact]
    public void First_leader_epochs_leave_half_of_the_range_for_elections()
    {
        Assert.Equal(1 << 30, FirstLeaderEpochs.UnknownBefore(long.MaxValue).Of("any"));
        Assert.Equal(1 << 30, FirstLeaderEpochs.None.AfterDeletion("old", int.MaxValue).Of("old"));
    }

    private static FirstLeaderEpochs LoadSnapshot(IEnumerable<MetadataRecord> records)
    {
        var loader = new MetadataLoader(_ => { }, _ => { });
        loader.OnSnapshot(new MetadataSnapshot(new OffsetAndEpoch(500, 1), 0, [.. records.Select(WrittenAndRead)]));
        loader.OnCommitted([]);
        return loader.Image.FirstLeaderEpochs;
    }

    private static MetadataRecord WrittenAndRead(MetadataRecord record)
    {
        var buffer = new ArrayBufferWriter<byte>();
        MetadataRecordSerde.Write(record, buffer);
        return MetadataRecordSerde.Read(buffer.WrittenSpan.ToArray());
    }

    private void Elect(Uuid topicId, int partition, int times) =>
        _given.Happened(Enumerable.Repeat(Of(new PartitionChangeRecord { TopicId = topicId, PartitionId = partition, Leader = 1 }, 2), times));

    private void Delete(string name) => _given.Then(DeleteTopics.Decide(_given.Turn, new DeleteTopicsRequest { Topics = [new() { Name = name }] }, 6));
}
