using Compat.Log;
using Compat.Log.Epochs;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Replication.Following;

/// <summary>Changes the logs. Work that waits for the device runs on a flush thread, and only its own partition is left out of the fetches.</summary>
internal sealed partial class FollowedPartitions
{
    /// <summary>The longest wait of a fetch during disk work, because a fetch that Apache Kafka holds cannot be interrupted.</summary>
    private const int DiskPollMs = 20;

    private readonly HashSet<FollowedPartition> _awaitingDisk = [];
    private readonly UnstoredStartOffsets _startOffsets = new(options.BackoffMs);

    // Started since the last request. Work that finishes before the next one needs no wake-up.
    private readonly List<Task> _newDiskWork = [];

    /// <summary>Called on any thread when finished disk work needs a new request. It must not block.</summary>
    public Action OnDiskWorkDone { get; init; } = () => { };

    // The result of earlier work belongs to another epoch or fetcher.
    private static async Task<ErrorCode> SucceedAfterAsync(Task earlier)
    {
        await earlier.ConfigureAwait(false);
        return ErrorCode.None;
    }

    private void ApplyToLog(FollowedPartition followed, FetchResponse.PartitionData data, long nowMs, FetchOutcome outcome)
    {
        Partition partition = followed.Partition;
        long highWatermark = data.HighWatermark;
        long startOffset = data.LogStartOffset;

        // It comes first, because a truncation lowers the cleaned offset that it compares.
        bool awaitsWithdrawal = partition.AwaitsWithdrawal(data.ConfirmedOffset);
        if (data.DivergingEpoch.EndOffset >= 0)
        {
            var diverging = new EpochEndOffset(data.DivergingEpoch.Epoch, data.DivergingEpoch.EndOffset);
            StartDiskWork(followed, () => partition.TruncateToDivergence(followed.LeaderEpoch, diverging));
            return;
        }
        if (awaitsWithdrawal)
        {
            options.OnOutdated?.Invoke(partition);
            Rest(followed, nowMs + options.PauseMs(followed.Failures++));
            return;
        }

        if (data.Records.Size > 0 && partition.StartsWithin(data.Records.Memory))
        {
            // The response's buffer is reused before the work runs.
            var copy = new FetchResponse.PartitionData { Records = data.Records.Memory.ToArray(), HighWatermark = highWatermark, LogStartOffset = startOffset };
            options.Throttle?.CountFetched(partition, data.Records.Size);
            StartDiskWork(followed, () => Append(followed, copy));
            return;
        }
        ErrorCode code = Try(followed, () => Append(followed, data));
        Conclude(followed, code, nowMs);
        if (code != ErrorCode.None)
        {
            return;
        }
        // The second condition covers another flush that completed after the append had limited the high watermark.
        PartitionLog log = partition.Log;
        if (log.LogEndOffset > log.AcknowledgeableOffset || log.HighWatermark < Math.Min(highWatermark, log.LogEndOffset))
        {
            StartDiskWork(followed, () => partition.FlushAsFollower(followed.LeaderEpoch, highWatermark, startOffset));
            outcome.Flushes.Add(partition.FollowerDiskWork);
        }
        CountFetched(followed, data, nowMs, outcome);
    }

    private ErrorCode Append(FollowedPartition followed, FetchResponse.PartitionData data)
    {
        ErrorCode code = followed.Partition.AppendAsFollower(followed.LeaderEpoch, data);
        if (code == ErrorCode.None && pace == FollowerPace.Behind)
        {
            followed.Partition.Log.StartFlush();
        }
        return code;
    }

    private void StartDiskWork(FollowedPartition followed, Func<ErrorCode> work)
    {
        // The fetch loop continues on the flush thread, which saves each durable write a thread switch.
        var done = new TaskCompletionSource<ErrorCode>();
        followed.Partition.Log.RunOnFlushThread(() => done.SetResult(Try(followed, work)));
        followed.Partition.FollowerDiskWork = done.Task;
        HoldUntil(followed, done.Task);
    }

    private void HoldUntil(FollowedPartition followed, Task<ErrorCode> work)
    {
        Forget(followed);
        followed.DiskWork = work;
        _awaitingDisk.Add(followed);
        _newDiskWork.Add(work);
    }

    private void CollectDiskWork(long nowMs)
    {
        // Subscribe before collecting, so that no completion falls between the two.
        foreach (Task work in _newDiskWork)
        {
            if (!work.IsCompleted)
            {
                work.ConfigureAwait(false).GetAwaiter().OnCompleted(OnDiskWorkDone);
            }
        }
        _newDiskWork.Clear();
        foreach (FollowedPartition followed in _awaitingDisk)
        {
            if (followed.DiskWork is { IsCompleted: true } work)
            {
                _awaitingDisk.Remove(followed);
                followed.DiskWork = null;
                Resume(followed, work.Result, nowMs);
            }
        }
    }

    private void Resume(FollowedPartition followed, ErrorCode code, long nowMs)
    {
        Conclude(followed, code, nowMs);
        if (code == ErrorCode.None)
        {
            RestIfThrottled(followed, nowMs);
        }
    }

    /// <summary>
    /// The leader treats a fetch offset as confirmation that this replica has all earlier records, and acknowledges them to producers. With
    /// flush.messages, that must wait for records that were appended just before a crash, or whose flush failed on a full disk.
    /// </summary>
    private void PauseUnflushed(long nowMs)
    {
        IEnumerable<FollowedPartition> asked = _session.IsFull ? _partitions.Values : _moved;
        foreach (FollowedPartition followed in asked.Where(each => each.IsReady && !each.Partition.Log.MayAcknowledgeAll()).ToArray())
        {
            Conclude(followed, ErrorCode.KafkaStorageError, nowMs);
        }
    }

    // Catches every exception, because one on a flush thread would end the process.
    private ErrorCode Try(FollowedPartition followed, Func<ErrorCode> action)
    {
        try
        {
            return action();
        }
        catch (Exception e)
        {
            // A topic may be deleted while its response is applied.
            if (!followed.Partition.IsDeleted && followed.LoggedError != ErrorCode.KafkaStorageError)
            {
                followed.LoggedError = ErrorCode.KafkaStorageError;
                LogFailed(followed.Partition.TopicPartition, e);
            }
            return ErrorCode.KafkaStorageError;
        }
    }
}
