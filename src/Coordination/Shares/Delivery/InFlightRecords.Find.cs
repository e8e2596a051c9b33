namespace Compat.Coordination.Shares.Delivery;

/// <summary>The state of a single record.</summary>
public sealed partial class InFlightRecords
{
    /// <summary>The delivery state of a record. The journal, if there is one, supplies the outcome of finished records.</summary>
    internal RecordDelivery Find(long offset, DeliveryLimits limits, long nowMs, DeliveryJournal? journal)
    {
        if (offset >= EndOffset)
        {
            return new(FindRoom(limits) > 0 ? DeliveryOutcome.Undelivered : DeliveryOutcome.Blocked, StartOffset);
        }

        RecordSpan? span = offset < StartOffset ? null : _spans[IndexOf(offset)];
        return span?.State switch
        {
            DeliveryState.Acquired => new(DeliveryOutcome.Locked, StartOffset) { Count = span.DeliveryCount, MemberId = span.MemberId, LeftMs = Math.Max(0, span.LockedUntilMs - nowMs) },
            DeliveryState.Available => new(span.DeliveryCount > 0 ? DeliveryOutcome.Released : DeliveryOutcome.Undelivered, StartOffset)
            {
                Count = span.DeliveryCount,
                LeftMs = Math.Max(0, span.DueAtMs - nowMs),
            },
            DeliveryState.Archiving => (journal?.FindArchived(offset, StartOffset) ?? InferArchived()) with { AwaitsDeadLetter = true },
            _ => journal?.FindFinished(offset, StartOffset) ?? new(DeliveryOutcome.Finished, StartOffset),
        };

        RecordDelivery InferArchived() =>
            new(span.DeliveryCount < limits.DeliveryCount ? DeliveryOutcome.Rejected : DeliveryOutcome.GivenUp, StartOffset) { Count = span.DeliveryCount };
    }
}
