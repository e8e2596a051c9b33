using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Tests.Metadata;

public sealed class AddingEpochTests
{
    private static readonly PartitionRegistration Settled = PartitionRegistration.From(
        new PartitionRecord { Replicas = [1], Isr = [1], Leader = 1, LeaderEpoch = 0, PartitionEpoch = 5 });

    [Fact]
    public void A_replica_keeps_its_epoch_through_other_changes_and_a_snapshot_but_not_through_its_removal()
    {
        PartitionRegistration adding = Settled
            .Apply(new PartitionChangeRecord { Replicas = [1, 2], AddingReplicas = [2] })
            .Apply(new PartitionChangeRecord { Leader = 1 })
            .Apply(new PartitionChangeRecord { Replicas = [1, 3, 2], AddingReplicas = [3, 2] });
        var loaded = PartitionRegistration.From((PartitionRecord)adding.ToRecord(new Uuid(1, 1), 0, MetadataVersion.Latest).Message);
        PartitionRegistration again = loaded
            .Apply(new PartitionChangeRecord { Replicas = [1], AddingReplicas = [] })
            .Apply(new PartitionChangeRecord { Replicas = [1, 2], AddingReplicas = [2] });

        Assert.Equal([null, 6, 8], [loaded.AddedInEpoch(1), loaded.AddedInEpoch(2), loaded.AddedInEpoch(3)]);
        Assert.Equal(10, again.AddedInEpoch(2));
    }

    [Fact]
    public void A_snapshot_of_another_release_leaves_the_epoch_unknown()
    {
        PartitionRegistration changed = PartitionRegistration
            .From(new PartitionRecord { Replicas = [1, 2], AddingReplicas = [2], Isr = [1], Leader = 1, LeaderEpoch = 0, PartitionEpoch = 5 })
            .Apply(new PartitionChangeRecord { Replicas = [1, 2, 3], AddingReplicas = [2, 3] });

        Assert.Null(changed.AddedInEpoch(2));
        Assert.Equal(6, changed.AddedInEpoch(3));
    }
}
