using Compat.Wire;

namespace Compat.Log;

/// <summary>Producers that append with an id, and the verification of their transactions.</summary>
public sealed partial class PartitionLog
{
    /// <summary>The number of tracked producers.</summary>
    public int ProducerCount
    {
        get
        {
            lock (_lock)
            {
                return _producers.Count;
            }
        }
    }

    /// <summary>The last append time of the producer whose open transaction has the lowest first offset, ms since 1970; null if none is open.</summary>
    public long? OldestTransactionMs
    {
        get
        {
            lock (_lock)
            {
                // Most partitions have none, and need not be searched.
                return _producers.FirstUnstableOffset < 0 ? null : _producers.FirstInTransaction?.LastAppendMs;
            }
        }
    }

    /// <summary>The state of each unexpired producer.</summary>
    public List<ProducerDescription> ActiveProducers()
    {
        lock (_lock)
        {
            return [.. _producers.Producers.Select(state => ProducerDescription.Of(state, _logStartOffset))];
        }
    }

    /// <summary>Whether a producer has transactional records that no marker follows.</summary>
    public bool HasOpenTransaction(long producerId)
    {
        lock (_lock)
        {
            return _producers.Find(producerId) is { IsInTransaction: true };
        }
    }

    /// <summary>The state of a producer; null if it is unknown.</summary>
    public ProducerDescription? FindProducer(long producerId)
    {
        lock (_lock)
        {
            return _producers.Find(producerId) is { } state ? ProducerDescription.Of(state, _logStartOffset) : null;
        }
    }

    /// <summary>The state of a producer that has no record at or after an offset; otherwise null.</summary>
    public ProducerDescription? FindProducerIdleSince(long producerId, long offset)
    {
        lock (_lock)
        {
            return _producers.Find(producerId) is { } state && state.LastOffset < offset ? ProducerDescription.Of(state, _logStartOffset) : null;
        }
    }

    /// <summary>
    /// Refuses a producer's records until <see cref="ReleaseProducer"/>, so that a marker ends exactly the expected transaction. False if the
    /// transaction has ended or the producer is held already.
    /// </summary>
    public bool TryHoldProducer(ProducerDescription expected)
    {
        lock (_lock)
        {
            if (_producers.Find(expected.ProducerId) is not { IsHeld: false } state || !expected.IsInSameTransaction(ProducerDescription.Of(state, _logStartOffset)))
            {
                return false;
            }

            state.IsHeld = true;
            return true;
        }
    }

    /// <summary>Refuses <c>read_committed</c> reads of a transaction whose marker may be lost. False if the device fails.</summary>
    internal bool TryAddUnknownResult(long from, long to)
    {
        try
        {
            lock (_lock)
            {
                if (IsClosed)
                {
                    return false;
                }

                Damage.UnknownResults.Add(from, to);
                return true;
            }
        }
        catch (IOException exception)
        {
            Fail(exception);
            return false;
        }
    }

    /// <summary>Accepts a held producer's records again.</summary>
    public void ReleaseProducer(long producerId)
    {
        lock (_lock)
        {
            _producers.Find(producerId)?.IsHeld = false;
        }
    }

    /// <summary>Removes producers that have appended nothing for <c>producer.id.expiration.ms</c>.</summary>
    public void RemoveExpiredProducers()
    {
        lock (_lock)
        {
            _producers.RemoveExpired(_context.RetentionClock.Read(), _context.ProducerIdExpirationMs);
        }
    }

    /// <summary>Expires all producers without an open transaction now, so that their next batches may have any sequence number.</summary>
    public void RemoveIdleProducers()
    {
        lock (_lock)
        {
            _producers.RemoveIdle();
        }
    }

    /// <summary>
    /// Checks whether a producer may append to its transaction; INVALID_PRODUCER_EPOCH if it is fenced. If it has no open transaction here,
    /// the caller must ask the coordinator and pass the result to <see cref="EndVerification"/>.
    /// </summary>
    /// <param name="producerId">The producer.</param>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="bumpsEpoch">Whether the producer's epoch is bumped with every transaction.</param>
    /// <param name="verification">The verification to request from the coordinator; null if none is needed.</param>
    public ErrorCode BeginVerification(long producerId, short epoch, bool bumpsEpoch, out TransactionVerification? verification)
    {
        verification = null;
        lock (_lock)
        {
            if (_producers.Find(producerId) is { } state && epoch < state.Epoch)
            {
                return ErrorCode.InvalidProducerEpoch;
            }

            if (!_producers.HasOpenTransaction(producerId, epoch))
            {
                verification = _producers.Verifications.Begin(producerId, epoch, bumpsEpoch);
            }

            return ErrorCode.None;
        }
    }

    /// <summary>Applies the coordinator's response. It is valid for the next batch, unless the transaction ended here after the request.</summary>
    public void EndVerification(TransactionVerification verification, bool isVerified)
    {
        lock (_lock)
        {
            _producers.Verifications.End(verification, isVerified);
        }
    }

    /// <summary>Whether a coordinator may append records of a producer's transaction now; nothing is appended.</summary>
    public ErrorCode CheckTransaction(long producerId, short epoch)
    {
        lock (_lock)
        {
            return _producers.Find(producerId) is { } state && epoch < state.Epoch ? ErrorCode.InvalidProducerEpoch
                : IsPartOfTransaction(producerId, epoch) ? ErrorCode.None
                : ErrorCode.InvalidTxnState;
        }
    }

    private bool IsPartOfTransaction(long producerId, short epoch) =>
        !_context.VerifiesTransactions || _producers.HasOpenTransaction(producerId, epoch) || _producers.Verifications.IsVerified(producerId, epoch);
}
