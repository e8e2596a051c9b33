namespace Compat.Checking.Histories;

internal enum StepKind
{
    Process,
    Input,
    Fetch,
    Output,
    Commit,

    /// <summary>A consumer has jumped to the end of a partition.</summary>
    Reset,

    /// <summary>The broker has acknowledged an output without appending it, because it had the sequence number of another.</summary>
    Dropped,
    Fault,
}

/// <summary>The offsets of an input partition from <paramref name="From"/> to before <paramref name="To"/>.</summary>
internal sealed record OffsetRange(int Partition, long From, long To)
{
    public bool Contains(Input input) => input.Partition == Partition && input.Offset >= From && input.Offset < To;

    public override string ToString() => To == From + 1 ? $"offset {From}" : $"offsets {From} to {To - 1}";
}

/// <summary>One event of a run. Without a range and inputs, it concerns all records.</summary>
internal sealed record Step(TimeSpan At, StepKind Kind, string Text, OffsetRange? Range = null, IReadOnlyList<int>? Inputs = null)
{
    /// <summary>Whether the application has received the records in the range. Other fetch steps only pass them.</summary>
    public bool IsDelivery { get; init; }

    public bool Concerns(Input input) => Range?.Contains(input) ?? Inputs?.Contains(input.Number) ?? true;
}
