using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

public sealed class PartitionsOnFullDiskTests
{
    private static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_new_partition_is_offered_to_its_followers_and_opened_when_there_is_space()
    {
        using var fixture = new PartitionFixture();
        fixture.Apply(Broker(1), Broker(2));
        fixture.FillDisk();

        fixture.Apply([.. TopicOf("led", Id(1), 1, 1, 2), .. TopicOf("followed", Id(2), 1, 2, 1), .. TopicOf("single", Id(3), 1, 1)]);

        Handover handover = Assert.Single(fixture.Handovers);
        Assert.Equal((Id(1), 2), (handover.TopicId, Assert.Single(handover.Successors)));
        fixture.Time.Advance(Retry);
        Assert.Equal(0, fixture.Registry.Count);
        fixture.Disk.Heal();
        fixture.Time.Advance(Retry);
        Assert.Equal(3, fixture.Registry.Count);
    }

    [Fact]
    public void A_leader_that_cannot_append_offers_the_partition_to_its_followers()
    {
        using var fixture = new PartitionFixture();
        fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 1, 2)]);
        fixture.FillDisk();

        Assert.Equal(ErrorCode.KafkaStorageError, fixture["t", 0].AppendAsLeader(PartitionFixture.Batch("a"), 1, AppendOrigin.Client).ErrorCode);

        Assert.Equal([2], Assert.Single(fixture.Handovers).Successors);
        fixture.Disk.Heal();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_log_that_awaits_its_repair_is_deleted_with_its_replica(bool isReassigned)
    {
        using var fixture = new PartitionFixture(CrashWithDamagedLog());
        fixture.FillDisk();
        fixture.Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 1, 1)]);
        Assert.Equal(0, fixture.Registry.Count);
        Assert.True(fixture.Storage.DirectoryExists("/data/t-0"));

        fixture.Apply(isReassigned ? Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Replicas = [2], Isr = [2], Leader = 2 }, 2) : Remove(Id(1)));
        fixture.Time.Advance(Retry);

        Assert.False(fixture.Storage.DirectoryExists("/data/t-0"));
        fixture.Disk.Heal();
    }

    // Recovery needs space to copy the valid batch that follows the damaged one.
    private static MemoryStorage CrashWithDamagedLog()
    {
        using var fixture = new PartitionFixture();
        fixture.Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        byte[] damaged = PartitionFixture.BatchAt(0);
        damaged[^1] ^= 1;
        MemoryStorage storage = fixture.Storage.Copy();
        storage.WriteAllBytes("/data/t-0/00000000000000000000.log", [.. damaged, .. PartitionFixture.BatchAt(1)], flush: false);
        return storage;
    }
}
