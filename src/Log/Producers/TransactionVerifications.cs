using Compat.Wire.Records;

namespace Compat.Log.Producers;

/// <summary>
/// Tracks producers whose first batch of a transaction waits for the coordinator to confirm the partition. Without this, a late batch of a
/// completed transaction would open a hanging transaction (KIP-890).
/// </summary>
/// <remarks>
/// Not thread-safe; the log's lock guards it. The requests in flight bound the number of entries. Each producer epoch has its own entry, so
/// that a fenced process that is still running cannot block its successor.
/// </remarks>
internal sealed class TransactionVerifications
{
    private readonly Dictionary<long, TransactionVerification> _producers = [];

    /// <summary>The pending verification of a producer's epoch, or a new one.</summary>
    public TransactionVerification Begin(long producerId, short epoch, bool bumpsEpoch)
    {
        TransactionVerification verification = Find(producerId, epoch)
            ?? (_producers[producerId] = new TransactionVerification(producerId, epoch, bumpsEpoch) { Next = _producers.GetValueOrDefault(producerId) });
        verification.Questions++;
        return verification;
    }

    /// <summary>Ends a verification. A verified producer may append, unless its transaction ended after the verification began.</summary>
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

    /// <summary>Removes the verifications that an appended batch makes obsolete.</summary>
    public void OnAppended(in RecordBatch batch)
    {
        if (_producers.ContainsKey(batch.ProducerId))
        {
            (short epoch, bool isMarker) = (batch.ProducerEpoch, batch.IsControl);

            // If each transaction bumps the epoch, the previous transaction's marker has the new epoch and may arrive after the verification began.
            Remove(batch.ProducerId, each => each.ProducerEpoch < epoch || (each.ProducerEpoch == epoch && !(each.BumpsEpoch && isMarker)));
        }
    }

    /// <summary>Removes all verifications.</summary>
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
