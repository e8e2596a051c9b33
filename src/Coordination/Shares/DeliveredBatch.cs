namespace Compat.Coordination.Shares;

/// <summary>Records one after another that have the same state in a share group.</summary>
/// <param name="FirstOffset">The first of them.</param>
/// <param name="LastOffset">The last of them.</param>
/// <param name="State">What has become of them.</param>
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
    /// Whether it is newer than another batch of the same records. Writes may overtake each other, but a record's count only grows, and within
    /// a delivery its state does.
    /// </summary>
    public bool Supersedes(in DeliveredBatch other) =>
        DeliveryCount != other.DeliveryCount ? DeliveryCount > other.DeliveryCount : State > other.State;
}
