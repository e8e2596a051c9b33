namespace Compat.Operations.Redrive;

/// <summary>The result of a run, or the predicted result of a dry run.</summary>
/// <param name="Count">The records that were sent back.</param>
/// <param name="Left">The number of selected dead letters that were not sent, by reason.</param>
public sealed record RedriveResult(long Count, IReadOnlyDictionary<string, int> Left)
{
    /// <summary>How many of the records got the current time, because retention would soon have deleted them.</summary>
    public long Restamped { get; init; }
}
