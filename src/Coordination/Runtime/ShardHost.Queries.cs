namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost
{
    private volatile ShardSnapshot? _snapshot;
    private volatile bool _isDropped;

    /// <summary>The snapshot that answers queries in place of the live shard; null if the live shard can answer them.</summary>
    private ShardSnapshot? FindSnapshot()
    {
        if (Volatile.Read(ref _log) is not { HighWatermark: >= 0 and long highWatermark } log
            || (highWatermark >= log.EndOffset ? !_isDropped : log.HasEnoughInSync))
        {
            return null;
        }

        // The previous leader may have acknowledged anything below the start of this epoch, although the high watermark is still lower here.
        long endOffset = Math.Max(highWatermark, log.EpochStartOffset);
        lock (_lock)
        {
            return _snapshot is { HasFailed: false } known && known.Log == log && known.EndOffset == endOffset
                ? known
                : _snapshot = new ShardSnapshot(_environment, log, _partition, endOffset, _loadFailures);
        }
    }

    private void ReleaseSnapshotIfCommitting(ICoordinatorLog log)
    {
        if (_snapshot is not null && log.HasEnoughInSync)
        {
            _snapshot = null;
        }
    }
}
