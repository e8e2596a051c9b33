using Compat.Log.Files;
using Compat.Log.Moving;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>The move to another log directory.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Brings a copy up to the end of this log.</summary>
    /// <param name="copy">The copy, which has almost caught up.</param>
    /// <returns>False, without a change, if the log is closed or the copy lags too far to block appends for it.</returns>
    /// <exception cref="IOException">A device fails.</exception>
    internal bool TryComplete(LogCopy copy)
    {
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        lock (_lock)
        {
            return TryCompleteLocked(copy);
        }
    }

    /// <summary>
    /// Switches the log to its copy. Producer, epoch and transaction state stays in memory, because the copy has the same bytes. Readers
    /// keep their open files. A crash at any point leaves one complete log, or two identical ones.
    /// </summary>
    /// <param name="copy">The copy, which has almost caught up.</param>
    /// <param name="path">The partition's directory in the target log directory.</param>
    /// <param name="asidePath">The new path of the old directory, until its deletion.</param>
    /// <returns>False, without a change, if the log is closed or the copy lags too far to block appends for it.</returns>
    /// <exception cref="IOException">A device fails; the log is where it was.</exception>
    internal bool TryMoveTo(LogCopy copy, string path, string asidePath)
    {
        // A concurrent flush would miss its files.
        using Lock.Scope maintenance = _maintenanceLock.EnterScope();
        using Lock.Scope flush = _flusher.FlushLock.EnterScope();
        lock (_lock)
        {
            if (!TryCompleteLocked(copy))
            {
                return false;
            }

            PutCopyInPlace(copy, path);
            string former = _folder.Path;
            _folder.Path = path;
            foreach (Segment segment in _segments.AsSpan())
            {
                segment.Records.Reopen();
            }

            // The copy is fully durable. A running compaction has its files in the old directory and must be abandoned.
            _flusher.RecoveryPoint = _end.Offset;
            _flusher.Begin(_segments.Active.BaseOffset);
            _cuts++;
            PutAside(former, asidePath);
            return true;
        }
    }

    private bool TryCompleteLocked(LogCopy copy)
    {
        if (_isClosed || _isFailed || copy.Missing > 2 * LogCopy.MaxPieceBytes)
        {
            return false;
        }

        _epochs.Persist(_end.Offset, flush: true);
        copy.Finish();
        return true;
    }

    private void PutCopyInPlace(LogCopy copy, string path)
    {
        _context.Storage.Rename(copy.Path, path);
        try
        {
            _context.Storage.FlushDirectory(Path.GetDirectoryName(path)!);
        }
        catch (IOException)
        {
            // The log stays in the source directory, and there must not be a second one.
            _context.Storage.Rename(path, copy.Path);
            throw;
        }
    }

    private void PutAside(string former, string asidePath)
    {
        try
        {
            _context.Storage.MoveAside(former, asidePath, LogFiles.TopicId.Name);
            _context.Storage.FlushDirectory(Path.GetDirectoryName(asidePath)!);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The log has already left the failing device. The next startup uses the directory that the metadata names.
            LogMessages.TaskFailed(_context.Logger, former, exception);
        }
    }
}
