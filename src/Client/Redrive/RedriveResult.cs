namespace Compat.Client.Redrive;

/// <summary>What a run has done, or what a dry run would do.</summary>
/// <param name="Count">The records that were sent back.</param>
/// <param name="Left">How many of the chosen dead letters stay, by reason.</param>
public sealed record RedriveResult(long Count, IReadOnlyDictionary<string, int> Left);
