using Compat.Log.Checkpoints;

namespace Compat.Log;

/// <summary>Keeps a <see cref="LastRun"/> in every log directory. A broker whose data is deleted at its exit has none.</summary>
public sealed partial class LogManager
{
    private LastRun? _lastRun;

    private IEnumerable<LogDirectory> DirectoriesWithLastRun => Directories.Where(directory => directory.IsOnline && _options.FlushOnClose);

    /// <summary>The last run, if all directories agree on it; else null. Logs that are opened later learn from it whether they were flushed.</summary>
    internal LastRun? ReadLastRun()
    {
        try
        {
            LastRun?[] runs = [.. Directories.Select(directory => directory.IsOnline ? LastRun.Read(_context.Storage, directory.Path) : null)];
            _lastRun = runs is [{ } first, ..] && runs.All(run => run?.BrokerEpoch == first.BrokerEpoch && first.Flushed.IsSameAs(run.Flushed)) ? first : null;
            return _lastRun;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Stores this run. After a failure, each directory has either this record or its earlier one.</summary>
    internal bool TryWriteLastRun(LastRun run)
    {
        bool isWritten = true;
        foreach (LogDirectory directory in DirectoriesWithLastRun)
        {
            try
            {
                // The broker creates no files in the place of an unmounted directory.
                directory.ThrowIfGone();
                run.Write(_context.Storage, directory.Path);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                isWritten = false;
            }
        }

        return isWritten;
    }

    /// <summary>Deletes the record, which needs no disk space. A directory that may keep it goes offline, so that it stays true.</summary>
    internal void DeleteLastRun()
    {
        foreach (LogDirectory directory in DirectoriesWithLastRun)
        {
            try
            {
                _context.Storage.DeleteFile(Path.Combine(directory.Path, LastRun.FileName));
                _context.Storage.FlushDirectory(directory.Path);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                TakeOffline(directory, exception);
            }
        }
    }
}
