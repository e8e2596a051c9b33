using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Replication.Recovery;

/// <summary>
/// Reads logs with their checksums, after a failed read or for another replica. No log is read without such a reason. Each replica has at
/// most one pending check.
/// </summary>
/// <param name="partitions">The replicas.</param>
/// <param name="losses">Gets the damage.</param>
internal sealed class LogChecks(PartitionRegistry partitions, ReplicaLosses losses)
{
    private readonly Lock _lock = new();

    // The offset of a failed read, or null for the whole log.
    private readonly Dictionary<ReplicaId, long?> _pending = [];
    private readonly Dictionary<ReplicaId, OffsetGaps> _verified = [];

    /// <summary>Called when a check has been added.</summary>
    public Action OnAdded { get; set; } = () => { };

    /// <summary>Adds a check after a failed read. A log without another replica cannot be healed, and the read has logged its damage.</summary>
    public void Suspect(PartitionLog log, long? offset)
    {
        if (log.HasOtherReplicas)
        {
            Add(new ReplicaId(log.TopicId, log.TopicPartition.Partition), offset);
        }
    }

    /// <summary>The gaps of a log that a check has found intact since the last call. Otherwise it returns null and adds a check.</summary>
    public OffsetGaps? TakeVerdict(ReplicaId id)
    {
        lock (_lock)
        {
            if (_verified.Remove(id, out OffsetGaps? gaps))
            {
                return gaps;
            }
        }

        Add(id, offset: null);
        return null;
    }

    /// <summary>Runs the pending checks.</summary>
    /// <returns>Whether there were any.</returns>
    public bool Run(CancellationToken cancellation)
    {
        KeyValuePair<ReplicaId, long?>[] checks;
        lock (_lock)
        {
            checks = [.. _pending];
        }

        foreach ((ReplicaId id, long? offset) in checks)
        {
            OffsetGaps? gaps = Check(id, offset, cancellation);
            End(id, offset is null ? gaps : null);
        }

        return checks.Length > 0;
    }

    // Null unless the records are intact.
    private OffsetGaps? Check(ReplicaId id, long? offset, CancellationToken cancellation)
    {
        if (losses.StateOf(id) is ReplicaState.Damaged or ReplicaState.Tolerated || !partitions.TryGet(id.TopicId, id.Partition, out Partition? partition))
        {
            return null;
        }

        PartitionLog log = partition.Log;
        var gaps = new OffsetGaps(log.LogStartOffset);
        bool isCompacted = log.Config.CleanupCompact || log.CleanedOffset > log.LogStartOffset;
        bool? hasDamage = log.HasDamage(offset, isCompacted ? null : gaps, cancellation);
        if (hasDamage == true)
        {
            losses.Set(id, ReplicaState.Damaged);
        }

        return hasDamage == false ? gaps : null;
    }

    private void End(ReplicaId id, OffsetGaps? verdict)
    {
        lock (_lock)
        {
            _pending.Remove(id);
            _verified.Remove(id);
            if (verdict is not null)
            {
                _verified[id] = verdict;
            }
        }
    }

    private void Add(ReplicaId id, long? offset)
    {
        bool isAdded;
        lock (_lock)
        {
            isAdded = _pending.TryAdd(id, offset);
        }

        if (isAdded)
        {
            OnAdded();
        }
    }
}
