using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>A power failure has kept a log's record, and emptied the file with its topic id.</summary>
public sealed class LostTopicIdTests
{
    private const string IdFile = "/data/t-0/partition.metadata";

    private static readonly MetadataRecord[] First = [Broker(1), .. TopicOf("t", Id(1), 1, 1)];
    private static readonly MetadataRecord[] Recreation = [Remove(Id(1)), Topic("t", Id(2)), PartitionInEpoch(Id(2), 1)];

    [Fact]
    public void A_recreated_topic_does_not_get_the_record()
    {
        MemoryStorage storage = WriteAndLoseId(First);

        Assert.Equal(0, CountRecords(storage, [.. First, .. Recreation]));
        Assert.Contains(storage.List("/data"), entry => entry.Name.EndsWith("-stray", StringComparison.Ordinal));
    }

    [Fact]
    public void The_same_topic_keeps_the_record() => Assert.Equal(1, CountRecords(WriteAndLoseId(First), First));

    [Fact]
    public void A_recreated_topic_keeps_its_own_record()
    {
        MetadataRecord[] history = [.. First, .. Recreation];

        Assert.Equal(1, CountRecords(WriteAndLoseId(history), history));
    }

    [Fact]
    public void A_log_whose_file_a_user_has_removed_is_adopted()
    {
        MemoryStorage storage = WriteAndLoseId(First);
        storage.DeleteFile(IdFile);

        Assert.Equal(1, CountRecords(storage, [.. First, .. Recreation]));
    }

    private static MetadataRecord PartitionInEpoch(Uuid topic, int epoch) =>
        Of(new PartitionRecord { TopicId = topic, PartitionId = 0, Replicas = [1], Isr = [1], Leader = 1, LeaderEpoch = epoch, PartitionEpoch = 0 });

    private static MemoryStorage WriteAndLoseId(MetadataRecord[] history)
    {
        using var fixture = new PartitionFixture();
        fixture.Apply(history);
        fixture["t", 0].AppendAsLeader(PartitionFixture.Batch("a"), 1, AppendOrigin.Client);
        MemoryStorage left = fixture.Storage.Copy();
        left.WriteAllBytes(IdFile, [], flush: false);
        return left;
    }

    private static long CountRecords(MemoryStorage storage, MetadataRecord[] history)
    {
        using var fixture = new PartitionFixture(storage);
        fixture.Apply(history);
        return fixture["t", 0].Log.LogEndOffset;
    }
}
