using Compat.Log;
using Compat.Log.Checkpoints;

namespace Compat.Replication.Following;

/// <summary>
/// Stores the new log start offsets of a fetcher's partitions in the background, one batch at a time. The start offset in a fetch confirms
/// a deletion, so fetches report the previous one until then. Guarded by the fetcher's lock.
/// </summary>
/// <param name="retryMs">The delay after a failure.</param>
internal sealed class UnstoredStartOffsets(long retryMs)
{
    private readonly HashSet<FollowedPartition> _unstored = [];
    private readonly HashSet<FollowedPartition> _batch = [];
    private Task<HashSet<PartitionLog>>? _storing;
    private long _retryAtMs;

    /// <summary>Whether a batch is being stored.</summary>
    public bool IsStoring => _storing is not null;

    /// <summary>Adds a partition to the next batch if its start offset has advanced.</summary>
    public void AddIfUnstored(FollowedPartition followed)
    {
        if (!followed.Partition.Log.StoredStart.IsCurrent)
        {
            _unstored.Add(followed);
        }
    }

    /// <summary>Removes a partition that is no longer followed.</summary>
    public void Remove(FollowedPartition followed)
    {
        _unstored.Remove(followed);
        _batch.Remove(followed);
    }

    /// <summary>Applies the result of a finished batch, and starts the next one.</summary>
    /// <param name="nowMs">Now.</param>
    /// <param name="stored">Receives the partitions that have a new start offset to report.</param>
    /// <param name="onDone">Called when the next batch has finished.</param>
    public void Advance(long nowMs, HashSet<FollowedPartition> stored, Action onDone)
    {
        if (_storing is { IsCompleted: true } finished)
        {
            _storing = null;
            Finish(finished.GetAwaiter().GetResult(), nowMs, stored);
        }
        if (IsStoring || _unstored.Count == 0 || nowMs < _retryAtMs)
        {
            return;
        }
        _batch.UnionWith(_unstored);
        _storing = StartOffsets.StoreAsync([.. _unstored.Select(followed => followed.Partition.Log)]);
        _storing.ConfigureAwait(false).GetAwaiter().OnCompleted(onDone);
    }

    private void Finish(HashSet<PartitionLog> failed, long nowMs, HashSet<FollowedPartition> stored)
    {
        foreach (FollowedPartition followed in _batch)
        {
            if (failed.Contains(followed.Partition.Log))
            {
                _retryAtMs = nowMs + retryMs;
                continue;
            }
            stored.Add(followed);
            if (followed.Partition.Log.StoredStart.IsCurrent)
            {
                _unstored.Remove(followed);
            }
        }
        _batch.Clear();
    }
}
