using System.Globalization;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Damage;

/// <summary>
/// The closed and flushed segments that a log must have, with their sizes. Without this list, a segment that is gone with its indexes would look
/// like the work of retention or compaction. A segment leaves the list before it is removed or changed. The log's maintenance lock guards changes.
/// </summary>
/// <param name="log">The log.</param>
/// <param name="context">The services that all logs share.</param>
/// <param name="folder">The log's folder.</param>
/// <param name="stored">The content of the file.</param>
internal sealed class SegmentRoster(PartitionLog log, LogContext context, LogFolder folder, SegmentRoster.Entry[] stored)
{
    private Entry[] _stored = stored;

    /// <summary>The entries in ascending order; none if the file is missing or damaged.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static Entry[] Read(IStorage storage, LogFolder folder)
    {
        List<Entry> entries = [];
        foreach (string line in (LogFiles.Segments.ReadText(storage, folder.Path) ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split(' ') is not [var first, var second]
                || !long.TryParse(first, CultureInfo.InvariantCulture, out long baseOffset) || !int.TryParse(second, CultureInfo.InvariantCulture, out int size))
            {
                return [];
            }

            entries.Add(new Entry(baseOffset, size));
        }

        return [.. entries];
    }

    /// <summary>Lists the segments that the log has now.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Update()
    {
        using Lock.Scope maintenance = log.MaintenanceLock.EnterScope();
        if (context.FreesAtOnce || log.IsReadWhole || log.IsClosed || log.IsFailed)
        {
            return;
        }

        long flushedEnd = log.RecoveryPoint;
        SegmentList segments = log.Segments;
        List<Entry> entries = [];
        for (int index = 0; index + 1 < segments.Count && segments[index + 1].BaseOffset <= flushedEnd; index++)
        {
            if (segments[index] is { Size: > 0 } segment && segments[index + 1].BaseOffset > log.LogStartOffset)
            {
                entries.Add(new Entry(segment.BaseOffset, segment.Size));
            }
        }

        Store([.. entries]);
    }

    /// <summary>Durably drops the segments whose base offset is in a range.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Drop(long from, long to) => Store(Array.FindAll(_stored, entry => entry.BaseOffset < from || entry.BaseOffset >= to));

    private void Store(Entry[] entries)
    {
        if (entries.AsSpan().SequenceEqual(_stored))
        {
            return;
        }

        try
        {
            IEnumerable<string> lines = entries.Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.BaseOffset} {entry.Size}\n"));
            LogFiles.Segments.WriteText(context.Storage, folder.Path, string.Concat(lines));
            _stored = entries;
        }
        catch (StorageFullException)
        {
            // Only the removal of segments frees a full disk.
            context.Storage.DeleteFile(folder.File(LogFiles.Segments.Name));
            context.Storage.FlushDirectory(folder.Path);
            _stored = [];
        }
    }

    /// <summary>A segment, and the bytes of its batches.</summary>
    internal readonly record struct Entry(long BaseOffset, int Size);
}
