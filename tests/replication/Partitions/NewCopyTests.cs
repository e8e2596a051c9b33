using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

/// <summary>A reassignment adds broker 1 to a compacted partition. Only a log from before that may be deleted.</summary>
public sealed class NewCopyTests : IDisposable
{
    private readonly PartitionFixture _fixture = new();

    private static MetadataRecord Compacted => Config("t", "cleanup.policy", "compact");

    private static MetadataRecord Addition => Change(new PartitionChangeRecord { Replicas = [2, 3, 1], AddingReplicas = [1] });

    private static MetadataRecord Removal => Change(new PartitionChangeRecord { Replicas = [2, 3], Isr = [2, 3], AddingReplicas = [] });

    private PartitionLog Log => _fixture["t", 0].Log;

    public void Dispose() => _fixture.Dispose();

    [Fact]
    public void The_old_log_is_deleted_and_its_replacement_stays()
    {
        Create(Compacted, 2, 3, 1);
        Log.AppendAsFollower(PartitionFixture.BatchAt(0));

        _fixture.Apply(Removal, Addition);

        Assert.Equal(0, Log.LogEndOffset);
        AssertCopyStays();
    }

    [Fact]
    public void A_copy_is_deleted_if_its_broker_has_missed_another_removal()
    {
        Create(Compacted, 2, 3);
        _fixture.Apply(Addition);
        Log.AppendAsFollower(PartitionFixture.BatchAt(0));

        _fixture.Apply(Removal, Addition);

        Assert.Equal(0, Log.LogEndOffset);
    }

    [Fact]
    public void A_copy_stays_when_its_topic_becomes_compacted()
    {
        Create(Config("t", "cleanup.policy", "delete"), 2, 3);
        _fixture.Apply(Addition);

        AssertCopyStays(() => _fixture.Apply(Compacted));
    }

    [Fact]
    public void A_copy_stays_although_its_mark_could_not_be_written()
    {
        Create(Compacted, 2, 3);
        _fixture.Disk.Fault = (_, path) => path.Contains("added-in-epoch", StringComparison.Ordinal) ? new IOException("failed") : null;
        _fixture.Apply(Addition);
        _fixture.Disk.Fault = (_, _) => null;

        AssertCopyStays();
    }

    private static MetadataRecord Change(PartitionChangeRecord change)
    {
        change.TopicId = Id(1);
        change.PartitionId = 0;
        return Of(change, 2);
    }

    private void Create(MetadataRecord policy, params int[] replicas) =>
        _fixture.Apply([Broker(1), Broker(2), Broker(3), .. TopicOf("t", Id(1), 1, replicas), policy]);

    private void AssertCopyStays(Action? duringCopy = null)
    {
        Log.AppendAsFollower(PartitionFixture.BatchAt(0));
        duringCopy?.Invoke();

        _fixture.Apply(Change(new PartitionChangeRecord { Isr = [2] }));

        Assert.Equal(1, Log.LogEndOffset);
    }
}
