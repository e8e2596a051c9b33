using Compat.Log.Saving;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>Freezing the log for a saved state.</summary>
public sealed partial class PartitionLog
{
    /// <summary>The lock that every change holds.</summary>
    internal Lock WriteLock => _lock;

    /// <summary>The current batches; null if the log is closed. The caller holds <see cref="WriteLock"/>.</summary>
    internal FrozenLog? Freeze(int nodeId)
    {
        if (_isClosed)
        {
            return null;
        }

        List<FrozenSegment> segments = [];
        foreach (Segment segment in _segments.AsSpan())
        {
            if (segment.Size > 0)
            {
                segments.Add(new FrozenSegment(segment.Records, segment.BaseOffset));
            }
        }

        return new FrozenLog(nodeId, TopicPartition, TopicId, _logStartOffset, segments);
    }
}
