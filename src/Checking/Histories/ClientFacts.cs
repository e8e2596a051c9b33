namespace Compat.Checking.Histories;

/// <summary>What the requests reveal about the application.</summary>
internal sealed record ClientFacts
{
    public ClientLibrary? Library { get; init; }

    /// <summary>The group that commits the input; null if none does.</summary>
    public string? Group { get; init; }

    /// <summary>The type of the group that it joins, as ListGroups names it; null with manual assignment.</summary>
    public string? GroupType { get; init; }

    /// <summary>The acks of its outputs; null if it produces none.</summary>
    public short? Acks { get; init; }

    public bool IsIdempotent { get; init; }

    public bool UsesTransactions { get; init; }

    public bool CommitsInTransactions { get; init; }

    /// <summary>Whether a librdkafka producer has added a group to its transaction, but has not sent the offsets.</summary>
    public bool HasUnsentOffsets { get; init; }

    /// <summary>The topics that it has asked for in vain, without allowing their creation.</summary>
    public IReadOnlyList<string> MissingTopics { get; init; } = [];

    /// <summary>A sentence for each API whose last response had an error that no retry cures.</summary>
    public IReadOnlyList<string> Refusals { get; init; } = [];

    public IReadOnlyList<string> Reads { get; init; } = [];

    public IReadOnlyList<string> Writes { get; init; } = [];

    /// <summary>The topics in any of its requests.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];
}
