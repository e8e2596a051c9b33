using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log;

/// <summary>Closing a log so that it can be opened again, and deleting it.</summary>
public sealed partial class PartitionLog
{
    private volatile bool _isDeleted;

    /// <summary>Whether the log was deleted. Work that is still running then misses its files, which is no failure.</summary>
    internal bool IsDeleted => _isDeleted;

    /// <summary>Whether this process has put an offset above 0 of this log into a checkpoint file.</summary>
    internal bool WasCheckpointed { get; set; }

    private bool HasUnflushedRecords => RecoveryPoint < LogEndOffset;

    /// <summary>
    /// Writes the in-memory state (indexes, producers, leader epochs) and closes the files. After a flush, the next open needs no recovery.
    /// </summary>
    /// <param name="flush">
    /// Whether to make everything durable. Otherwise the caller then calls <see cref="PutInPlace"/>.
    /// </param>
    /// <exception cref="IOException">The device fails; the files are closed nevertheless.</exception>
    public void Close(bool flush = true) => CloseAfter(() =>
    {
        lock (_lock)
        {
            RemoveZeros();
            Persist(flush);
        }

        if (flush && HasUnflushedRecords)
        {
            Flush();
            _context.Storage.FlushDirectory(_folder.Path);
        }
    });

    /// <summary>Closes the log with a batch. The caller completes the batch, calls <see cref="PutInPlace"/>, and flushes the active segment's trim.</summary>
    /// <param name="batch">The batch of the log directory.</param>
    /// <param name="flushRecords">Whether the whole log becomes durable. Otherwise it stays durable up to its recovery point.</param>
    /// <exception cref="IOException">The device fails; the files are closed nevertheless.</exception>
    internal void Close(FlushBatch batch, bool flushRecords) => CloseAfter(() =>
    {
        bool addsRecords = flushRecords && HasUnflushedRecords;
        Persist(flush: false);
        if (addsRecords)
        {
            _flusher.AddRecordsTo(batch, withTopicId: true);
        }

        bool addsEpochs = _epochs.AddTo(batch, onlyReplacement: !flushRecords);
        if (addsRecords || addsEpochs)
        {
            batch.AddDirectory(_folder.Path);
        }
    });

    /// <summary>Closes the files and writes nothing, because the device has failed.</summary>
    public void Abandon()
    {
        Volatile.Write(ref _isFailed, true);
        CloseFiles();
        OnFlushed?.Invoke();
    }

    /// <summary>
    /// Renames the directory so that its name can be reused, and rejects all further operations. Responses in flight can still read their
    /// slices.
    /// </summary>
    /// <param name="newPath">The directory's new path.</param>
    internal void MoveAside(string newPath)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        lock (_lock)
        {
            // A concurrent flush of the leader epochs would miss the directory, or write into that of a new log.
            using Lock.Scope epochs = _epochs.FileLock.EnterScope();
            _isDeleted = true;
            Volatile.Write(ref _isClosed, true);
            _context.Storage.MoveAside(_folder.Path, newPath, LogFiles.TopicId.Name);
            _folder.Path = newPath;
        }
    }

    /// <summary>Deletes the directory with everything in it, at once.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public void Delete()
    {
        _isDeleted = true;
        CloseFiles();
        _context.Storage.DeleteDirectory(_folder.Path);
    }

    /// <summary>
    /// Renames the replacement files that closing wrote, once they are durable. Until then the log looks as after a crash.
    /// </summary>
    /// <returns>Whether a file was renamed, so that the directory has to be flushed.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    internal bool PutInPlace()
    {
        lock (_lock)
        {
            return _epochs.PutInPlace();
        }
    }

    /// <summary>Marks the closed log as durable, because its batch was flushed, or it needs no flush.</summary>
    internal void MarkFlushed() => _flusher.RecoveryPoint = LogEndOffset;

    private void CloseAfter(Action write)
    {
        if (IsClosed)
        {
            return;
        }

        try
        {
            if (!IsFailed)
            {
                write();
            }
        }
        finally
        {
            CloseFiles();
        }
    }

    // Indexes and snapshots are not flushed. After a power failure they are detected as invalid and rebuilt.
    private void Persist(bool flush)
    {
        lock (_lock)
        {
            _segments.Active.Records.TrimZeros();
            _segments.Active.Records.ReleasePreallocation();
            _segments.Active.PersistIndexes();
            _snapshots.Take(_producers, flush: false);
            _epochs.Persist(_end.Offset, flush && !_flusher.IsReadWhole);
            if (_flusher.IsReadWhole)
            {
                _epochs.PutInPlace();
            }
        }
    }

    private void CloseFiles()
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        lock (_lock)
        {
            // The directory may be deleted next, so a write of the leader epochs must end first.
            using Lock.Scope epochs = _epochs.FileLock.EnterScope();
            Volatile.Write(ref _isClosed, true);
            foreach (Segment segment in _segments.AsSpan())
            {
                segment.Records.Close();
            }
        }
    }
}
