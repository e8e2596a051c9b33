using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>Keeps the records that a replica gives up. For a new copy, the old segments are renamed, which needs no space.</summary>
internal sealed class RecordKeeper(PartitionLog log, LogContext context, LogFolder folder)
{
    private const string KeptSuffix = LogFileNames.LogSuffix + LogFileNames.DamagedSuffix;
    private const string ReplacedSuffix = LogFileNames.LogSuffix + ".replaced" + LogFileNames.DamagedSuffix;

    /// <summary>Whether <see cref="StartCopy"/> has emptied the log and <see cref="EndCopy"/> is still to come, also after a restart.</summary>
    public bool IsBeingCopied => context.Storage.FileExists(folder.File(LogFiles.Copying.Name));

    /// <summary>The usable bytes of the log's volume; -1 if they are unknown.</summary>
    public long UsableBytes => context.Storage.Volume(Path.GetDirectoryName(folder.Path)!).UsableBytes;

    /// <summary>Durably removes all records.</summary>
    /// <exception cref="IOException">The device fails. If it is only full, the log is unchanged.</exception>
    public void StartCopy(OldRecords old)
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        log.ThrowIfClosed();
        List<(Segment Segment, string Path)> kept = ReserveNames(old);
        log.Empty(() =>
        {
            // Last to first, so that a crash leaves no new gap.
            foreach ((Segment segment, string path) in Enumerable.Reverse(kept))
            {
                segment.Records.Close();
                context.Storage.Rename(folder.File(segment.BaseOffset, LogFileNames.LogSuffix), path);
            }
        });

        // Without the file, a restart only repeats the copy.
        context.Try(log, () =>
        {
            context.Storage.WriteAllBytes(folder.File(LogFiles.Copying.Name), [], flush: true);
            context.Storage.FlushDirectory(folder.Path);
        });
    }

    /// <summary>The size of the old records that are <see cref="OldRecords.KeptUntilInSync"/>.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public long MeasureReplaced() => ListReplaced().Sum(file => file.Length);

    /// <summary>Deletes the old records that are <see cref="OldRecords.KeptUntilInSync"/>.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void DeleteReplaced()
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        log.ThrowIfClosed();
        ListReplaced().ForEach(file => context.Storage.DeleteFile(folder.File(file.Name)));
    }

    /// <summary>Ends a copy, if there is one. Old records that are still there become <see cref="OldRecords.Kept"/>.</summary>
    /// <returns>Whether there were any.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public bool EndCopy()
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        log.ThrowIfClosed();
        List<StorageEntry> replaced = ListReplaced();
        foreach (StorageEntry file in replaced)
        {
            string name = file.Name.Replace(ReplacedSuffix, KeptSuffix, StringComparison.Ordinal);
            context.Storage.Rename(folder.File(file.Name), DamagedFiles.FindFreePath(context, folder.File(name)));
        }

        if (context.Storage.DeleteFile(folder.File(LogFiles.Copying.Name)))
        {
            context.Storage.FlushDirectory(folder.Path);
        }

        return replaced.Count > 0;
    }

    /// <summary>Like <see cref="PartitionLog.TruncateTo"/>. Committed records are first copied to <c>.damaged</c> files, with a warning.</summary>
    /// <exception cref="IOException">The device fails. If it is only full, the log is unchanged.</exception>
    public void TruncateAndKeepCommitted(long offset)
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        long highWatermark = log.HighWatermark;
        long first = Math.Max(offset, log.LogStartOffset);
        if (first < highWatermark && CopyFrom(first).Paths is [string file, ..])
        {
            LogMessages.CommittedTruncated(context.Logger, log.TopicPartition, first, highWatermark - 1, file);
        }

        log.TruncateTo(offset);
    }

    // The maintenance lock is held.
    private DamagedFiles CopyFrom(long offset)
    {
        log.ThrowIfClosed();
        DamagedFiles copies = new(context, folder);
        SegmentList segments = log.Segments;
        for (int index = Math.Max(0, segments.FloorIndex(offset)); index < segments.Count; index++)
        {
            Segment segment = segments[index];
            (int position, long first) = offset > segment.BaseOffset ? segment.FindTruncationPoint(offset) : (0, segment.BaseOffset);
            try
            {
                if (position < segment.Size)
                {
                    copies.Add(segment, first, position);
                }
            }
            catch (IOException exception) when (exception is not StorageFullException && SegmentCheck.FindDamage(segment, segment.Size) is not null)
            {
                // The segment's file is gone or unreadable, so its copy has all that can be kept.
            }
        }

        copies.Flush();
        return copies;
    }

    private List<StorageEntry> ListReplaced() =>
        [.. context.Storage.List(folder.Path).Where(entry => entry.Name.Contains(ReplacedSuffix, StringComparison.Ordinal))];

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
            foreach (Segment segment in log.Segments.AsSpan())
            {
                if (segment.Size > 0 && context.Storage.FileExists(folder.File(segment.BaseOffset, LogFileNames.LogSuffix)))
                {
                    string path = DamagedFiles.FindFreePath(context, folder.File(segment.BaseOffset, old == OldRecords.Kept ? KeptSuffix : ReplacedSuffix));
                    context.Storage.WriteAllBytes(path, [], flush: false);
                    reserved.Add((segment, path));
                }
            }
        }
        catch (StorageFullException)
        {
            reserved.ForEach(each => context.Storage.DeleteFile(each.Path));
            throw;
        }

        return reserved;
    }
}
