using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum;

/// <summary>The snapshot files in the directory of the metadata log.</summary>
internal sealed class MetadataSnapshots(IStorage storage, string directory)
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<OffsetAndEpoch, long> _sizes = [];

    /// <summary>The newest snapshot, or null; the bootstrap one counts only for <see cref="HasBootstrap"/>.</summary>
    public OffsetAndEpoch? Latest
    {
        get
        {
            lock (_gate)
            {
                return _sizes.Count == 0 ? null : _sizes.Last().Key;
            }
        }
    }

    /// <summary>The oldest snapshot, or null.</summary>
    public OffsetAndEpoch? Earliest
    {
        get
        {
            lock (_gate)
            {
                return _sizes.Count == 0 ? null : _sizes.First().Key;
            }
        }
    }

    public bool HasBootstrap { get; private set; }

    /// <summary>Bytes of all snapshots.</summary>
    public long Size
    {
        get
        {
            lock (_gate)
            {
                return _sizes.Values.Sum();
            }
        }
    }

    /// <summary>Lists the directory, and deletes unfinished snapshots and those that end before the log's start.</summary>
    /// <exception cref="MetadataException">The log starts after the newest snapshot, so the records in between are lost.</exception>
    public void Load(long logStartOffset)
    {
        foreach (StorageEntry entry in storage.List(directory))
        {
            if (SnapshotFileNames.IsLeftover(entry.Name))
            {
                storage.DeleteFile(Path.Combine(directory, entry.Name));
            }
            else if (SnapshotFileNames.TryParse(entry.Name, out OffsetAndEpoch id))
            {
                Add(id, entry.Length, logStartOffset);
            }
        }
        if (logStartOffset > 0 && (Latest is not { } latest || latest.Offset < logStartOffset))
        {
            throw MetadataException.OfDamage(
                $"The metadata log in {directory} begins at offset {logStartOffset}, but the newest snapshot is {Latest?.ToString() ?? "missing"}.");
        }
    }

    private void Add(OffsetAndEpoch id, long length, long logStartOffset)
    {
        if (id == OffsetAndEpoch.Bootstrap)
        {
            HasBootstrap = true;
        }
        else if (id.Offset < logStartOffset)
        {
            storage.DeleteFile(PathOf(id));
        }
        else
        {
            _sizes[id] = length;
        }
    }

    /// <summary>Checks the newest snapshot, if there is one.</summary>
    /// <exception cref="MetadataException">It is damaged.</exception>
    public void VerifyLatest()
    {
        if (Latest is { } latest)
        {
            new SnapshotFileReader(storage, PathOf(latest)).Verify();
        }
    }

    public string PathOf(OffsetAndEpoch id) => Path.Combine(directory, SnapshotFileNames.Name(id));

    /// <summary>Reads a snapshot with its control records.</summary>
    public (MetadataSnapshot Snapshot, VoterSet Voters) Read(OffsetAndEpoch id)
    {
        SnapshotFileReader reader = new(storage, PathOf(id));
        RecordBatch header = reader.Header();
        long timestampMs = (header.IsControl ? ControlRecords.LastContainedLogTimestampOf(header) : null)
            ?? throw MetadataException.OfDamage($"The snapshot {PathOf(id)} does not begin with a header.");
        return (new MetadataSnapshot(id, timestampMs, reader.Records()), ControlRecords.Apply(VoterSet.Empty, header));
    }

    /// <summary>The size of a snapshot in bytes; null if it does not exist. The bootstrap snapshot is not served to other nodes.</summary>
    public long? SizeOf(OffsetAndEpoch id)
    {
        lock (_gate)
        {
            return _sizes.TryGetValue(id, out long size) ? size : null;
        }
    }

    /// <summary>Registers a finished snapshot. A slow one may finish after a newer one was fetched. It is then deleted, because the log no longer continues it.</summary>
    public void OnFrozen(OffsetAndEpoch id, long size)
    {
        lock (_gate)
        {
            if (id == OffsetAndEpoch.Bootstrap)
            {
                HasBootstrap = true;
            }
            else if (Latest is { } latest && latest.CompareTo(id) > 0)
            {
                storage.DeleteFile(PathOf(id));
            }
            else
            {
                _sizes[id] = size;
            }
        }
    }

    /// <summary>Deletes the oldest snapshots while a condition holds. The newest one always stays.</summary>
    /// <param name="shouldDelete">Called with the oldest snapshot.</param>
    /// <returns>The snapshot that the log may begin at, or null if none was deleted.</returns>
    public OffsetAndEpoch? DeleteOldest(Func<OffsetAndEpoch, bool> shouldDelete)
    {
        OffsetAndEpoch? start = null;
        while (Earliest is { } oldest && oldest != Latest && shouldDelete(oldest))
        {
            lock (_gate)
            {
                _sizes.Remove(oldest);
                start = _sizes.First().Key;
            }
            storage.DeleteFile(PathOf(oldest));
        }
        return start;
    }
}
