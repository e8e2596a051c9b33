using Compat.Log.Configuration;
using Compat.Log.Producers;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Deletes segments by age, by size and below the log start offset.</summary>
public sealed partial class PartitionLog
{
    // Segments with records that consumers cannot read yet are retained. The maintenance lock guards this field.
    private long _deletableBelow;

    /// <summary>
    /// Deletes the segments that exceed retention or are below the log start offset. Only whole segments below the high watermark are
    /// deleted. If the active segment has expired, a new one replaces it.
    /// </summary>
    /// <returns>The number of segments deleted.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public int DeleteOldSegments()
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        (int count, long end, bool isAll) = CountOldSegments();

        // A log always has a segment, because that records its end offset. A full disk has no space for a new segment until the others are
        // deleted.
        DeleteFirst(isAll ? count - 1 : count);
        if (!isAll)
        {
            return count;
        }

        if (!TryRollOldSegment(end))
        {
            return count - 1;
        }

        DeleteFirst(1);
        return count;
    }

    private (int Count, long End, bool IsAll) CountOldSegments()
    {
        // Before taking the lock, because this may read files.
        _deletableBelow = EndFor(FetchIsolation.HighWatermark);
        lock (_lock)
        {
            ThrowIfClosed();
            LogConfig config = Config;
            int count = CountFrom(0, (_, next) => next is not null && next.BaseOffset <= _logStartOffset);
            count = config.CleanupDelete ? CountByTime(CountBySize(count, config), config) : count;
            return (count, _end.Offset, count == _segments.Count);
        }
    }

    private int CountBySize(int from, LogConfig config)
    {
        long excess = -config.RetentionBytes;
        foreach (Segment segment in _segments.AsSpan()[from..])
        {
            excess += segment.Size;
        }

        return config.RetentionBytes < 0 || excess < 0 ? from : CountFrom(from, (segment, _) =>
        {
            excess -= segment.Size;
            return excess >= 0;
        });
    }

    private int CountByTime(int from, LogConfig config)
    {
        if (config.RetentionMs < 0)
        {
            return from;
        }

        // A closed segment that compaction has emptied has no timestamp and nothing to retain.
        RetentionTime now = _context.RetentionClock.Read();
        return CountFrom(from, (segment, next) => (segment.Size == 0 && next is not null) || HasExpired(segment, config, now));
    }

    private bool HasExpired(Segment segment, LogConfig config, RetentionTime now)
    {
        if (!IsOld(segment.RetentionTimestamp))
        {
            return false;
        }

        if (config.TakesDeadLetters && !IsOld(segment.LastModifiedMs))
        {
            return false;
        }

        return IsOld(LoadedMs()) && IsOld(segment.ConfirmedRetentionTimestamp());

        // The retention time starts when consumers can see the records.
        bool IsOld(long timestampMs) => now.AgeOf(timestampMs) - Math.Max(0, config.DeliveryDelayMs) > config.RetentionMs;
    }

    // Continues from segment "count" up to the first one that is retained. Returns the total number of segments to delete.
    private int CountFrom(int count, Func<Segment, Segment?, bool> isDeletable)
    {
        SegmentList segments = _segments;
        while (count < segments.Count)
        {
            Segment? next = count + 1 < segments.Count ? segments[count + 1] : null;
            bool isEmptyActive = next is null && segments[count].Size == 0;
            if (isEmptyActive || _deletableBelow < (next?.BaseOffset ?? _end.Offset) || !isDeletable(segments[count], next))
            {
                break;
            }

            count++;
        }

        return count;
    }

    // Does nothing if records were appended after the segment was found to be expired.
    private bool TryRollOldSegment(long end)
    {
        lock (_lock)
        {
            bool isUnchanged = _end.Offset == end && _segments.Count == 1;
            if (isUnchanged)
            {
                RollLocked(end, createFile: true);
            }

            return isUnchanged;
        }
    }

    private void DeleteFirst(int count)
    {
        if (count == 0)
        {
            return;
        }

        EnsureProducerSnapshotAt(_segments[count].BaseOffset);
        lock (_lock)
        {
            Segment[] removed = [.. _segments.AsSpan()[..count]];
            MoveStartTo(_segments[count].BaseOffset);
            Volatile.Write(ref _segments, _segments.Without(removed));
            HashSet<long> bases = [.. removed.Select(segment => segment.BaseOffset)];
            _snapshots.DeleteWhere(bases.Contains);
            LogMessages.SegmentsDeleted(_context.Logger, count, TopicPartition, _logStartOffset);
            DeleteLater(removed);
        }
    }

    // After the records below an offset are deleted, only the snapshot at that offset can detect their producers' retries. Appends wait
    // only if the snapshot has to be rebuilt, for example after a power failure.
    private void EnsureProducerSnapshotAt(long offset)
    {
        try
        {
            lock (_lock)
            {
                if (_producers.Count == 0)
                {
                    return;
                }

                if (!_snapshots.IsWhole(offset))
                {
                    ProducerStates producers = new();
                    ProducerReplay.Load(producers, _snapshots, _segments.AsSpan(), offset, _context);
                    _snapshots.Replace(producers);
                }
            }

            _snapshots.Flush(offset);
            _context.Storage.FlushDirectory(_folder.Path);
        }
        catch (StorageFullException)
        {
            // Continue without the snapshot, because only deleting the segments frees space.
        }
    }

    // Responses in flight may still read the segments.
    private void DeleteLater(Segment[] removed)
    {
        foreach (Segment segment in removed)
        {
            segment.RenameFiles(LogFileNames.DeletedSuffix);
        }

        DeleteFilesLater(removed);
    }

    private void DeleteFilesLater(IReadOnlyList<Segment> removed) =>
        _context.Later.Add(TimeSpan.FromMilliseconds(Math.Min(Config.FileDeleteDelayMs, int.MaxValue)), () =>
        {
            foreach (Segment segment in removed)
            {
                segment.DeleteFiles();
            }
        });
}
