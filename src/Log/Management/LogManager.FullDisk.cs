using System.Collections.Concurrent;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log;

/// <content>
/// Logs that need disk space before they can be repaired at a start, as when damaged records are copied aside. They stay closed, and <see
/// cref="GetOrCreate"/> opens them later; until then their directory keeps their checkpointed offsets.
/// </content>
public sealed partial class LogManager
{
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _awaitingSpace = new(StableOrder.Instance);

    /// <summary>Frees the space of deleted logs and segments before <c>file.delete.delay.ms</c> ends. A response that still reads them fails.</summary>
    public void ExpediteDeletions() => _context.Later.ExpediteDeletions();

    /// <summary>Why a directory rejected a write for lack of space within the last <paramref name="window"/>; null if it rejected none.</summary>
    public string? RecentRefusal(LogDirectory directory, TimeSpan window) =>
        _context.RefusedWrites.RecentReason(Path.GetDirectoryName(Path.Combine(directory.Path, "log")) ?? "", window);

    private void OpenLater(LogDirectory directory, TopicPartition partition, StorageFullException reason)
    {
        _awaitingSpace[partition] = directory;
        LogMessages.LogWithoutSpace(_context.Logger, partition, directory.Path, reason.Message);
    }

    /// <summary>The partitions of a directory whose logs are still closed.</summary>
    private IEnumerable<TopicPartition> UnopenedIn(LogDirectory directory)
    {
        foreach ((TopicPartition partition, LogDirectory each) in _awaitingSpace)
        {
            if (each == directory)
            {
                yield return partition;
            }
        }
    }

    /// <summary>Deletes a log that was never opened.</summary>
    private bool DeleteUnopened(TopicPartition partition)
    {
        if (!_awaitingSpace.TryRemove(partition, out LogDirectory? directory))
        {
            return false;
        }

        try
        {
            DeleteFolder(directory, partition);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            TakeOffline(directory, exception);
            throw AsIOException(exception);
        }

        directory.Forget(partition);
        return true;
    }
}
