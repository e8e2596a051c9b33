using Compat.Platform;
using Compat.Replication.Partitions;

namespace Compat.Replication.Recovery;

/// <summary>Spaces out a replica's attempts to heal, because each one reads or writes a whole log. Used by one thread at a time.</summary>
internal sealed class HealingPauses(TimeProvider time)
{
    private readonly Dictionary<Partition, (int Count, long Timestamp)> _attempts = [];

    private static Backoff Pauses => Backoff.FromMilliseconds(1_000, 600_000);

    // An attempt that follows its pause by more than this has a new cause.
    private static TimeSpan Memory => TimeSpan.FromMinutes(1);

    /// <summary>Whether a replica may make an attempt.</summary>
    public bool IsOver(Partition partition) => !_attempts.TryGetValue(partition, out var last) || TimeSincePause(last) >= TimeSpan.Zero;

    /// <summary>Starts the next longer pause.</summary>
    public void Add(Partition partition) => _attempts[partition] = (_attempts.GetValueOrDefault(partition).Count + 1, time.GetTimestamp());

    /// <summary>Forgets the replicas that have needed no further attempt.</summary>
    public void Expire()
    {
        foreach (Partition partition in _attempts.Where(each => TimeSincePause(each.Value) > Memory).Select(each => each.Key).ToArray())
        {
            _attempts.Remove(partition);
        }
    }

    private TimeSpan TimeSincePause((int Count, long Timestamp) last) => time.GetElapsedTime(last.Timestamp) - Pauses.After(last.Count);
}
