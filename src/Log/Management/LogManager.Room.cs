using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Log.Storage;
using Compat.Wire;

namespace Compat.Log;

/// <content>
/// Logs that need disk space before they can be repaired at a start, as when damaged records are copied aside. They stay closed, and <see
/// cref="GetOrCreate"/> opens them later; until then their directory keeps their checkpointed offsets.
/// </content>
public sealed partial class LogManager
{
    private readonly ConcurrentDictionary<TopicPartition, LogDirectory> _withoutRoom = new();

    private void OpenLater(LogDirectory directory, TopicPartition partition, StorageFullException reason)
    {
        _withoutRoom[partition] = directory;
        LogMessages.LogWithoutRoom(_context.Logger, partition, directory.Path, reason.Message);
    }

    /// <summary>Whether all logs that the start has found in a directory were opened.</summary>
    private bool IsAllOpened(LogDirectory directory) => !_withoutRoom.Values.Contains(directory);

    /// <summary>What the checkpoints said of the logs that are still closed.</summary>
    private IEnumerable<KeyValuePair<TopicPartition, long>> RememberedOffsets(LogDirectory directory, string checkpoint)
    {
        Dictionary<TopicPartition, long> remembered = checkpoint switch
        {
            OffsetCheckpointFile.RecoveryPoint => directory.RecoveryPoints,
            OffsetCheckpointFile.LogStartOffset => directory.LogStartOffsets,
            OffsetCheckpointFile.HighWatermark => directory.HighWatermarks,
            _ => directory.CleanedOffsets,
        };
        foreach ((TopicPartition partition, LogDirectory each) in _withoutRoom)
        {
            if (each == directory && remembered.TryGetValue(partition, out long offset))
            {
                yield return new KeyValuePair<TopicPartition, long>(partition, offset);
            }
        }
    }

    /// <summary>Deletes a log that was never opened.</summary>
    private bool DeleteUnopened(TopicPartition partition)
    {
        if (!_withoutRoom.TryRemove(partition, out LogDirectory? directory))
        {
            return false;
        }

        string path = directory.PathOfLog(partition);
        directory.Forget(partition);
        directory.HasUnflushedRemoval = true;
        string aside = Path.Combine(directory.Path, LogDirectoryName.Aside(partition, _context.NextUniqueName(), LogDirectoryKind.Deleted));
        try
        {
            _context.Storage.Rename(path, aside);
        }
        catch (Exception exception) when (IsFailure(exception))
        {
            TakeOffline(directory, exception);
            throw AsIOException(exception);
        }

        DeleteLater(TimeSpan.Zero, aside);
        return true;
    }
}
