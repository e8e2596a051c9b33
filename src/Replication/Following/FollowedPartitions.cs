using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Following;

/// <summary>
/// The partitions of one fetcher. It builds the requests and applies the responses to the logs. It uses no clock and no
/// connection, so a simulation can run it step by step.
/// </summary>
internal sealed partial class FollowedPartitions(ReplicaFetchOptions options, FollowerPace pace, ILogger logger)
{
    /// <summary>How long a throttled partition pauses before its quota is checked again.</summary>
    private const int ThrottledMs = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<FollowedKey, FollowedPartition> _partitions = [];

    // Changes that were not sent to the leader yet: partitions with a new offset, and removed ones.
    private readonly HashSet<FollowedPartition> _moved = [];
    private readonly HashSet<FollowedKey> _forgotten = [];

    // Partitions that cannot be fetched now.
    private readonly HashSet<FollowedPartition> _pausing = [];
    private readonly HashSet<FollowedPartition> _outOfRange = [];
    private readonly FetcherSession _session = new();

    /// <summary>How many partitions there are.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _partitions.Count;
            }
        }
    }

    /// <summary>When the next pause ends, in milliseconds of the monotonic clock; null if no partition is paused.</summary>
    public long? NextReadyMs
    {
        get
        {
            lock (_lock)
            {
                return _pausing.Count == 0 ? null : _pausing.Min(partition => partition.ReadyAtMs);
            }
        }
    }

    /// <summary>Follows a partition in a leader epoch, replacing its state from an earlier one.</summary>
    public void Set(Partition partition, int leaderEpoch)
    {
        lock (_lock)
        {
            var followed = new FollowedPartition(partition, leaderEpoch);
            if (_partitions.GetValueOrDefault(followed.Key) is { } earlier)
            {
                Drop(earlier);
            }
            _partitions[followed.Key] = followed;
            _moved.Add(followed);
            _startOffsets.AddIfUnstored(followed);
            if (!partition.FollowerDiskWork.IsCompleted)
            {
                HoldUntil(followed, SucceedAfterAsync(partition.FollowerDiskWork));
            }
        }
    }

    /// <summary>Stops following a partition.</summary>
    public void Remove(Partition partition)
    {
        lock (_lock)
        {
            if (_partitions.GetValueOrDefault(new FollowedKey(partition.TopicId, partition.TopicPartition.Partition)) is { } followed)
            {
                Drop(followed);
            }
        }
    }

    /// <summary>
    /// The next request; null if there is nothing to fetch. Only one request is in flight at a time, and each must be followed by
    /// <see cref="OnAnswer"/> or <see cref="OnFailure"/>.
    /// </summary>
    public FetchRequest? NextRequest(long nowMs)
    {
        lock (_lock)
        {
            CollectDiskWork(nowMs);
            EndPauses(nowMs);
            PauseUnflushed(nowMs);
            _startOffsets.Advance(nowMs, _moved, OnDiskWorkDone);
            if (_partitions.Count == _pausing.Count + _outOfRange.Count + _awaitingDisk.Count)
            {
                if (_awaitingDisk.Count == 0)
                {
                    RestartSession();
                }
                return null;
            }
            var request = new FetchRequest
            {
                MaxWaitMs = MaxWaitMs(nowMs),
                MinBytes = options.MinBytes,
                MaxBytes = options.MaxBytesOf(pace),
                SessionId = _session.Id,
                SessionEpoch = _session.Epoch,
            };
            AddPartitions(request);
            return request;
        }
    }

    /// <summary>Applies a response by appending, truncating or pausing, and returns its effect.</summary>
    public FetchOutcome OnAnswer(FetchResponse response, long nowMs)
    {
        var outcome = new FetchOutcome();
        lock (_lock)
        {
            if (response.ErrorCode != ErrorCode.None)
            {
                LogSessionError(response.ErrorCode);
                RestartSession(response.ErrorCode);
                return outcome;
            }
            if (!_session.Continue(response.SessionId))
            {
                RestartSession();
                return outcome;
            }
            foreach (FetchResponse.FetchableTopicResponse topic in response.Responses)
            {
                foreach (FetchResponse.PartitionData data in topic.Partitions)
                {
                    // Partitions that were set again or moved meanwhile are fetched again.
                    if (_partitions.GetValueOrDefault(new FollowedKey(topic.TopicId, data.PartitionIndex)) is { IsAwaiting: true } followed)
                    {
                        Take(followed, data, nowMs, outcome);
                    }
                }
            }
            if (_session.IsFull)
            {
                RestartSession();
            }
        }
        return outcome;
    }

    /// <summary>Handles a missing response. The leader may have processed the request, so the session restarts.</summary>
    public void OnFailure()
    {
        lock (_lock)
        {
            RestartSession();
        }
    }

    /// <summary>The partitions that need the leader's offsets before they can be fetched.</summary>
    public IReadOnlyList<FollowedPartition> OutOfRange
    {
        get
        {
            lock (_lock)
            {
                return [.. _outOfRange];
            }
        }
    }

    /// <summary>Resumes a partition that was out of range, from the leader's offsets.</summary>
    /// <param name="followed">The partition.</param>
    /// <param name="error">Why the offsets could not be found; None if they could.</param>
    /// <param name="startOffset">The leader's log start offset.</param>
    /// <param name="endOffset">The leader's log end offset.</param>
    /// <param name="nowMs">Now.</param>
    /// <param name="producers">The leader's producers, read between the two offset lookups.</param>
    public void OnOffsets(
        FollowedPartition followed, ErrorCode error, long startOffset, long endOffset, long nowMs, IReadOnlyCollection<ProducerDescription>? producers = null)
    {
        lock (_lock)
        {
            if (!_outOfRange.Remove(followed))
            {
                return;
            }
            followed.IsOutOfRange = false;
            if (error != ErrorCode.None)
            {
                Conclude(followed, error, nowMs);
                return;
            }
            StartDiskWork(followed, () =>
            {
                ErrorCode code = followed.Partition.ResetToLeader(followed.LeaderEpoch, startOffset, endOffset, producers);

                // The same fetch may be out of range again, so it needs a backoff.
                return code == ErrorCode.None && followed.IsAtSentPosition ? ErrorCode.OffsetOutOfRange : code;
            });
        }
    }

    /// <summary>A fetch must not wait beyond the end of the next pause, or long after the end of disk work.</summary>
    private int MaxWaitMs(long nowMs)
    {
        bool awaitsDisk = _awaitingDisk.Count > 0 || _startOffsets.IsStoring;
        int longestMs = awaitsDisk ? Math.Min(DiskPollMs, options.MaxWaitMs) : options.MaxWaitMs;
        long? readyMs = _pausing.Min(partition => partition.ReadyAtMs);
        return readyMs is { } ms ? (int)Math.Clamp(ms - nowMs, 0, longestMs) : longestMs;
    }

    private void AddPartitions(FetchRequest request)
    {
        IEnumerable<FollowedPartition> asked = _session.IsFull ? _partitions.Values : _moved;
        foreach (IGrouping<Uuid, FollowedPartition> topic in asked.Where(each => each.IsReady).GroupBy(each => each.Partition.TopicId))
        {
            var asking = new FetchRequest.FetchTopic { TopicId = topic.Key };
            asking.Partitions.AddRange(topic.Select(each => each.Ask(options.PartitionMaxBytes)));
            request.Topics.Add(asking);
        }
        foreach (IGrouping<Uuid, FollowedKey> topic in _forgotten.Where(IsOut).GroupBy(key => key.TopicId))
        {
            request.ForgottenTopicsData.Add(new() { TopicId = topic.Key, Partitions = [.. topic.Select(key => key.Partition)] });
        }
        _moved.Clear();
        _forgotten.Clear();

        bool IsOut(FollowedKey key) => !_session.IsFull && _partitions.GetValueOrDefault(key) is not { IsInSession: true };
    }

    private void Take(FollowedPartition followed, FetchResponse.PartitionData data, long nowMs, FetchOutcome outcome)
    {
        bool mustRestart = data.ErrorCode == ErrorCode.None && followed.Partition.HasUnverifiableEnd(followed.LeaderEpoch, data.LogStartOffset);
        ErrorCode code = mustRestart ? ErrorCode.OffsetOutOfRange : data.ErrorCode;
        if (code == ErrorCode.None)
        {
            ApplyToLog(followed, data, nowMs, outcome);
            return;
        }
        if (code == ErrorCode.OffsetOutOfRange)
        {
            Forget(followed);
            followed.IsOutOfRange = true;
            _outOfRange.Add(followed);
            return;
        }
        // A fenced epoch means a newer leader, which the image will show. An unknown epoch means that the leader has not seen its
        // election yet. In every case, retries are cheap and end when the image changes.
        Conclude(followed, code, nowMs);
    }

    private void Conclude(FollowedPartition followed, ErrorCode code, long nowMs)
    {
        switch (code)
        {
            case ErrorCode.None:
                followed.Failures = 0;
                followed.LoggedError = ErrorCode.None;
                _startOffsets.AddIfUnstored(followed);
                if (followed.HasMoved)
                {
                    _moved.Add(followed);
                }
                break;
            case ErrorCode.KafkaStorageError when followed.Partition.IsDeleted:
                Drop(followed);
                break;
            case ErrorCode.KafkaStorageError when followed.Partition.Log.IsFailed || followed.Partition.Log.IsClosed:
                LogStopped(followed.Partition.TopicPartition);
                Drop(followed);
                break;
            default:
                Pause(followed, code, nowMs);
                break;
        }
    }

    /// <summary>Counts the fetched bytes against the replication quota, and pauses the partition if the quota is used up.</summary>
    private void CountFetched(FollowedPartition followed, FetchResponse.PartitionData data, long nowMs, FetchOutcome outcome)
    {
        followed.OnFetched(data.HighWatermark, outcome);
        if (!followed.Keeps(pace))
        {
            outcome.Misplaced.Add(followed);
        }
        options.Throttle?.CountFetched(followed.Partition, data.Records.Size);
        RestIfThrottled(followed, nowMs);
    }

    private void RestIfThrottled(FollowedPartition followed, long nowMs)
    {
        if (followed.IsReady && IsThrottled(followed))
        {
            Rest(followed, nowMs + ThrottledMs);
        }
    }

    private bool IsThrottled(FollowedPartition followed) =>
        options.Throttle?.ThrottlesFetch(followed.Partition, followed.LeaderHighWatermark) ?? false;

    private void Pause(FollowedPartition followed, ErrorCode code, long nowMs)
    {
        long pauseMs = options.PauseMs(followed.Failures++);
        if (pauseMs == options.BackoffMs)
        {
            ReportLastingError(followed, code);
        }
        Rest(followed, nowMs + pauseMs);
    }

    private void ReportLastingError(FollowedPartition followed, ErrorCode code)
    {
        Partition partition = followed.Partition;
        bool isNew = code != followed.LoggedError;
        followed.LoggedError = code;
        if (code == ErrorCode.CorruptMessage)
        {
            options.OnCorruptFetch?.Invoke(partition);
        }
        if (isNew && code == ErrorCode.CorruptMessage && partition.RefusedTruncation is { } offset)
        {
            LogRepeatedTruncation(partition.TopicPartition, partition.LeaderId, offset);
        }
        else if (isNew && code == ErrorCode.CorruptMessage)
        {
            LogCorrupt(partition.TopicPartition, partition.LeaderId, partition.Log.LogEndOffset);
        }
        else if (isNew)
        {
            LogPaused(partition.TopicPartition, code);
        }
    }

    private void Rest(FollowedPartition followed, long untilMs)
    {
        Forget(followed);
        followed.ReadyAtMs = untilMs;
        _pausing.Add(followed);
    }

    private void EndPauses(long nowMs)
    {
        foreach (FollowedPartition followed in _pausing.Where(each => each.ReadyAtMs <= nowMs).ToArray())
        {
            if (IsThrottled(followed))
            {
                followed.ReadyAtMs = nowMs + ThrottledMs;
                continue;
            }
            _pausing.Remove(followed);
            followed.ReadyAtMs = null;
            _moved.Add(followed);
        }
    }

    /// <summary>Takes a partition out of the session.</summary>
    private void Forget(FollowedPartition followed)
    {
        if (followed.IsInSession)
        {
            followed.IsInSession = false;
            _forgotten.Add(followed.Key);
        }
        _moved.Remove(followed);
        _pausing.Remove(followed);
        _outOfRange.Remove(followed);
    }

    private void Drop(FollowedPartition followed)
    {
        Forget(followed);
        _awaitingDisk.Remove(followed);
        _startOffsets.Remove(followed);
        _partitions.Remove(followed.Key);
    }

    private void RestartSession(ErrorCode error = ErrorCode.None)
    {
        _session.Restart(error);
        _moved.Clear();
        _forgotten.Clear();
        foreach (FollowedPartition followed in _partitions.Values)
        {
            followed.IsInSession = false;
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Starting a new fetch session: {Code}")]
    private partial void LogSessionError(ErrorCode code);

    [LoggerMessage(Level = LogLevel.Information, Message = "Paused fetching {Partition}: {Code}")]
    private partial void LogPaused(TopicPartition partition, ErrorCode code);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Paused fetching {Partition}: its leader {LeaderId} has a corrupt batch at or after offset {Offset}. An in-sync replica takes over if there is one. "
        + "Otherwise restore that broker's log from a backup, or give up the records up to the damage with kafka-delete-records")]
    private partial void LogCorrupt(TopicPartition partition, int leaderId, long offset);

    [LoggerMessage(Level = LogLevel.Error, Message = "Paused fetching {Partition}: its leader {LeaderId} demands the truncation at offset {Offset} again, "
        + "although this replica has just copied those records from it. That broker's leader epochs contradict its batches. Restart it, so that it compares them")]
    private partial void LogRepeatedTruncation(TopicPartition partition, int leaderId, long offset);

    [LoggerMessage(Level = LogLevel.Error, Message = "Stopped replicating {Partition}: its log directory is offline")]
    private partial void LogStopped(TopicPartition partition);

    [LoggerMessage(Level = LogLevel.Error, Message = "Replicating {Partition} failed")]
    private partial void LogFailed(TopicPartition partition, Exception exception);
}
