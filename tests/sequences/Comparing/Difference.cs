namespace Compat.Sequences.Tests;

/// <summary>An answer that is not the recorded one.</summary>
internal sealed class Difference(Sequence sequence, int index, Json ours)
{
    public int Index => index;

    public string FamilyName => sequence.Family;

    public Step Step => sequence.Steps[index];

    public Json Arguments => Step.Arguments;

    public Json Kafka => sequence.Answers[index];

    public Json Ours => ours;

    /// <summary>The sorted names of the members that differ.</summary>
    public string[] Fields => Kafka.Keys.Union(ours.Keys).Where(key => Kafka[key] != ours[key]).Sorted();

    public (string? Kafka, string? Ours) Errors => (Kafka.Text ?? Kafka["error"].Text, ours.Text ?? ours["error"].Text);

    public Tolerance? Tolerance => Tolerances.All.FirstOrDefault(tolerance => tolerance.Covers(this));

    /// <summary>Whether the brokers' states may differ from here on.</summary>
    public bool Ends => Tolerance?.Ends ?? !Family.Named(FamilyName).IsQuery(Step);

    /// <summary>Whether it is tolerated, and leaves no recorded step uncompared.</summary>
    public bool Passes => Tolerance is { } tolerance && (!tolerance.Ends || index == sequence.Steps.Length - 1);

    /// <summary>The earlier steps with these names, and Kafka's answers.</summary>
    public List<(string Name, Json Arguments, Json Answer)> Earlier(params string[] names) =>
        [.. sequence.Steps[..index].Zip(sequence.Answers, (step, answer) => (step.Name, step.Arguments, answer)).Where(step => names.Contains(step.Name))];

    public bool Follows(params string[] names) => Earlier(names).Count > 0;
}
