using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// Batches of idempotent producers that this broker refused with a retriable error. A producer retries such a batch, but has already sent
/// later ones. Those get a retriable error too. A log that does not know the producer would store them first, and any other would find them
/// out of order. librdkafka would then resend all unacknowledged batches in a new epoch, and no broker could detect the duplicates.
/// </summary>
/// <remarks>The table belongs to the broker, because a refusal can precede the leadership or the partition itself. It is thread-safe.</remarks>
internal sealed class RefusedBatches(PartitionEnvironment environment)
{
    /// <summary>How long a retry is expected. Clients wait at most a second between attempts.</summary>
    public const long ExpectedForMs = 10_000;

    /// <summary>The limit on pairs of producer and partition. Beyond it, further refusals hold nothing back.</summary>
    public const int MaxEntries = 20_000;

    /// <summary>Stands for every topic whose id was unknown.</summary>
    public const string UnknownTopic = "";

    private const long SweepIntervalMs = 1_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<Key, Refusal> _refusals = [];
    private long _lastRefusalMs;
    private long _nextSweepMs;
    private volatile bool _expectsRetries;

    /// <summary>Whether a log may append a batch although it does not know the producer's preceding one.</summary>
    /// <param name="partition">The log's partition.</param>
    /// <param name="batch">The batch.</param>
    /// <param name="mayAwaitOtherBroker">Whether the client sends a batch while the preceding one waits at another broker.</param>
    public bool MayStartAt(TopicPartition partition, RecordBatchHeader batch, bool mayAwaitOtherBroker)
    {
        lock (_lock)
        {
            // The entry may have expired: a slow producer must not be refused at every attempt.
            if (_refusals.TryGetValue(Key.Of(partition, batch), out Refusal? refusal) && !IsAfter(refusal.First, batch.BaseSequence))
            {
                return refusal.First == batch.BaseSequence;
            }

            // The preceding batch may have gone to another broker, or to a former id of the topic. Producers retry their oldest batch
            // first, so one refusal reveals it.
            bool mayOvertake = (mayAwaitOtherBroker && environment.Cluster.Brokers.Count > 1)
                || FindEarlier(partition with { Topic = UnknownTopic }, batch) is not null;
            return !mayOvertake || !TryMakeRoom();
        }
    }

    /// <summary>The error for a batch that follows a recently refused one; None for any other batch.</summary>
    public ErrorCode ReasonToWait(TopicPartition partition, in RecordBatchHeader batch)
    {
        lock (_lock)
        {
            if (FindEarlier(partition, batch) is not { } earlier || IsExpired(earlier.AtMs))
            {
                return ErrorCode.None;
            }

            // Other errors would be untrue of this batch, or are final for some clients.
            return earlier.Reason is ErrorCode.NotEnoughReplicas or ErrorCode.KafkaStorageError or ErrorCode.ConcurrentTransactions
                ? earlier.Reason
                : ErrorCode.NotLeaderOrFollower;
        }
    }

    /// <summary>
    /// Whether a batch follows one that was refused for too few in-sync replicas. If that one was the retry of a stored batch, the log would
    /// accept this one. librdkafka would then confirm the earlier records without their offsets.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="bytes">The batch.</param>
    /// <param name="sinceMs">The start of the leadership. Another leader may have answered the retry of an earlier refusal.</param>
    public bool FollowsReplicaShortage(TopicPartition partition, ReadOnlySpan<byte> bytes, long sinceMs)
    {
        if (!_expectsRetries || ReadIdempotent(bytes) is not { } batch)
        {
            return false;
        }

        lock (_lock)
        {
            return FindEarlier(partition, batch) is { Reason: ErrorCode.NotEnoughReplicas } earlier && earlier.AtMs >= sinceMs && !IsExpired(earlier.AtMs);
        }
    }

    /// <summary>Records the result of a client's batch.</summary>
    public void Note(TopicPartition partition, ReadOnlySpan<byte> bytes, ErrorCode result)
    {
        if (result == ErrorCode.None && !_expectsRetries)
        {
            return;
        }

        if (ReadIdempotent(bytes) is not { } batch)
        {
            return;
        }

        lock (_lock)
        {
            if (result.IsRetriable())
            {
                Add(Key.Of(partition, batch), batch.BaseSequence, result);
            }
            else
            {
                Resolve(Key.Of(partition, batch), batch, isStored: result == ErrorCode.None);
            }

            _expectsRetries = _refusals.Count > 0 && !IsExpired(_lastRefusalMs);
        }
    }

    // The batch may not have been validated.
    private static RecordBatchHeader? ReadIdempotent(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= RecordBatch.HeaderSize && RecordBatchHeader.Read(bytes) is { Magic: RecordBatch.CurrentMagic, HasProducerId: true } batch ? batch : null;

    private static bool IsAfter(int sequence, int other) => RecordBatch.DecrementSequence(sequence, other) is > 0 and < int.MaxValue / 2;

    private bool IsExpired(long atMs) => environment.NowMs - atMs >= ExpectedForMs;

    private Refusal? FindEarlier(TopicPartition partition, in RecordBatchHeader batch) =>
        _refusals.TryGetValue(Key.Of(partition, batch), out Refusal? refusal) && IsAfter(batch.BaseSequence, refusal.First) ? refusal : null;

    private void Add(Key key, int sequence, ErrorCode reason)
    {
        _lastRefusalMs = environment.NowMs;
        var refusal = new Refusal(sequence, sequence, reason, _lastRefusalMs);
        if (_refusals.TryGetValue(key, out Refusal? known))
        {
            Refusal first = IsAfter(sequence, known.First) && !IsExpired(known.AtMs) ? known : refusal;
            _refusals[key] = first with { Last = IsAfter(sequence, known.Last) ? sequence : known.Last };
        }
        else if (TryMakeRoom())
        {
            _refusals[key] = refusal;
        }
    }

    private void Resolve(Key key, in RecordBatchHeader batch, bool isStored)
    {
        if (!_refusals.TryGetValue(key, out Refusal? refusal) || IsAfter(refusal.First, batch.BaseSequence))
        {
            return;
        }

        if (isStored && IsAfter(refusal.Last, batch.LastSequence))
        {
            _refusals[key] = refusal with { First = RecordBatch.IncrementSequence(batch.LastSequence, 1) };
        }
        else if (isStored || refusal.First == batch.BaseSequence)
        {
            _refusals.Remove(key);
        }
    }

    private bool TryMakeRoom()
    {
        if (_refusals.Count >= MaxEntries && environment.NowMs >= _nextSweepMs)
        {
            _nextSweepMs = environment.NowMs + SweepIntervalMs;
            foreach ((Key key, Refusal refusal) in _refusals)
            {
                if (IsExpired(refusal.AtMs))
                {
                    _refusals.Remove(key);
                }
            }
        }

        return _refusals.Count < MaxEntries;
    }

    private readonly record struct Key(TopicPartition Partition, long ProducerId, short Epoch)
    {
        public static Key Of(TopicPartition partition, in RecordBatchHeader batch) => new(partition, batch.ProducerId, batch.ProducerEpoch);
    }

    /// <summary>The base sequences of the first and the last batch that await a retry, and why and when the first was refused.</summary>
    private sealed record Refusal(int First, int Last, ErrorCode Reason, long AtMs);
}
