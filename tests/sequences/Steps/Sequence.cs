namespace Compat.Sequences.Tests;

/// <summary>Steps with their recorded answers. A sequence that is only planned has no answers.</summary>
internal sealed record Sequence(string Family, int Seed, Step[] Steps, Json[] Answers)
{
    public Sequence Take(int count) => this with { Steps = Steps[..count], Answers = Answers[..count] };

    public override string ToString() => $"{Family} seed {Seed}";
}
