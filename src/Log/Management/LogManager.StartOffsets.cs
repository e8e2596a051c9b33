using System.Collections.Concurrent;
using Compat.Log.Checkpoints;
using Compat.Wire;

namespace Compat.Log;

/// <summary>Checkpoints log start offsets after a deletion of records, without visiting the logs that need no entry.</summary>
public sealed partial class LogManager
{
    // Includes every log whose start offset needs an entry in the checkpoint.
    private readonly ConcurrentDictionary<TopicPartition, bool> _trimmed = new(StableOrder.Instance);

    /// <summary>Checkpoints the log start offsets that differ from their first segment's base offset.</summary>
    public void WriteLogStartOffsets()
    {
        WriteCheckpoints(directory => directory.LogStartOffsets, _options.FlushOnClose, FlushTrimmedLogsIn);
        foreach (LogDirectory directory in Directories)
        {
            CopyStartOffsetsIn(directory);
        }
    }

    // Otherwise the deleted records would reappear if the process is killed before the next periodic checkpoint.
    void ILogOwner.OnRecordsDeleted(PartitionLog log)
    {
        MarkTrimmed(log);
        _scheduleStartOffsets();
    }

    void ILogOwner.StoreStartOffsets(List<PartitionLog> logs)
    {
        logs.ForEach(MarkTrimmed);
        foreach (LogDirectory? directory in logs.Where(log => !log.IsClosed).Select(log => DirectoryOf(log.TopicPartition)).Distinct())
        {
            if (directory is not { IsOnline: true })
            {
                throw new IOException("A log was deleted or went offline before its start offset was stored.");
            }

            WriteStartOffsetsIn(directory);
            CopyStartOffsetsIn(directory);
        }
    }

    // A log that is moving has an entry in two directories, and the metadata log has none.
    void ILogOwner.ReplaceStartOffset(PartitionLog log)
    {
        foreach (LogDirectory directory in Directories.Where(directory => directory.IsOnline && IsIn(directory, log.TopicPartition)))
        {
            WriteStartOffsetsIn(directory);
        }
    }

    private void WriteStartOffsetsIn(LogDirectory directory) =>
        directory.Write([directory.LogStartOffsets], UnopenedIn(directory), FlushTrimmedLogsIn(directory), _options.FlushOnClose);

    private void CopyStartOffsetsIn(LogDirectory directory)
    {
        if (!_options.FlushOnClose || !directory.IsOnline || !directory.LogStartOffsets.WasWritten)
        {
            return;
        }

        foreach (PartitionLog log in TrimmedLogsIn(directory))
        {
            log.StoredStart.UpdateCopy();
        }
    }

    private IEnumerable<PartitionLog> FlushTrimmedLogsIn(LogDirectory directory)
    {
        if (_options.FlushOnClose)
        {
            StartOffsets.FlushDeletedRecords(TrimmedLogsIn(directory));
        }

        return TrimmedLogsIn(directory);
    }

    private void MarkTrimmed(PartitionLog log) => _trimmed[log.TopicPartition] = true;

    private IEnumerable<PartitionLog> TrimmedLogsIn(LogDirectory directory)
    {
        foreach ((TopicPartition partition, _) in _trimmed)
        {
            if (_logs.TryGetValue(partition, out PartitionLog? log) && IsIn(directory, partition))
            {
                yield return log;
            }
        }
    }
}
