using Compat.Log.Cleaning;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using CompactedPartition = Compat.Wire.Messages.ReportCompactionRequest.CompactedPartition;
using CompactedReplica = Compat.Wire.Messages.ReportCompactionResponse.CompactedReplica;

namespace Compat.Brokers.Peers;

/// <summary>Whether the in-sync replicas have flushed up to the mark of a <see cref="FlushHold"/>.</summary>
/// <param name="partition">The partition.</param>
/// <param name="registration">Its state at the start of the round.</param>
/// <param name="mark">What they must flush.</param>
/// <param name="isOverdue">Whether the log goes on without asking.</param>
internal sealed class FlushQuestion(Partition partition, PartitionRegistration registration, FlushHold.Mark mark, bool isOverdue)
    : ReplicaQuestion(partition, registration)
{
    public override IEnumerable<int> Brokers => isOverdue ? [] : Registration.Isr;

    protected override CompactedReplica Satisfied => new() { IsFlushed = true };

    // A replica that cannot respond must not stop compaction for good. Its operating system has usually written the records by then.
    private static TimeSpan MaxHold => TimeSpan.FromMinutes(1);

    /// <summary>Null if the log does not wait, or has no leader. It is then unknown which replica's log will prevail.</summary>
    public static FlushQuestion? Of(Partition partition, int nodeId, TimeProvider time)
    {
        if (partition.Log.ReplicaFlushes.Awaited is not { } mark || partition.Registration is not { Leader: >= 0 } registration)
        {
            return null;
        }

        bool isOverdue = registration.Isr.Contains(nodeId) && time.GetElapsedTime(mark.Timestamp) >= MaxHold;
        return new FlushQuestion(partition, registration, mark, isOverdue);
    }

    public override CompactedPartition ToRequest()
    {
        CompactedPartition request = NewRequest();
        request.FlushOffset = mark.FlushEnd;
        request.FlushEpoch = mark.LeaderEpoch;
        return request;
    }

    public override bool Conclude()
    {
        if (!Answers.Values.All(answer => answer is { IsFlushed: true }))
        {
            return false;
        }

        Partition.Log.ReplicaFlushes.Confirm(mark);
        return true;
    }
}
