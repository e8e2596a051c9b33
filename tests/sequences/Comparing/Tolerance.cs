namespace Compat.Sequences.Tests;

/// <summary>A known difference from Kafka. If it <paramref name="Ends"/>, the brokers' states differ afterwards, so a recording stops there.</summary>
internal sealed record Tolerance(Func<Difference, bool> Matches, string[] Steps, bool Ends, string Reason)
{
    public string Name => Matches.Method.Name;

    public bool Covers(Difference difference) =>
        Steps.Contains(difference.Step.Name) && difference.Kafka.Element.ValueKind == difference.Ours.Element.ValueKind && Matches(difference);
}
