using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Loading;

/// <summary>
/// The files of a partition's directory after a clean-up: deletions are completed, and an interrupted replacement of segments is completed or
/// undone, so that only whole segments remain.
/// </summary>
internal sealed class LogDirectoryContent(IStorage storage, LogFolder folder)
{
    private Dictionary<string, long> _files = [];

    /// <summary>The base offsets of the segments that have left their index, although no deletion or compaction was removing them.</summary>
    public List<long> MissingSegments { get; private set; } = [];

    /// <summary>Lists and tidies a directory.</summary>
    public static LogDirectoryContent Read(IStorage storage, LogFolder folder)
    {
        LogDirectoryContent content = new(storage, folder);
        content.List();
        content.FindMissingSegments();
        content.DeleteTemporary();
        content.FinishSwaps();
        content.DeleteOrphanedIndexes();
        return content;
    }

    /// <summary>Whether there is a file of that name.</summary>
    public bool Has(string name) => _files.ContainsKey(name);

    /// <summary>The offsets of the files with a suffix, ascending.</summary>
    public List<long> OffsetsOf(string suffix)
    {
        List<long> offsets = [];
        foreach (string name in _files.Keys)
        {
            if (name.EndsWith(suffix, StringComparison.Ordinal) && LogFileNames.TryParseOffset(name, out long offset))
            {
                offsets.Add(offset);
            }
        }

        offsets.Sort();
        return offsets;
    }

    /// <summary>Whether there is an empty file of that name.</summary>
    public bool IsEmpty(string name) => _files.TryGetValue(name, out long listed) && listed == 0 && LengthOf(name) == 0;

    /// <summary>The length of a file that exists.</summary>
    public long LengthOf(string name) => storage.CurrentLength(folder.File(name), _files[name]);

    private void List()
    {
        _files = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (StorageEntry entry in storage.List(folder.Path))
        {
            if (!entry.IsDirectory)
            {
                _files[entry.Name] = entry.Length;
            }
        }
    }

    // A removal renames the records first. Its indexes go before that evidence does, in case this start is interrupted too.
    private void FindMissingSegments()
    {
        List<long> orphans = OffsetsOf(LogFileNames.OffsetIndexSuffix).FindAll(offset => !Has(LogFileNames.Name(offset, LogFileNames.LogSuffix)));
        if (orphans.Count == 0)
        {
            return;
        }

        HashSet<long> replaced = [.. FindInterruptedRemovals(), .. OffsetsOf(LogFileNames.SwapSuffix)];
        MissingSegments = orphans.FindAll(offset => !replaced.Contains(offset));
        foreach (long offset in orphans.Where(replaced.Contains))
        {
            Delete(LogFileNames.Name(offset, LogFileNames.OffsetIndexSuffix));
        }
    }

    // A complete removal is no evidence, because compaction has put a new segment at the same offset.
    private IEnumerable<long> FindInterruptedRemovals()
    {
        foreach (string name in NamesWith(LogFileNames.DeletedSuffix))
        {
            string index = name.Replace(LogFileNames.LogSuffix, LogFileNames.OffsetIndexSuffix, StringComparison.Ordinal);
            if (!Has(index) && LogFileNames.TryParseOffset(name, out long offset))
            {
                yield return offset;
            }
        }
    }

    private void DeleteTemporary()
    {
        long firstCleaned = long.MaxValue;
        foreach (string name in NamesWith(LogFileNames.CleanedSuffix))
        {
            if (LogFileNames.TryParseOffset(name, out long offset))
            {
                firstCleaned = Math.Min(firstCleaned, offset);
            }
        }

        // A .swap segment at or above a .cleaned one belongs to an incomplete split.
        foreach (string name in NamesWith(LogFileNames.SwapSuffix))
        {
            if (!LogFileNames.TryParseOffset(name, out long offset) || offset >= firstCleaned)
            {
                Delete(name);
            }
        }

        foreach (string name in (string[])[.. _files.Keys.Where(name => !LogFiles.IsKept(name))])
        {
            Delete(name);
        }
    }

    // The remaining .swap segments are complete, and replace the segments whose offsets they cover.
    private void FinishSwaps()
    {
        List<string> swaps = NamesWith(LogFileNames.SwapSuffix);
        if (swaps.Count == 0)
        {
            return;
        }

        (long from, long to) = CoveredBy(swaps);
        foreach (string name in (string[])[.. _files.Keys])
        {
            if (!name.EndsWith(LogFileNames.SwapSuffix, StringComparison.Ordinal)
                && IsSegmentFile(name) && LogFileNames.TryParseOffset(name, out long offset) && offset >= from && offset < to)
            {
                Delete(name);
            }
        }

        foreach (string name in swaps)
        {
            storage.Rename(folder.File(name), folder.File(name[..^LogFileNames.SwapSuffix.Length]));
        }

        List();
    }

    private (long From, long To) CoveredBy(List<string> swaps)
    {
        long from = long.MaxValue;
        long to = long.MinValue;
        foreach (string name in swaps)
        {
            if (name.EndsWith(LogFileNames.LogSuffix + LogFileNames.SwapSuffix, StringComparison.Ordinal)
                && LogFileNames.TryParseOffset(name, out long offset))
            {
                from = Math.Min(from, offset);
                to = Math.Max(to, NextOffsetOf(name, offset));
            }
        }

        return (from, to);
    }

    private long NextOffsetOf(string name, long baseOffset)
    {
        using IStorageFile file = storage.Open(folder.File(name), StorageOpenMode.Existing);
        using BatchReader reader = new(file, 0, (int)Math.Min(file.Length, int.MaxValue));
        long next = baseOffset;
        while (reader.MoveNext())
        {
            next = reader.Current.NextOffset;
        }

        return next;
    }

    private void DeleteOrphanedIndexes()
    {
        foreach (string name in (string[])[.. _files.Keys])
        {
            if (IsSideFile(name) && LogFileNames.TryParseOffset(name, out long offset)
                && !Has(LogFileNames.Name(offset, LogFileNames.LogSuffix)))
            {
                Delete(name);
            }
        }
    }

    private static bool IsSideFile(string name) => !name.EndsWith(LogFileNames.LogSuffix, StringComparison.Ordinal) && IsSegmentFile(name);

    private static bool IsSegmentFile(string name) =>
        Array.Exists(LogFileNames.SegmentSuffixes, suffix => name.EndsWith(suffix, StringComparison.Ordinal));

    private List<string> NamesWith(string suffix) =>
        [.. _files.Keys.Where(name => name.EndsWith(suffix, StringComparison.Ordinal))];

    private void Delete(string name)
    {
        _files.Remove(name);
        storage.DeleteFile(folder.File(name));
    }
}
