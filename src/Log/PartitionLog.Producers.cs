using Compat.Wire;

namespace Compat.Log;

/// <summary>Producers that append with an id, and the verification of their transactions.</summary>
public sealed partial class PartitionLog
{
    /// <summary>The producers that are remembered.</summary>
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

    /// <summary>When the producer last appended whose transaction has been open since the least offset, ms since 1970; null if none is open.</summary>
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

    /// <summary>What is known of each producer that has appended with an id and has not expired.</summary>
    public List<ProducerDescription> ActiveProducers()
    {
        lock (_lock)
        {
            return [.. _producers.Producers.Select(state => ProducerDescription.Of(state, _logStartOffset))];
        }
    }

    /// <summary>Forgets producers that have appended nothing for <c>producer.id.expiration.ms</c>.</summary>
    public void RemoveExpiredProducers()
    {
        lock (_lock)
        {
            _producers.RemoveExpired(_context.RetentionClock.NowMs, _context.ProducerIdExpirationMs);
        }
    }

    /// <summary>
    /// Looks whether a producer may append to its transaction: INVALID_PRODUCER_EPOCH if it is fenced. If none is open here, the coordinator has to
    /// be asked first, and <see cref="EndVerification"/> told the answer.
    /// </summary>
    /// <param name="producerId">The producer.</param>
    /// <param name="epoch">Its epoch.</param>
    /// <param name="raisesEpoch">Whether every transaction of the producer has an epoch of its own.</param>
    /// <param name="verification">What the coordinator is to be asked; null if nothing.</param>
    public ErrorCode BeginVerification(long producerId, short epoch, bool raisesEpoch, out TransactionVerification? verification)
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
                verification = _producers.Verifications.Begin(producerId, epoch, raisesEpoch);
            }

            return ErrorCode.None;
        }
    }

    /// <summary>Takes over the coordinator's answer. It counts for the next batch unless the transaction has ended here since the question.</summary>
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
