using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>
/// The producers whose first batch of a transaction waits for the coordinator to say that the partition is part of it. Without this a batch that
/// comes late, after the transaction has ended everywhere, would open one here that never ends (KIP-890).
/// </summary>
/// <remarks>
/// Not safe for several threads; the log's lock covers it. As many as there are requests under way. A producer has one for each of its epochs: a process
/// that was fenced, and does not know it, must not stand in the way of the one that has taken its place.
/// </remarks>
internal sealed class TransactionVerifications
{
    private readonly Dictionary<long, TransactionVerification> _producers = [];

    /// <summary>The verification that is under way for a producer's epoch, or a new one.</summary>
    public TransactionVerification Begin(long producerId, short epoch, bool raisesEpoch)
    {
        TransactionVerification verification = Find(producerId, epoch)
            ?? (_producers[producerId] = new TransactionVerification(producerId, epoch, raisesEpoch) { Next = _producers.GetValueOrDefault(producerId) });
        verification.Questions++;
        return verification;
    }

    /// <summary>Ends a verification. The producer may append if nothing has ended its transaction since the beginning.</summary>
    public void End(TransactionVerification verification, bool isVerified)
    {
        if (Find(verification.ProducerId, verification.ProducerEpoch) != verification)
        {
            return;
        }

        verification.Questions--;
        if (isVerified)
        {
            verification.IsVerified = true;
        }
        else if (!verification.IsVerified && verification.Questions == 0)
        {
            Remove(verification.ProducerId, each => each == verification);
        }
    }

    /// <summary>Whether a producer's epoch may append the first batch of its transaction.</summary>
    public bool IsVerified(long producerId, short epoch) => Find(producerId, epoch) is { IsVerified: true };

    /// <summary>Takes note of a transactional batch that was appended.</summary>
    public void OnAppended(in RecordBatch batch)
    {
        if (_producers.ContainsKey(batch.ProducerId))
        {
            (short epoch, bool isMarker) = (batch.ProducerEpoch, batch.IsControl);

            // A marker of the last transaction has the epoch of the next one, if every transaction has its own, and may come after its beginning.
            Remove(batch.ProducerId, each => each.ProducerEpoch < epoch || (each.ProducerEpoch == epoch && !(each.RaisesEpoch && isMarker)));
        }
    }

    /// <summary>Forgets all.</summary>
    public void Clear() => _producers.Clear();

    private TransactionVerification? Find(long producerId, short epoch)
    {
        TransactionVerification? found = _producers.GetValueOrDefault(producerId);
        while (found is not null && found.ProducerEpoch != epoch)
        {
            found = found.Next;
        }

        return found;
    }

    private void Remove(long producerId, Predicate<TransactionVerification> isRemoved)
    {
        TransactionVerification? left = null;
        for (TransactionVerification? each = _producers.GetValueOrDefault(producerId); each is not null;)
        {
            TransactionVerification? next = each.Next;
            if (!isRemoved(each))
            {
                (each.Next, left) = (left, each);
            }

            each = next;
        }

        if (left is null)
        {
            _producers.Remove(producerId);
        }
        else
        {
            _producers[producerId] = left;
        }
    }
}
