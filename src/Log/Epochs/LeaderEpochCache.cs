using System.Globalization;
using System.Text;
using Compat.Log.Checkpoints;
using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Epochs;

/// <summary>
/// Maps leader epochs to their start offsets, and stores them in <c>leader-epoch-checkpoint</c>. Epochs and start offsets both increase.
/// The file is written after a flush, and when the log is rolled or closed. Epochs that it lacks are above the recovery point or in the active
/// segment, so recovery finds them in the records.
/// </summary>
/// <remarks>
/// The log's lock guards changes. Readers need no lock, because the array is replaced and never modified. The file has its own lock, which
/// is taken after the log's.
/// </remarks>
internal sealed class LeaderEpochCache(IStorage storage, LogFolder folder)
{
    private EpochEntry[] _entries = [];
    private EpochEntry[]? _written;
    private bool _isDurable;
    private bool _hasReplacement;

    /// <summary>Held while the file is written, and while its directory is renamed.</summary>
    public Lock FileLock { get; } = new();

    /// <summary>The entries in ascending order.</summary>
    public IReadOnlyList<EpochEntry> Entries => Volatile.Read(ref _entries);

    /// <summary>The greatest epoch, or -1.</summary>
    public int Latest => Volatile.Read(ref _entries) is { Length: > 0 } entries ? entries[^1].Epoch : -1;

    /// <summary>The first entry, or null.</summary>
    public EpochEntry? Earliest => Volatile.Read(ref _entries) is { Length: > 0 } entries ? entries[0] : null;

    /// <summary>Whether the entries may differ from the durable file. It takes no lock, so it does not wait for a running flush.</summary>
    public bool HasChanged => !Volatile.Read(ref _isDurable) || !Volatile.Read(ref _entries).AsSpan().SequenceEqual(Volatile.Read(ref _written));

    /// <summary>Reads the file; a missing or damaged one leaves the cache empty.</summary>
    /// <param name="isDurable">Whether the file is known to be on the device.</param>
    public void Load(bool isDurable)
    {
        string path = folder.File(LogFiles.Epochs.Name);
        EpochEntry[] entries = [.. CheckpointFile.Read(storage, path, ParseLine) ?? []];
        bool isAscending = true;
        for (int index = 1; index < entries.Length; index++)
        {
            isAscending &= entries[index].Epoch > entries[index - 1].Epoch && entries[index].StartOffset > entries[index - 1].StartOffset;
        }

        Replace(isAscending ? entries : []);
        _written = _entries;
        _isDurable = isDurable;
    }

    /// <summary>
    /// Records that an epoch starts at an offset. Conflicting entries are removed: their epochs had no records, or those were truncated.
    /// </summary>
    public void Assign(int epoch, long startOffset)
    {
        EpochEntry[] entries = _entries;
        if (epoch < 0 || (entries.Length > 0 && entries[^1].Epoch == epoch && entries[^1].StartOffset <= startOffset))
        {
            return;
        }

        int keep = entries.Length;
        while (keep > 0 && (entries[keep - 1].Epoch >= epoch || entries[keep - 1].StartOffset >= startOffset))
        {
            keep--;
        }

        Replace([.. entries.AsSpan(0, keep), new EpochEntry(epoch, startOffset)]);
    }

    /// <summary>The end offset of an epoch.</summary>
    /// <param name="epoch">The requested epoch.</param>
    /// <param name="logEndOffset">The log end offset, which is the end of the latest epoch.</param>
    public EpochEndOffset EndOffsetFor(int epoch, long logEndOffset)
    {
        EpochEntry[] entries = Volatile.Read(ref _entries);
        if (epoch < 0 || entries.Length == 0 || epoch > entries[^1].Epoch)
        {
            return EpochEndOffset.Unknown;
        }

        if (epoch == entries[^1].Epoch)
        {
            return new EpochEndOffset(epoch, logEndOffset);
        }

        int higher = Array.FindIndex(entries, entry => entry.Epoch > epoch);

        // An epoch older than all known ones has no records left, so it ends where the first known epoch starts.
        return new EpochEndOffset(higher == 0 ? epoch : entries[higher - 1].Epoch, entries[higher].StartOffset);
    }

    /// <summary>The epoch of the record at an offset, or -1.</summary>
    public int EpochFor(long offset)
    {
        EpochEntry[] entries = Volatile.Read(ref _entries);
        int index = Array.FindLastIndex(entries, entry => entry.StartOffset <= offset);
        return index < 0 ? -1 : entries[index].Epoch;
    }

    /// <summary>Removes the epochs that begin at or after an offset.</summary>
    public void TruncateFromEnd(long endOffset)
    {
        int keep = Array.FindLastIndex(_entries, entry => entry.StartOffset < endOffset) + 1;
        if (keep < _entries.Length)
        {
            Replace(_entries[..keep]);
        }
    }

