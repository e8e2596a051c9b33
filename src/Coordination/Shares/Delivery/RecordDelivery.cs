using Compat.Wire;

namespace Compat.Coordination.Shares.Delivery;

/// <summary>The outcome of a record in a share group, in more detail than the stored <see cref="DeliveryState"/>.</summary>
public enum DeliveryOutcome
{
    /// <summary>The group has no start offset in the partition yet.</summary>
    NotStarted,

    /// <summary>The group started after the record.</summary>
    Skipped,

    /// <summary>No member has had it.</summary>
    Undelivered,

    /// <summary>No member can get it, because the group has as many records in flight as it may.</summary>
    Blocked,

    /// <summary>A member has its lock.</summary>
    Locked,

    /// <summary>It was released, or its lock expired.</summary>
    Released,

    /// <summary>A member accepted it.</summary>
    Accepted,

    /// <summary>A member rejected it.</summary>
    Rejected,

    /// <summary>It reached the limit of deliveries.</summary>
    GivenUp,

    /// <summary>It will not be delivered again, and this leader does not know why.</summary>
    Finished,
}

/// <summary>One record in one share group.</summary>
/// <param name="Outcome">Its outcome.</param>
/// <param name="StartOffset">The group's first unfinished offset. For a skipped record, the offset at which the group started.</param>
public sealed record RecordDelivery(DeliveryOutcome Outcome, long StartOffset)
{
    /// <summary>How often it was delivered; 0 if that is unknown.</summary>
    public int Count { get; init; }

    /// <summary>The member that has its lock.</summary>
    public string? MemberId { get; init; }

    /// <summary>The milliseconds until its lock or its backoff ends.</summary>
    public long LeftMs { get; init; }

    /// <summary>Whether its dead letter has yet to be written.</summary>
    public bool AwaitsDeadLetter { get; init; }

    /// <summary>Reads the stored state of a partition that no member reads now; null if the share coordinator returns an error.</summary>
    public static async Task<RecordDelivery?> ReadStoredAsync(SharePartitionEnvironment environment, SharePartitionId id, int leaderEpoch, long offset)
    {
        ShareStateResult state = await environment.States.SummarizeAsync(id).ConfigureAwait(false);
        if (state is { ErrorCode: ErrorCode.None, StartOffset: >= 0 } && offset >= state.StartOffset)
        {
            // With the stored leader epoch, the read fences no leader and writes nothing.
            state = await environment.States.ReadAsync(new ShareStateRead(id, state.LeaderEpoch)).ConfigureAwait(false);
        }

        DeliveryLimits limits = environment.LimitsOf(id.GroupId) with { PauseMs = 0 };
        return state.ErrorCode != ErrorCode.None ? null
            : state.StartOffset < 0 ? new RecordDelivery(DeliveryOutcome.NotStarted, -1)
            : new InFlightRecords(state.StartOffset, state.Batches, limits, 0).Find(offset, limits, 0, environment.Journals.Find(id, leaderEpoch, state.StateEpoch));
    }
}
