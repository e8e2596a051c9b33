using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Reports;
using Compat.Checking.Running;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking;

/// <summary>The runs without faults. They show what the application needs, what it does, and whether a loss would be visible.</summary>
internal sealed class Calibration(CheckOptions given, Samples samples, LiveReport live, CancellationToken cancellation)
{
    public const string Description = "none; the other runs are compared with this one";

    // An application may reveal its topics one at a time.
    private const int MaxAttempts = 5;
    private const int OmittedInputs = 2 * InputPlan.Wave;

    /// <summary>The given options, with the topics that the application turned out to need.</summary>
    public CheckOptions Options { get; private set; } = given;

    /// <summary>Returns null if the run allows no verdict.</summary>
    public async Task<Baseline?> RunBaselineAsync()
    {
        for (int attempt = 1; ; attempt++)
        {
            await using Stage stage = await Stage.StartAsync(Options, samples, brokers: 1, cancellation);

            // These come first, because they may be why the baseline fails.
            live.Observe(stage.Kafka.LeftOut);
            stage.Hint = live.Print;
            History history = await RecordAsync(stage, Report.BaselineName);
            var baseline = new Baseline(history, Options);
            string? problem = history.Problem ?? baseline.FindProblem();
            List<string> missing = [.. history.Client.MissingTopics.Except(Options.OtherTopics)];
            bool isHindered = missing.Count > 0 && (problem is not null || history.HasExited);
            if (!isHindered || stage.HasSurvivor || attempt == MaxAttempts)
            {
                await ReportAsync(stage, baseline, problem);
                return problem is null ? baseline : null;
            }

            Options = Options with { OtherTopics = [.. Options.OtherTopics, .. missing] };
            live.Observe($"The application failed after it had asked for {Wording.List(missing)}. The check creates what was missing, "
                + $"and starts again. --create-topic {missing[0]} saves that attempt.");
        }
    }

    public async Task<bool> IsStateRepeatableAsync(Baseline baseline)
    {
        if (Options.State is null)
        {
            return true;
        }

        await using Stage stage = await Stage.StartAsync(Options, samples, brokers: 1, cancellation);
        History history = await RecordAsync(stage, $"{Report.BaselineName}, again");
        if (history.Problem is null && history.StateChanges > 0 && new Comparison(history, baseline).HasSameState)
        {
            live.Observe($"Two runs ended with the same state of {Wording.Count(history.State!.Count, "line")}.");
            return true;
        }

        string difference = history.StateChanges == 0 ? "Its inputs changed nothing." : StateDifference.Of(history, baseline.History);
        string problem = history.Problem ?? $"A second run without faults was different. {difference} Clear the state with --reset, "
            + "or keep it in {dir}. Leave out timestamps, generated ids, and values that depend on the order between partitions.";
        List<string> lines = history.Problem is null ? StateDifference.Lines(history, baseline.History) : [];
        Finding finding = Finding.NotJudged(problem) with { Differences = lines };
        live.Add(await RunReports.CreateAsync(Report.BaselineName, Description, stage, history, [finding]));
        return false;
    }

    /// <summary>Leaves out some inputs on purpose. Returns a finding if neither the state nor an output would show that loss.</summary>
    public async Task<Finding?> FindBlindSpotAsync(Baseline baseline)
    {
        if (Options.State is null)
        {
            return null;
        }

        await using Stage stage = await Stage.StartAsync(Options, samples, brokers: 1, cancellation);
        History history = await RecordAsync(stage, $"{Report.BaselineName}, with fewer inputs", OmittedInputs);
        if (history.Problem is { } problem)
        {
            live.Observe($"It is unknown whether --state can show a loss, because a run with fewer inputs failed. {problem}");
            return null;
        }

        if (!new Comparison(history, baseline).HasSameState)
        {
            return null;
        }

        string text = $"--state cannot show a loss. A run without {OmittedInputs} of the inputs ended with the same state. "
            + $"Let each input change its own row: use a placeholder with --prepare, or give {Options.Count} different samples.";
        live.Observe(text);
        return baseline.Places.Count == 0 ? Finding.Unjudged(text, Options) : null;
    }

    private Task<History> RecordAsync(Stage stage, string label, int omitted = 0) =>
        new BaselineRun(stage, text => live.ShowStatus($"{label}: {text}")).RecordAsync(omitted);

    private async Task ReportAsync(Stage stage, Baseline baseline, string? problem)
    {
        History history = baseline.History;
        List<Finding> findings = problem is null
            ? new Judge(history, baseline, new Reading(), Options).DecideWithoutFaults()
            : [Finding.NotJudged(RunDiagnosis.Explain(problem, history, stage.Application.Log.ToString(), Options, stage.HasLoggedId))];
        live.Add(await RunReports.CreateAsync(Report.BaselineName, Description, stage, history, findings));
        if (problem is null)
        {
            Describe(stage, baseline);
        }
    }

    private void Describe(Stage stage, Baseline baseline)
    {
        History history = baseline.History;
        live.Observe(TextReport.Describe(baseline));
        int used = history.Inputs.DistinctBy(input => input.Sample).Count();
        if (samples.HasUnused || used < samples.Count)
        {
            live.Observe($"Only {used} of the sample records are used.");
        }

        int partitions = stage.Kafka.PartitionsOf(stage.Topic);
        int reached = history.Inputs.DistinctBy(input => input.Partition).Count();
        if (reached < partitions)
        {
            string advice = reached < InputPlan.Partitions ? " Add samples with other keys or partitions." : "";
            live.Observe($"The inputs reach only {reached} of the {partitions} partitions.{advice}");
        }

        IEnumerable<string> passedThrough = history.Client.Reads.Except([history.InputTopic]);
        if (baseline.Targets.Except(baseline.Places).Except(passedThrough).ToList() is [_, ..] uncounted)
        {
            live.Observe($"Ids also appeared in {Wording.List(uncounted)}. Losses there count only with --output.");
        }

        if (Options.HasRequests && history.Client.Reads.Count > 0)
        {
            live.Observe($"The service also reads {Wording.List(history.Client.Reads)}. Check that consumer without --post or --send too.");
        }
    }
}
