using Compat.Coordination.Logs;
using Compat.Wire;

namespace Compat.Coordination.Shares;

/// <summary>A share coordinator's response for one share partition.</summary>
public sealed record ShareStateResult
{
    /// <summary>Success without further data.</summary>
    public static readonly ShareStateResult Done = new();

    /// <summary>The error, or None.</summary>
    public ErrorCode ErrorCode { get; init; }

    /// <summary>The error message; null without an error.</summary>
    public string? ErrorMessage { get; init; }

    /// <summary>Increases each time the state is initialized.</summary>
    public int StateEpoch { get; init; }

    /// <summary>The highest leader epoch seen.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>The epoch of an earlier leader that logged the last progress; -1 if there is none or the coordinator does not say.</summary>
    public int ReachedEpoch { get; init; } = LogPosition.NoEpoch;

    /// <summary>All records before it are finished; -1 when the group has not read the partition yet.</summary>
    public long StartOffset { get; init; } = ShareState.NoStartOffset;

    /// <summary>How many records from there on are finished; -1 when that is not known.</summary>
    public int DeliveryCompleteCount { get; init; } = ShareState.NoCount;

    /// <summary>The records that were delivered.</summary>
    public IReadOnlyList<DeliveredBatch> Batches { get; init; } = [];

    /// <summary>An error with its default message or a given one.</summary>
    public static ShareStateResult Refused(ErrorCode error, string? message = null) => new() { ErrorCode = error, ErrorMessage = message ?? error.Message() };
}
