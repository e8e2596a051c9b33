namespace Compat.Sequences.Tests;

/// <summary>Adds a broker's answers to planned sequences.</summary>
internal static class SequenceRecorder
{
    /// <summary>Runs each plan twice on <paramref name="recorded"/>. Compat decides only how long a step waits, and where a sequence ends.</summary>
    public static async Task<(Sequence[] Sequences, string[] Failures)> RecordAsync(BrokerProgram recorded, BrokerProgram compat, IEnumerable<Sequence> plans)
    {
        // No response shows that Kafka is still loading a share partition. So it gets more time where Compat has delivered records.
        var isShared = plans.ToLookup(plan => plan.Family == "shares");
        SequenceRun[] rehearsals = await SequenceRun.AllAsync(compat, isShared[true], Pace.Quick);
        Sequence[] prepared = [.. isShared[false], .. rehearsals.Select(run => run.Sequence with { Answers = [.. run.Answers] })];

        SequenceRun[] runs = await SequenceRun.AllAsync(recorded, prepared.SelectMany(plan => Enumerable.Repeat(plan, 2)), Pace.Recording);
        var agreed = runs.Chunk(2).Select(pair => Agreed(pair[0].Sequence, pair[0].Answers, pair[1].Answers));
        var failures = runs.Where(run => run.Failure is not null).Select(run => $"{run.Sequence}, step {run.Answers.Count}: {run.Failure!.Message}");

        SequenceRun[] comparisons = await SequenceRun.AllAsync(compat, agreed, Pace.Quick);
        return ([.. comparisons.Select(UntilStatesDiffer)], [.. failures.Distinct()]);
    }

    /// <summary>Where two runs disagree, a query is left out, and any other step ends the sequence.</summary>
    public static Sequence Agreed(Sequence plan, IEnumerable<Json> first, IEnumerable<Json> second)
    {
        Family family = Family.Named(plan.Family);
        IEnumerable<(Step Step, Json One, Json Other)> steps = plan.Steps.Zip(first, second);
        var kept = steps.TakeWhile(each => each.One == each.Other || family.IsQuery(each.Step)).Where(each => each.One == each.Other).ToList();
        return plan with { Steps = [.. kept.Select(each => each.Step)], Answers = [.. kept.Select(each => each.One)] };
    }

    private static Sequence UntilStatesDiffer(SequenceRun run) =>
        run.Differences is [.., { Tolerance.Ends: true } last] ? run.Sequence.Take(last.Index + 1) : run.Sequence;
}
