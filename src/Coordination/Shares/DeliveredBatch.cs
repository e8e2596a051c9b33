namespace Compat.Coordination.Shares;

/// <summary>Consecutive records with the same state in a share group.</summary>
/// <param name="FirstOffset">The first offset.</param>
/// <param name="LastOffset">The last offset.</param>
/// <param name="State">Their delivery state.</param>
/// <param name="DeliveryCount">How often they were delivered.</param>
public readonly record struct DeliveredBatch(long FirstOffset, long LastOffset, DeliveryState State, short DeliveryCount)
{
    /// <summary>Appends it to a list, where it extends the last batch if that is adjacent and has the same state.</summary>
    internal void AppendTo(List<DeliveredBatch> batches)
    {
        if (FirstOffset <= LastOffset && batches is [.., var last] && last.LastOffset + 1 == FirstOffset && last.State == State && last.DeliveryCount == DeliveryCount)
        {
            batches[^1] = last with { LastOffset = LastOffset };
        }
        else if (FirstOffset <= LastOffset)
        {
            batches.Add(this);
        }
    }

    /// <summary>
    /// Whether it is newer than another batch of the same records. Writes may be reordered, but a record's delivery count only grows, and so does its state within one
    /// delivery.
    /// </summary>
    public bool Supersedes(in DeliveredBatch other) =>
        DeliveryCount != other.DeliveryCount ? DeliveryCount > other.DeliveryCount : State > other.State;
}
