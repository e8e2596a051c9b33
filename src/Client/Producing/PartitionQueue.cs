using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Client.Producing;

/// <summary>A producer id with its epoch.</summary>
internal sealed record ProducerIdentity(long Id, short Epoch);

/// <summary>
/// The undelivered batches of one partition, in order. It decides what may be sent and what a response means, so that no record is reordered and, with
/// idempotence, none is duplicated. The producer's lock guards it.
/// </summary>
internal sealed class PartitionQueue(TopicPartition partition, int batchBytes)
{
    /// <summary>A broker recognizes a retry of the last five batches.</summary>
    public const int MaxInFlight = 5;

    private readonly List<ProducerBatch> _batches = [];
    private int _nextSequence;
    private bool _mayPipeline;

    public TopicPartition Partition => partition;

    public IReadOnlyList<ProducerBatch> Batches => _batches;

    /// <summary>The size at which a batch is full. It shrinks when the topic refuses a batch as too large.</summary>
    public int BatchBytes { get; private set; } = batchBytes;

    /// <summary>The identity of its sequence numbers. Each partition keeps its own, so that a failure in one does not disturb the others.</summary>
    public ProducerIdentity? Identity { get; set; }

    /// <summary>The consecutive failures, and the timestamp of the last one.</summary>
    public (int Count, long At) Failures { get; private set; }

    /// <summary>The last retriable error since the last success. It is the cause for batches that expire without an attempt of their own.</summary>
    public KafkaException? Obstacle { get; private set; }

    public void Add(ProducerBatch batch) => _batches.Add(batch);

    /// <summary>The batch to send next; null if it has to wait for responses.</summary>
    public ProducerBatch? Next()
    {
        // Until a batch is acknowledged, a broker without state for this producer would accept a later one that overtakes it.
        int window = Math.Min(_batches.Count, _mayPipeline && Identity is not null ? MaxInFlight : 1);
        for (int i = 0; i < window; i++)
        {
            if (_batches[i] is { IsInFlight: false, BaseOffset: null } batch)
            {
                return batch.Error is null || !_batches.Exists(other => other.IsInFlight) ? batch : null;
            }
        }

        return null;
    }

    public void Start(ProducerBatch batch)
    {
        (batch.IsSealed, batch.IsInFlight, batch.WasFirst) = (true, true, batch == _batches[0]);
        if (Identity is not null && batch.Sequence == RecordBatch.NoSequence)
        {
            (batch.Sequence, _nextSequence) = (_nextSequence, RecordBatch.IncrementSequence(_nextSequence, batch.Count));
        }
    }

    /// <summary>Records the result of an attempt.</summary>
    public void Finish(ProducerBatch batch, long baseOffset, KafkaException? error, long now)
    {
        batch.IsInFlight = false;
        if (error is null)
        {
            (batch.BaseOffset, batch.Error) = (baseOffset, null);
            (_mayPipeline, Failures, Obstacle) = (true, default, null);
            return;
        }

        batch.IsInDoubt |= error.Error is ErrorCode.NetworkException or ErrorCode.RequestTimedOut or ErrorCode.NotEnoughReplicasAfterAppend
            or ErrorCode.NotLeaderOrFollower or ErrorCode.KafkaStorageError or ErrorCode.UnknownServerError;

        // After a failed batch, a sequence error only means that the earlier batch is missing.
        Delay(batch, IsSequenceError(error) && !batch.WasFirst ? KafkaException.Of(partition, ErrorCode.RequestTimedOut, "an earlier batch failed") : error, now);
    }

    /// <summary>Records why a batch was not delivered, and starts the backoff.</summary>
    public void Delay(ProducerBatch batch, KafkaException error, long now)
    {
        (batch.Error, _mayPipeline, Failures) = (error, false, (Failures.Count + 1, now));
        Obstacle = error.Error.IsRetriable() && batch == _batches[0] ? error : Obstacle;
    }

    /// <summary>Moves the batches whose outcome is final to <paramref name="done"/>, and returns how much a split has added to the size.</summary>
    /// <param name="done">Receives the batches.</param>
    /// <param name="finalErrorOf">The error that ends a batch, or null if it may be sent again.</param>
    /// <param name="mayChangeIdentity">False in a transaction.</param>
    /// <param name="maySplit">Whether a batch that is too large is split.</param>
    public int Settle(List<ProducerBatch> done, Func<ProducerBatch, KafkaException?> finalErrorOf, bool mayChangeIdentity, bool maySplit)
    {
        while (_batches is [var first, ..])
        {
            if (first.BaseOffset is not null)
            {
                Remove(first, null, done);
            }
            else if (_batches.Exists(batch => batch.IsInFlight) || finalErrorOf(first) is not { } error)
            {
                break;
            }
            else if (maySplit && error.Error == ErrorCode.MessageTooLarge && first is { Count: > 1, IsInDoubt: false }
                && first.Error == error)
            {
                ProducerBatch[] halves = first.Split();
                _batches.RemoveAt(0);
                _batches.InsertRange(0, halves);
                (BatchBytes, Failures) = (Math.Min(BatchBytes, first.Size / 2), default);
                return halves[0].Size + halves[1].Size - first.Size;
            }
            else if (IsSequenceError(error) && mayChangeIdentity && first is { IsInDoubt: false, Sequence: > 0 })
            {
                // The broker has lost its state for this producer, for example through retention.
                Restart(error, done);
            }
            else
            {
                Remove(first, error, done);
                if (first.Sequence != RecordBatch.NoSequence)
                {
                    Restart(error, done);
                }
            }
        }

        return 0;
    }

    /// <summary>Discards the identity, whose sequence now has a gap. Batches that may be stored under it fail, and the others get new numbers.</summary>
    private void Restart(KafkaException cause, List<ProducerBatch> done)
    {
        foreach (ProducerBatch batch in _batches.ToArray())
        {
            (batch.Sequence, batch.Error) = (RecordBatch.NoSequence, null);
            if (batch.IsInDoubt || batch.BaseOffset is not null)
            {
                Remove(batch, batch.BaseOffset is null ? cause : null, done);
            }
        }

        (Identity, _nextSequence, _mayPipeline, Failures) = (null, 0, false, default);
    }

    private static bool IsSequenceError(KafkaException error) => error.Error is ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId;

    private void Remove(ProducerBatch batch, KafkaException? error, List<ProducerBatch> done)
    {
        batch.Error = error;
        _batches.Remove(batch);
        done.Add(batch);
        Obstacle = _batches.Count == 0 ? null : Obstacle;
    }
}
