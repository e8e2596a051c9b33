using Compat.Log.Cleaning;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;
using CompactedReplica = Compat.Wire.Messages.ReportCompactionResponse.CompactedReplica;

namespace Compat.Brokers.Peers;

/// <summary>Whether all replicas have compacted up to the offset that a <see cref="TombstoneHold"/> awaits.</summary>
/// <param name="partition">The partition.</param>
/// <param name="registration">Its state at the start of the round.</param>
/// <param name="offset">The offset.</param>
/// <param name="isOverdue">Whether tombstones have expired, so that the replicas must compact now.</param>
internal sealed class TombstoneQuestion(Partition partition, PartitionRegistration registration, long offset, bool isOverdue)
    : ReplicaQuestion(partition, registration)
{
    // While a replica is out of sync, the others would compact in vain.
    public override IEnumerable<int> Brokers => OutOfSync.Count == 0 ? Registration.Replicas : [];

    public bool IsOverdue => isOverdue;

    protected override CompactedReplica Satisfied => new() { CompactedOffset = offset };

    private List<int> OutOfSync => [.. Registration.Replicas.Except(Registration.Isr)];

    /// <summary>Null if the log does not wait.</summary>
    public static TombstoneQuestion? Of(Partition partition, TimeSpan backoff)
    {
        PartitionRegistration registration = partition.Registration;
        TombstoneHold hold = partition.Log.Tombstones;
        return registration.Replicas.Length > 1 && hold.AwaitedOffset is { } offset
            ? new TombstoneQuestion(partition, registration, offset, hold.IsOverdue(backoff))
            : null;
    }

    public override CompactedPartition ToRequest()
    {
        CompactedPartition request = NewRequest();
        request.RequestedOffset = isOverdue ? offset : 0;
        return request;
    }

    public override bool Conclude()
    {
        if (Answers.IsEmpty)
        {
            return false;
        }

        bool isConfirmed = Partition.Log.Tombstones.Confirm(Answers.Values.Min(OffsetOf));
        return isConfirmed && isOverdue;
    }

    /// <summary>The brokers that hold this log. This broker catches up by itself, so it is not named as out of sync.</summary>
    public HeldLog Describe(int nodeId)
    {
        List<int> behind = [.. Answers.Where(entry => OffsetOf(entry.Value) < offset).Select(entry => entry.Key).Order()];
        return new HeldLog(Partition.TopicPartition, Partition.Log.Tombstones.ConfirmedOffset, OutOfSync.FindAll(broker => broker != nodeId), behind);
    }

    private static long OffsetOf(CompactedReplica? answer) => answer?.CompactedOffset ?? CompactionReporter.Unknown;
}
