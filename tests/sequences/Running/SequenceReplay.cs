using System.Text;

namespace Compat.Sequences.Tests;

/// <summary>The comparison of a broker with recordings.</summary>
internal sealed class SequenceReplay(SequenceRun[] runs, SequenceRun[] failedOnce)
{
    private const int MostShownFailures = 20;

    public int ComparedSteps => runs.Sum(run => run.Answers.Count);

    public bool HasPassed => ComparedSteps > 0 && runs.All(run => run.HasPassed);

    /// <summary>A stalled machine can reorder requests or expire a lock. So a sequence fails only if it differs again, with longer pauses.</summary>
    public static async Task<SequenceReplay> RunAsync(BrokerProgram program, IEnumerable<Sequence> sequences, Pace firstPace = Pace.Quick)
    {
        SequenceRun[] first = await SequenceRun.AllAsync(program, sequences, firstPace);
        SequenceRun[] suspects = [.. first.Where(run => !run.HasPassed)];
        SequenceRun[] second = await SequenceRun.AllAsync(program, suspects.Select(run => run.Sequence), Pace.Patient);
        return new([.. first.Except(suspects), .. second], [.. suspects.Where((_, index) => second[index].HasPassed)]);
    }

    /// <summary>With <paramref name="showsSteps"/>, the steps that led to a failure precede it.</summary>
    public string Report(bool showsSteps = false)
    {
        StringBuilder report = new();
        foreach ((Tolerance tolerance, int count) in runs.SelectMany(run => run.Differences).Select(each => each.Tolerance).OfType<Tolerance>().CountBy(each => each))
        {
            report.AppendLine($"tolerated {count} x {tolerance.Name}");
        }

        foreach (SequenceRun run in failedOnce.Take(MostShownFailures))
        {
            report.AppendLine($"differed only once: {Describe(run, showsSteps: false)}");
        }

        SequenceRun[] failed = [.. runs.Where(run => !run.HasPassed)];
        foreach (SequenceRun run in failed.Take(MostShownFailures))
        {
            report.AppendLine($"FAILED: {Describe(run, showsSteps)}");
        }

        int steps = runs.Sum(run => run.Sequence.Steps.Length);
        return report.Append($"{ComparedSteps} of {steps} steps compared. {failed.Length} of {runs.Length} sequences failed, and {failedOnce.Length} differed only once.").ToString();
    }

    private static string Describe(SequenceRun run, bool showsSteps)
    {
        Sequence sequence = run.Sequence;
        Difference? difference = run.Differences.Find(each => !each.Passes);
        int failedStep = difference?.Index ?? run.Answers.Count;
        List<string> lines = [$"{sequence}"];
        for (int index = showsSteps ? 0 : failedStep; index <= failedStep; index++)
        {
            lines.Add($"{index,4} {sequence.Steps[index]}\n       recorded: {sequence.Answers[index]}");
        }

        lines.Add($"       replayed: {difference?.Ours.ToString() ?? run.Failure?.ToString()}");
        if (difference?.Tolerance is { } tolerance)
        {
            lines.Add($"       This is {tolerance.Name}, which would leave the rest of the recording uncompared. {tolerance.Reason}");
        }

        return string.Join('\n', lines);
    }
}
