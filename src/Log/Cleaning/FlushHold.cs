namespace Compat.Log.Cleaning;

/// <summary>
/// Keeps compaction from replacing a record until the other in-sync replicas have flushed its replacement. After a power failure, a new
/// leader could otherwise lack the replacement, and this replica would truncate its only value of the key. It is thread-safe.
/// </summary>
internal sealed class FlushHold(PartitionLog log, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Mark? _awaited;
    private Mark? _confirmed;

    /// <summary>The offset below which the log may be compacted.</summary>
    public long CleanableEnd => log.HasOtherReplicas ? IfCurrent(Volatile.Read(ref _confirmed))?.StableEnd ?? 0 : long.MaxValue;

    /// <summary>What the other replicas must flush for the next compaction; null if none waits.</summary>
    public Mark? Awaited => IfCurrent(Volatile.Read(ref _awaited));

    /// <summary>Notes that a compaction waits. An earlier mark stays, so that a busy log does not outrun the confirmations.</summary>
    public void Request()
    {
        lock (_lock)
        {
            if (Awaited is not null)
            {
                return;
            }

            // The high watermark is read later, so it covers the markers of all transactions below the stable end.
            int cuts = log.Cuts;
            long stableEnd = log.EndFor(FetchIsolation.TransactionCommitted);
            long flushEnd = log.HighWatermark;
            Volatile.Write(ref _awaited, new Mark(cuts, stableEnd, flushEnd, log.EpochForOffset(flushEnd - 1), time.GetTimestamp()));
        }
    }

    /// <summary>Lets compaction proceed up to a mark.</summary>
    public void Confirm(Mark mark)
    {
        lock (_lock)
        {
            if (_awaited == mark)
            {
                Volatile.Write(ref _confirmed, mark);
                Volatile.Write(ref _awaited, null);
            }
        }
    }

    // After a truncation, other records have these offsets.
    private Mark? IfCurrent(Mark? mark) => mark?.Cuts == log.Cuts ? mark : null;

    /// <summary>The state of the log when a compaction became due.</summary>
    /// <param name="Cuts">Its truncation count.</param>
    /// <param name="StableEnd">The offset up to which it could be compacted.</param>
    /// <param name="FlushEnd">The offset up to which the other replicas must flush for that.</param>
    /// <param name="LeaderEpoch">The epoch of the last record below that offset; -1 if it is unknown.</param>
    /// <param name="Timestamp">When the wait began.</param>
    internal sealed record Mark(int Cuts, long StableEnd, long FlushEnd, int LeaderEpoch, long Timestamp);
}
