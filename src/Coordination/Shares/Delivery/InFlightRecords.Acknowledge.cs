using Compat.Wire;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>Acknowledgements, releases and lock expiry.</summary>
public sealed partial class InFlightRecords
{
    /// <summary>Applies a member's acknowledgements, all or none. They take effect when <see cref="Complete"/> confirms that they are logged.</summary>
    public ErrorCode Acknowledge(
        string memberId, IReadOnlyList<Acknowledgement> acknowledgements, DeliveryLimits limits, long nowMs, out StateChange change)
    {
        change = new StateChange();
        long next = -1;
        foreach (Acknowledgement acknowledgement in acknowledgements)
        {
            if (!acknowledgement.IsValid || acknowledgement.FirstOffset < next)
            {
                return ErrorCode.InvalidRequest;
            }

            next = acknowledgement.LastOffset + 1;
            if (Check(memberId, acknowledgement, limits) is not ErrorCode.None and var error)
            {
                return error;
            }
        }

        foreach (Acknowledgement acknowledgement in acknowledgements)
        {
            Begin(acknowledgement, limits, nowMs, change);
        }

        return ErrorCode.None;
    }

    /// <summary>Completes a change after its write. If the write failed, the member keeps the records until its lock expires.</summary>
    public void Complete(StateChange change, bool isLogged, DeliveryLimits limits, long nowMs)
    {
        foreach (RecordSpan span in change.Spans)
        {
            DeliveryState state = span.NextState!.Value;
            span.NextState = null;
            if (isLogged)
            {
                Settle(span, state);
                span.DueAtMs = state == DeliveryState.Available && limits.PauseMs > 0 ? nowMs + limits.PauseAfter(span.DeliveryCount) : 0;
            }
        }

        Finish(change);
    }

    /// <summary>Releases all records of a member, or those in an offset range.</summary>
    public StateChange Release(string memberId, DeliveryLimits limits, long firstOffset = 0, long lastOffset = long.MaxValue) =>
        Release(span => span.MemberId == memberId && firstOffset <= span.FirstOffset && span.LastOffset <= lastOffset, limits);

    /// <summary>Releases the records whose locks have expired.</summary>
    public StateChange ReleaseExpired(DeliveryLimits limits, long nowMs) => Release(span => span.LockedUntilMs <= nowMs, limits);

    /// <summary>Archives records whose dead letters are written.</summary>
    public StateChange Archive(in DeliveredBatch deadLetters)
    {
        var change = new StateChange();
        for (int index = IndexOf(deadLetters.FirstOffset); index < _spans.Count && _spans[index].FirstOffset <= deadLetters.LastOffset; index++)
        {
            if (_spans[index] is { State: DeliveryState.Archiving, NextState: null })
            {
                RecordSpan span = Cut(ref index, deadLetters.FirstOffset, deadLetters.LastOffset);
                span.State = DeliveryState.Archived;
                change.Add(span, span.State);
            }
        }

        Finish(change);
        return change;
    }

    private ErrorCode Check(string memberId, in Acknowledgement acknowledgement, DeliveryLimits limits)
    {
        if (acknowledgement.LastOffset < StartOffset)
        {
            // Finished already: usually a late acknowledgement from a slow consumer.
            return ErrorCode.None;
        }

        if (_spans.Count == 0 || acknowledgement.LastOffset >= EndOffset)
        {
            // The previous leader may have delivered them to the member. They will be redelivered.
            return ErrorCode.InvalidRecordState;
        }

        if (!limits.CanRenew && acknowledgement.Types.Contains((sbyte)AcknowledgeType.Renew))
        {
            return ErrorCode.InvalidRecordState;
        }

        for (int index = IndexOf(acknowledgement.FirstOffset); index < _spans.Count && _spans[index].FirstOffset <= acknowledgement.LastOffset; index++)
        {
            if (_spans[index] is not { State: DeliveryState.Acquired, NextState: null } span || span.MemberId != memberId)
            {
                return ErrorCode.InvalidRecordState;
            }
        }

        return ErrorCode.None;
    }

    private void Begin(in Acknowledgement acknowledgement, DeliveryLimits limits, long nowMs, StateChange change)
    {
        for (long offset = Math.Max(acknowledgement.FirstOffset, StartOffset); offset <= acknowledgement.LastOffset;)
        {
            int index = IndexOf(offset);
            AcknowledgeType type = acknowledgement.TypeOf(offset);
            RecordSpan span = Cut(ref index, offset, acknowledgement.EndOfType(offset));
            if (type == AcknowledgeType.Renew)
            {
                span.LockedUntilMs = nowMs + limits.LockMs;
            }
            else
            {
                span.NextState = StateAfter(type, span, limits);
                change.Add(span, span.NextState.Value);
            }

            offset = span.LastOffset + 1;
        }
    }

    private StateChange Release(Func<RecordSpan, bool> isReleased, DeliveryLimits limits)
    {
        var change = new StateChange();
        foreach (RecordSpan span in _spans)
        {
            // A span with a pending write already has its next state.
            if (span is { State: DeliveryState.Acquired, NextState: null } && isReleased(span))
            {
                Settle(span, StateAfter(AcknowledgeType.Release, span, limits));
                change.Add(span, span.State);
            }
        }

        Finish(change);
        return change;
    }

    private static DeliveryState StateAfter(AcknowledgeType type, RecordSpan span, DeliveryLimits limits) => type switch
    {
        AcknowledgeType.Accept => DeliveryState.Acknowledged,
        AcknowledgeType.Gap => DeliveryState.Archived,
        AcknowledgeType.Release when span.DeliveryCount < limits.DeliveryCount => DeliveryState.Available,
        _ => limits.HasDeadLetters ? DeliveryState.Archiving : DeliveryState.Archived,
    };

    private static void Settle(RecordSpan span, DeliveryState state)
    {
        span.State = state;
        span.MemberId = "";
        span.DueAtMs = 0;
    }

    private void Finish(StateChange change)
    {
        foreach (RecordSpan span in change.Spans)
        {
            Join(span);
        }

        Advance();
    }
}
