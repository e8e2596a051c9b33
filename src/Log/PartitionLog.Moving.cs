using Compat.Log.Checkpoints;
using Compat.Log.Moving;
using Compat.Log.Segments;

namespace Compat.Log;

/// <summary>The move to another log directory.</summary>
public sealed partial class PartitionLog
{
    /// <summary>Brings a copy up to the end of this log.</summary>
    /// <param name="copy">The copy, which lacks little.</param>
    /// <returns>False when the log is closed, or the copy lacks too much to have appends wait for it; then nothing has happened.</returns>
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
    /// Goes on in a copy of this log. What is known of producers, epochs and transactions stays in memory as it is, since the copy has the same
    /// bytes, and readers keep the files that they have open. At every moment of it a crash leaves one whole log, or two that are the same.
    /// </summary>
    /// <param name="copy">The copy, which lacks little.</param>
    /// <param name="path">Where the copy goes: the place of this partition in the other log directory.</param>
    /// <param name="asidePath">Where the former directory goes, to be deleted.</param>
    /// <returns>False when the log is closed, or the copy lacks too much to have appends wait for it; then nothing has happened.</returns>
    /// <exception cref="IOException">A device fails; the log is where it was.</exception>
    internal bool TryMoveTo(LogCopy copy, string path, string asidePath)
    {
        // A flush under way would miss its files.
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

            // All of it is on the device, and a cleaning that has begun has its files in the former directory.
            _flusher.RecoveryPoint = _end.Offset;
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
            // The log stays where it is, and there must not be two.
            _context.Storage.Rename(path, copy.Path);
            throw;
        }
    }

    private void PutAside(string former, string asidePath)
    {
        try
        {
            _context.Storage.MoveAside(former, asidePath, PartitionMetadataFile.FileName);
            _context.Storage.FlushDirectory(Path.GetDirectoryName(asidePath)!);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The log has left a device that fails. The next start goes by what the metadata says.
            LogMessages.TaskFailed(_context.Logger, former, exception);
        }
    }
}
