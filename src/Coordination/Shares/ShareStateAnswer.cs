using Compat.Wire;

namespace Compat.Coordination.Shares;

/// <summary>What a share coordinator says of a share partition.</summary>
public sealed record ShareStateAnswer
{
    /// <summary>Done, and there is nothing more to say.</summary>
    public static readonly ShareStateAnswer Done = new();

    /// <summary>Why not, or None.</summary>
    public ErrorCode ErrorCode { get; init; }

    /// <summary>What is wrong, for people; null without an error.</summary>
    public string? ErrorMessage { get; init; }

    /// <summary>Goes up each time the state is initialized.</summary>
    public int StateEpoch { get; init; }

    /// <summary>The newest leader of the partition that has asked.</summary>
    public int LeaderEpoch { get; init; }

    /// <summary>All records before it are finished; -1 when the group has not read the partition yet.</summary>
    public long StartOffset { get; init; } = ShareState.NoStartOffset;

    /// <summary>How many records from there on are finished; -1 when that is not known.</summary>
    public int DeliveryCompleteCount { get; init; } = ShareState.NoCount;

    /// <summary>The records that were delivered.</summary>
    public IReadOnlyList<DeliveredBatch> Batches { get; init; } = [];

    /// <summary>An error with its usual text, or another.</summary>
    public static ShareStateAnswer Refused(ErrorCode error, string? message = null) => new() { ErrorCode = error, ErrorMessage = message ?? error.Message() };
}
