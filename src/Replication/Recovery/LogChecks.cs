using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Brokers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Replication.Recovery;

/// <summary>
/// Reads logs with their checksums, after a failed read or for another replica. No log is read without such a reason. Single segments have
/// a loop of their own, because clients wait for their result.
/// </summary>
/// <param name="partitions">The replicas.</param>
/// <param name="losses">Gets the damage.</param>
/// <param name="time">For pauses, and the age of verdicts.</param>
internal sealed class LogChecks(PartitionRegistry partitions, ReplicaLosses losses, TimeProvider time) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly RequestLoop _segmentLoop = new(time);
    private readonly RequestLoop _logLoop = new(time);

    // The offset of a failed read.
    private readonly Dictionary<ReplicaId, long> _pendingSegments = [];
    private readonly HashSet<ReplicaId> _pendingLogs = [];
    private readonly Dictionary<ReplicaId, (OffsetGaps Gaps, long Timestamp)> _verdicts = [];

    // The replica that has asked repeats its request well within this time. A later request has another reason.
    private static TimeSpan VerdictLifetime => TimeSpan.FromSeconds(5);

    // No event ends this pause, so that reads that keep failing cause few checks.
    private static TimeSpan Pause => TimeSpan.FromMilliseconds(100);

    /// <summary>Starts the loops.</summary>
    public void Start()
    {
        _segmentLoop.Start("segment checks", CheckSegmentsAsync);
        _logLoop.Start("log checks", CheckLogsAsync);
    }

    /// <summary>Adds a check after a failed read. A log without another replica cannot be healed, and the read has logged its damage.</summary>
    public void Suspect(PartitionLog log, long? offset)
    {
        if (!log.HasOtherReplicas)
        {
            return;
        }

        var id = new ReplicaId(log.TopicId, log.TopicPartition.Partition);
        if (offset is null)
        {
            AddLog(id);
            return;
        }

        lock (_lock)
        {
            _pendingSegments.TryAdd(id, offset.Value);
        }

        _segmentLoop.Wake();
    }

    /// <summary>The gaps of a log that a check has just found intact. Otherwise it returns null and adds a check. Each verdict is given once.</summary>
    public OffsetGaps? TakeVerdict(ReplicaId id)
    {
        lock (_lock)
        {
            if (_verdicts.Remove(id, out var verdict) && time.GetElapsedTime(verdict.Timestamp) < VerdictLifetime)
            {
                return verdict.Gaps;
            }
        }

        AddLog(id);
        return null;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _segmentLoop.DisposeAsync().ConfigureAwait(false);
        await _logLoop.DisposeAsync().ConfigureAwait(false);
    }

    private void AddLog(ReplicaId id)
    {
        lock (_lock)
        {
            _pendingLogs.Add(id);
        }

        _logLoop.Wake();
    }

    private Task<TimeSpan> CheckSegmentsAsync(CancellationToken stopping)
    {
        KeyValuePair<ReplicaId, long>[] checks;
        lock (_lock)
        {
            checks = [.. _pendingSegments];
            _pendingSegments.Clear();
        }

        foreach ((ReplicaId id, long offset) in checks)
        {
            Check(id, offset, stopping);
        }

        return RestAsync(checks.Length > 0, stopping);
    }

    private Task<TimeSpan> CheckLogsAsync(CancellationToken stopping)
    {
        ReplicaId[] checks;
        lock (_lock)
        {
            checks = [.. _pendingLogs];
            foreach (ReplicaId expired in _verdicts.Where(each => time.GetElapsedTime(each.Value.Timestamp) >= VerdictLifetime).Select(each => each.Key).ToArray())
            {
                _verdicts.Remove(expired);
            }
        }

        foreach (ReplicaId id in checks)
        {
            End(id, Check(id, offset: null, stopping));
        }

        return RestAsync(checks.Length > 0, stopping);
    }

    private async Task<TimeSpan> RestAsync(bool hasChecked, CancellationToken stopping)
    {
        if (!hasChecked)
        {
            return Timeout.InfiniteTimeSpan;
        }

        await Task.Delay(Pause, time, stopping).ConfigureAwait(false);
        return TimeSpan.Zero;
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
        bool? hasDamage = log.Damage.Check(offset, isCompacted ? null : gaps, cancellation);
        if (hasDamage == true)
        {
            losses.Set(id, ReplicaState.Damaged);
        }

        return hasDamage == false ? gaps : null;
    }

    private void End(ReplicaId id, OffsetGaps? gaps)
    {
        lock (_lock)
        {
            _pendingLogs.Remove(id);
            _verdicts.Remove(id);
            if (gaps is not null)
            {
                _verdicts[id] = (gaps, time.GetTimestamp());
            }
        }
    }
}
