using Compat.Platform.Files;

namespace Compat.Log.Checkpoints;

/// <summary>Makes the start offsets of one broker's logs durable, with one checkpoint per log directory.</summary>
internal static class StartOffsets
{
    /// <returns>The logs whose start offset must not be confirmed.</returns>
    public static HashSet<PartitionLog> Store(IEnumerable<PartitionLog> logs)
    {
        HashSet<PartitionLog> failed = [];
        foreach (IGrouping<string, PartitionLog> directory in logs.Where(log => !log.StoredStart.IsCurrent).GroupBy(log => log.DeviceDirectory))
        {
            StoreIn(directory.Key, [.. directory], failed);
        }

        return failed;
    }

    /// <summary>Runs <see cref="Store"/> on a flush thread. The task may never complete if the broker stops.</summary>
    public static Task<HashSet<PartitionLog>> StoreAsync(List<PartitionLog> logs)
    {
        if (logs.Find(log => !log.StoredStart.IsCurrent) is not { } first)
        {
            return Task.FromResult<HashSet<PartitionLog>>([]);
        }

        var stored = new TaskCompletionSource<HashSet<PartitionLog>>(TaskCreationOptions.RunContinuationsAsynchronously);
        first.RunOnFlushThread(() =>
        {
            try
            {
                stored.SetResult(Store(logs));
            }
            catch (Exception exception)
            {
                stored.SetException(exception);
            }
        });
        return stored.Task;
    }

    /// <summary>
    /// Makes the deleted records of one directory's logs durable, which must precede their start offsets. Recovery takes the producers from those
    /// records. The flush also covers the topic id, without which a recreated topic would inherit the start offset.
    /// </summary>
    public static void FlushDeletedRecords(IEnumerable<PartitionLog> logs)
    {
        List<PartitionLog> unflushed = [.. logs.Where(log => log.RecoveryPoint < log.LogStartOffset)];
        if (unflushed is [var first, ..])
        {
            first.Context.Flushes.RunTogether(first.DeviceDirectory, unflushed.ConvertAll<Action>(log => log.TryFlushDeleted));
        }
    }

    private static void StoreIn(string directory, List<PartitionLog> logs, HashSet<PartitionLog> failed)
    {
        List<StoredStart.Attempt> attempts = logs.ConvertAll(log => log.StoredStart.BeginStoring());
        LogContext context = logs[0].Context;
        try
        {
            WriteCheckpoint(context, logs);
        }
        catch (StorageFullException exception)
        {
            context.RefusedWrites.Note(directory, logs[0].TopicPartition, exception);
            failed.UnionWith(logs);
            return;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.TaskFailed(context.Logger, directory, exception);
            failed.UnionWith(logs);
            return;
        }

        foreach ((PartitionLog log, StoredStart.Attempt attempt) in logs.Zip(attempts))
        {
            if (!log.StoredStart.TryFinishStoring(directory, attempt))
            {
                failed.Add(log);
            }
        }
    }

    private static void WriteCheckpoint(LogContext context, List<PartitionLog> logs)
    {
        ILogOwner? owner = logs[0].Owner;
        try
        {
            owner?.StoreStartOffsets(logs);
        }
        catch (StorageFullException)
        {
            // Users delete records to free a full disk, so the deleted segments make room for the checkpoint.
            logs.ForEach(log => context.Try(log, log.FreeOldSegments));
            owner?.StoreStartOffsets(logs);
        }
    }
}