    /// <summary>Removes the epochs that end before an offset. The epoch that contains the offset then starts there.</summary>
    public void TruncateFromStart(long startOffset)
    {
        EpochEntry[] entries = _entries;
        int at = Array.FindLastIndex(entries, entry => entry.StartOffset <= startOffset);
        if (at >= 0 && (at > 0 || entries[0].StartOffset < startOffset))
        {
            Replace([new EpochEntry(entries[at].Epoch, startOffset), .. entries.AsSpan(at + 1)]);
        }
    }

    /// <summary>Removes all epochs.</summary>
    public void Clear()
    {
        if (_entries.Length > 0)
        {
            Replace([]);
        }
    }

    /// <summary>
    /// Writes the file if it is outdated or not yet durable. An epoch without records is omitted: startup discards it anyway, because the
    /// leader changes, and every idle leader would otherwise write its file.
    /// </summary>
    /// <param name="logEndOffset">The log end offset.</param>
    /// <param name="flush">
    /// Whether to wait until the file is durable. Otherwise an existing file is replaced only by <see cref="PutInPlace"/>, because it is
    /// the only record of the epochs below the recovery point.
    /// </param>
    public void Persist(long logEndOffset, bool flush)
    {
        lock (FileLock)
        {
            Write(EntriesBelow(logEndOffset), flush);
        }
    }

    /// <summary>Whether the durable file has all entries.</summary>
    public bool IsFlushed()
    {
        lock (FileLock)
        {
            return !HasChanged;
        }
    }

    /// <summary>Makes the file durable. The log's lock is held only to choose the entries, so that appends do not wait for the device.</summary>
    public void Flush(PartitionLog log, Lock logLock)
    {
        EpochEntry[] entries;
        lock (logLock)
        {
            if (log.IsClosed)
            {
                return;
            }

            entries = EntriesBelow(log.LogEndOffset);

            // Taken before the log's lock is released, so that older entries never replace newer ones.
            FileLock.Enter();
        }

        try
        {
            Write(entries, flush: true);
        }
        finally
        {
            FileLock.Exit();
        }
    }

    /// <summary>Adds what <see cref="Persist"/> has left unflushed to a batch.</summary>
    /// <param name="batch">The batch of the log directory.</param>
    /// <param name="onlyReplacement">Whether to add only what must be durable before <see cref="PutInPlace"/>.</param>
    /// <returns>Whether a file was added.</returns>
    public bool AddTo(FlushBatch batch, bool onlyReplacement)
    {
        using Lock.Scope file = FileLock.EnterScope();
        if (_hasReplacement)
        {
            batch.AddFile(folder.File(LogFiles.Epochs.Name) + StorageText.TemporarySuffix);
            return true;
        }

        if (onlyReplacement || _isDurable || _written is null or [])
        {
            return false;
        }

        batch.AddFile(folder.File(LogFiles.Epochs.Name));
        return true;
    }

    /// <summary>Replaces the file with the version that was written without a flush and is now durable.</summary>
    /// <returns>Whether there was such a version.</returns>
    public bool PutInPlace()
    {
        using Lock.Scope file = FileLock.EnterScope();
        if (!_hasReplacement)
        {
            return false;
        }

        storage.PutReplacementInPlace(folder.File(LogFiles.Epochs.Name));
        _hasReplacement = false;
        return true;
    }

    private EpochEntry[] EntriesBelow(long offset) => Array.FindAll(_entries, entry => entry.StartOffset < offset);

    private void Write(EpochEntry[] entries, bool flush)
    {
        if (entries.AsSpan().SequenceEqual(_written ?? []) && (_isDurable || !flush || entries.Length == 0))
        {
            return;
        }

        string path = folder.File(LogFiles.Epochs.Name);
        byte[] bytes = Encoding.UTF8.GetBytes(CheckpointFile.Text(entries, FormatLine));
        if (_written is null)
        {
            // An interrupted write loses nothing, because no older file exists.
            storage.WriteAllBytes(path, bytes, flush);
            if (flush)
            {
                storage.FlushDirectory(folder.Path);
            }
        }
        else if (flush)
        {
            storage.ReplaceAllBytes(path, bytes, flush);
        }
        else
        {
            storage.WriteReplacement(path, bytes, flush);
        }

        _hasReplacement = _written is not null && !flush;
        _written = entries;
        _isDurable = flush;
    }

    private static string FormatLine(EpochEntry entry) =>
        string.Create(CultureInfo.InvariantCulture, $"{entry.Epoch} {entry.StartOffset}");

    private static EpochEntry? ParseLine(string[] fields) =>
        fields.Length == 2
        && int.TryParse(fields[0], CultureInfo.InvariantCulture, out int epoch)
        && long.TryParse(fields[1], CultureInfo.InvariantCulture, out long startOffset)
        && epoch >= 0 && startOffset >= 0
            ? new EpochEntry(epoch, startOffset)
            : null;

    private void Replace(EpochEntry[] entries) => Volatile.Write(ref _entries, entries);
}
