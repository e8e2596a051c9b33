using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Empties a damaged log for a new copy. The old segments are renamed, which needs no space.</summary>
public sealed partial class PartitionLog
{
    private const string KeptSuffix = LogFileNames.LogSuffix + LogFileNames.DamagedSuffix;
    private const string ReplacedSuffix = LogFileNames.LogSuffix + ".replaced" + LogFileNames.DamagedSuffix;

    /// <summary>Whether <see cref="StartCopy"/> has emptied the log and <see cref="EndCopy"/> is still to come, also after a restart.</summary>
    internal bool IsBeingCopied => _context.Storage.FileExists(_folder.File(LogFiles.Copying.Name));

    /// <summary>The usable bytes of the log's volume; -1 if they are unknown.</summary>
    internal long UsableBytes => _context.Storage.Volume(Path.GetDirectoryName(_folder.Path)!).UsableBytes;

    /// <summary>Durably removes all records.</summary>
    /// <exception cref="IOException">The device fails. If it is only full, the log is unchanged.</exception>
    internal void StartCopy(OldRecords old)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        ThrowIfClosed();
        List<(Segment Segment, string Path)> kept = ReserveNames(old);
        Truncate(0, () =>
        {
            // Last to first, so that a crash leaves no new gap.
            foreach ((Segment segment, string path) in Enumerable.Reverse(kept))
            {
                segment.Records.Close();
                _context.Storage.Rename(_folder.File(segment.BaseOffset, LogFileNames.LogSuffix), path);
            }

            StartAt(0, 0);
        });

        // Without the file, a restart only repeats the copy.
        _context.Try(this, () =>
        {
            _context.Storage.WriteAllBytes(_folder.File(LogFiles.Copying.Name), [], flush: true);
            _context.Storage.FlushDirectory(_folder.Path);
        });
    }

    /// <summary>The size of the old records that are <see cref="OldRecords.KeptUntilInSync"/>.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal long MeasureReplaced() => ListReplaced().Sum(file => file.Length);

    /// <summary>Deletes the old records that are <see cref="OldRecords.KeptUntilInSync"/>.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal void DeleteReplaced()
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        ThrowIfClosed();
        ListReplaced().ForEach(file => _context.Storage.DeleteFile(_folder.File(file.Name)));
    }

    /// <summary>Ends a copy, if there is one. Old records that are still there become <see cref="OldRecords.Kept"/>.</summary>
    /// <returns>Whether there were any.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    internal bool EndCopy()
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        ThrowIfClosed();
        List<StorageEntry> replaced = ListReplaced();
        foreach (StorageEntry file in replaced)
        {
            string name = file.Name.Replace(ReplacedSuffix, KeptSuffix, StringComparison.Ordinal);
            _context.Storage.Rename(_folder.File(file.Name), DamagedFiles.FindFreePath(_context, _folder.File(name)));
        }

        if (_context.Storage.DeleteFile(_folder.File(LogFiles.Copying.Name)))
        {
            _context.Storage.FlushDirectory(_folder.Path);
        }

        return replaced.Count > 0;
    }

    /// <summary>The first offset from which a follower at this offset could not go on; null if all later batches are valid.</summary>
    /// <exception cref="StorageFullException">The process has no file handle left.</exception>
    /// <exception cref="ObjectDisposedException">A segment was closed meanwhile.</exception>
    internal long? FindDamageFrom(long offset, CancellationToken cancellation)
    {
        LogOffsetMetadata end = Volatile.Read(ref _end);
        SegmentList segments = Segments;
        long from = Math.Max(offset, LogStartOffset);
        for (int index = Math.Max(0, segments.FloorIndex(from)); index < segments.Count && from < end.Offset; index++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (SegmentCheck.FindDamagedOffset(segments[index], BoundsOf(segments, index, end), from) is { } damage)
            {
                return damage;
            }
        }

        return null;
    }

    private List<StorageEntry> ListReplaced() =>
        [.. _context.Storage.List(_folder.Path).Where(entry => entry.Name.Contains(ReplacedSuffix, StringComparison.Ordinal))];

    // A full disk can refuse a new name. That must happen before the truncation, whose failure takes the log offline.
    private List<(Segment Segment, string Path)> ReserveNames(OldRecords old)
    {
        List<(Segment Segment, string Path)> reserved = [];
        if (old == OldRecords.Deleted)
        {
            return reserved;
        }

        try
        {
            foreach (Segment segment in Segments.AsSpan())
            {
                if (segment.Size > 0 && _context.Storage.FileExists(_folder.File(segment.BaseOffset, LogFileNames.LogSuffix)))
                {
                    string path = DamagedFiles.FindFreePath(_context, _folder.File(segment.BaseOffset, old == OldRecords.Kept ? KeptSuffix : ReplacedSuffix));
                    _context.Storage.WriteAllBytes(path, [], flush: false);
                    reserved.Add((segment, path));
                }
            }
        }
        catch (StorageFullException)
        {
            reserved.ForEach(each => _context.Storage.DeleteFile(each.Path));
            throw;
        }

        return reserved;
    }
}
