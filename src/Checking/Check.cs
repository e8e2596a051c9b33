using System.Text;
using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Reports;
using Compat.Checking.Running;
using Compat.Checking.Scenarios;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Checking;

/// <summary>
/// Runs an application without faults and then in each scenario. The scenarios take turns, because they share ports and
/// databases.
/// </summary>
/// <param name="options">What to check.</param>
/// <param name="print">Receives each line of the report, not yet escaped.</param>
/// <param name="status">Receives what the check is waiting for.</param>
/// <param name="cancellation">Ends the check and all its processes.</param>
public sealed class Check(CheckOptions options, Action<string> print, Action<string> status, CancellationToken cancellation)
{
    private const string BaselineDescription = "none; the other runs are compared with this one";
    private const int LogLines = 100;

    private readonly List<ScenarioReport> _scenarios = [];
    private readonly List<string> _observed = [];
    private readonly Confirmations _confirmations = new(isEnabled: options.Settle is null);
    private string? _reasonToSkipRest;
    private string? _failedTarget;
    private bool _swallowsErrors;

    /// <summary>Runs the check once.</summary>
    public async Task<CheckResult> RunAsync()
    {
        try
        {
            List<Scenario> scenarios = SelectScenarios();
            Samples samples = ReadSamples();
            if (await RunBaselineAsync(samples) is { } baseline && await IsStateRepeatableAsync(samples, baseline))
            {
                foreach (Scenario scenario in scenarios)
                {
                    string label = $"{scenario.Name} ({_scenarios.Count}/{scenarios.Count})";
                    Add(await RunAsync(scenario, samples, baseline, text => status($"{label}: {text}")));
                }
            }
        }
        catch (Exception e) when (Supervisor.IsExpected(e))
        {
            _scenarios.Add(NotStarted("setup", "the options, the samples and the broker", e));
        }

        cancellation.ThrowIfCancellationRequested();
        var report = new Report(string.Join(' ', options.Command), _observed, _scenarios);
        foreach (string line in TextReport.ProblemsOf(report, showsNotes: options.Scenarios.Count > 0))
        {
            print(line);
        }

        print("");
        print(report.Summary);
        return new CheckResult(report);
    }

    private static ScenarioReport NotStarted(string name, string description, Exception cause) => new(name, description, Outcome.NotJudged)
    {
        Findings = [FindingReport.Of(Finding.NotJudged(cause.Message), new History { InputTopic = "" }, library: null)],
    };

    private static ScenarioReport Skipped(Scenario scenario, string reason) =>
        new(scenario.Name, scenario.Description, Outcome.Skipped) { SkipReason = reason };

    private List<Scenario> SelectScenarios()
    {
        List<string> names = [Report.BaselineName, .. Scenario.All.Select(scenario => scenario.Name)];
        if (options.Scenarios.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new CheckException($"There is no scenario {unknown}. The scenarios are {string.Join(", ", names)}.");
        }

        return [.. Scenario.All.Where(scenario => options.Scenarios.Count == 0 || options.Scenarios.Contains(scenario.Name))];
    }

    private Samples ReadSamples()
    {
        var samples = Samples.Read(options.Input, needsIds: options.State is null || options.HasRequests);
        bool writesInput = !options.HasRequests && options.Outputs.Concat(options.DeadLetters).Contains(samples.Topic);
        if (writesInput || options.Outputs.Intersect(options.DeadLetters).Any())
        {
            throw new CheckException($"The input topic ({samples.Topic}), --output and --dead-letters must be different topics.");
        }

        if (options.IsOrdered && !samples.HasAnyFixedKey)
        {
            throw new CheckException("--ordered compares records with the same key. Give a sample record a key without a placeholder.");
        }

        return samples;
    }

    private async Task<Baseline?> RunBaselineAsync(Samples samples)
    {
        await using Stage stage = await Stage.StartAsync(options, samples, brokers: 1, cancellation);

        // These come first, because they may be why the baseline fails.
        Observe(stage.Kafka.LeftOut);
        stage.Hint = print;
        History history = await new BaselineRun(stage, text => status($"{Report.BaselineName}: {text}")).RecordAsync();
        var baseline = new Baseline(history, options);
        string? problem = history.Problem ?? baseline.FindProblem();
        Finding? finding = problem is null
            ? new Judge(history, baseline, new Reading(), options).JudgeOrder()
            : Finding.NotJudged(RunDiagnosis.Explain(problem, history, stage.Application.Log.ToString(), options));
        Add(await ReportAsync(Report.BaselineName, BaselineDescription, stage, history, finding is null ? [] : [finding]));
        if (problem is not null)
        {
            return null;
        }

        Observe(TextReport.Describe(baseline));
        int used = history.Inputs.DistinctBy(input => input.Sample).Count();
        if (samples.HasUnused || used < samples.Count)
        {
            Observe([$"Only {used} of the sample records are used."]);
        }

        int partitions = stage.Kafka.PartitionsOf(stage.Topic);
        int reached = history.Inputs.DistinctBy(input => input.Partition).Count();
        if (reached < partitions)
        {
            string advice = reached < InputPlan.Partitions ? " Add samples with other keys or partitions." : "";
            Observe([$"The inputs reach only {reached} of the {partitions} partitions.{advice}"]);
        }

        if (baseline.Targets.Except(baseline.Places).Except(history.Client.Reads).ToList() is [_, ..] uncounted)
        {
            Observe([$"Ids also appeared in {Wording.List(uncounted)}. Losses there count only with --output."]);
        }

        if (options.HasRequests && history.Client.Reads.Count > 0)
        {
            Observe([$"The service also reads {Wording.List(history.Client.Reads)}. Check that consumer without --post or --send too."]);
        }

        return baseline;
    }

    private async Task<bool> IsStateRepeatableAsync(Samples samples, Baseline baseline)
    {
        if (options.State is null)
        {
            return true;
        }

        await using Stage stage = await Stage.StartAsync(options, samples, brokers: 1, cancellation);
        History history = await new BaselineRun(stage, text => status($"{Report.BaselineName}, again: {text}")).RecordAsync();
        if (history.Problem is null && history.StateChanges > 0 && new Comparison(history, baseline).HasSameState)
        {
            Observe([$"Two runs ended with the same state of {Wording.Count(history.State!.Count, "line")}."]);
            return true;
        }

        string difference = history.StateChanges == 0 ? "Its inputs changed nothing." : StateDifference.Of(history, baseline.History);
        string problem = history.Problem ?? $"A second run without faults was different. {difference} Clear the state with --reset, "
            + "or keep it in {dir}. Leave out timestamps, generated ids, and values that depend on the order between partitions.";
        _scenarios.Clear();
        Add(await ReportAsync(Report.BaselineName, BaselineDescription, stage, history, [Finding.NotJudged(problem)]));
        return false;
    }

    private void Observe(IEnumerable<string> lines)
    {
        foreach (string line in lines)
        {
            _observed.Add(line);
            print($"  {line}");
        }
    }

    private async Task<ScenarioReport> RunAsync(Scenario scenario, Samples samples, Baseline baseline, Action<string> show)
    {
        string? skipReason = _reasonToSkipRest ?? Array.Find(scenario.Needs, need => !need.IsMet(baseline, options))?.SkipReason;
        if (skipReason is not null)
        {
            return Skipped(scenario, skipReason);
        }

        try
        {
            return await RunForEachTargetAsync(scenario, samples, baseline, show);
        }
        catch (Exception e) when (Supervisor.IsExpected(e))
        {
            return NotStarted(scenario.Name, scenario.Description, e);
        }
    }

    // The report shows the run with the gravest finding.
    private async Task<ScenarioReport> RunForEachTargetAsync(Scenario scenario, Samples samples, Baseline baseline, Action<string> show)
    {
        ScenarioReport? report = null;
        FaultRun? previous = null;
        Level? gravest = null;
        TimeSpan total = TimeSpan.Zero;

        // A failure ends the scenario, so an output that has failed before comes first.
        foreach (string? target in scenario.TargetsFor(baseline).OrderByDescending(target => target == _failedTarget))
        {
            await using Stage stage = await Stage.StartAsync(options, samples, scenario.Brokers, cancellation);
            var run = new FaultRun(stage, baseline, show)
            {
                Target = target,
                HasNewGroup = scenario.HasNewGroup,
                Previous = previous,
            };
            History history = await run.RecordAsync(scenario.Fault, ReadingOf(scenario), _confirmations);
            previous = run;
            List<Finding> findings = Conclude(run, history, ReadingOf(scenario));
            Level? level = findings.Max(finding => (Level?)finding.Level);
            if (run.SkipReason is { } reason && level is null or Level.Note)
            {
                return Skipped(scenario, reason);
            }

            total += stage.Timeline.Now;
            if (report is null || Nullable.Compare(level, gravest) > 0)
            {
                gravest = level;
                report = await ReportAsync(scenario.Name, scenario.Description, stage, history, findings);
            }

            bool endsRepeats = target is null && report.NeedsAttention;
            if (report.Outcome == Outcome.Failed || endsRepeats || _reasonToSkipRest is not null)
            {
                _failedTarget = target ?? _failedTarget;
                break;
            }
        }

        return report! with { Seconds = Math.Round(total.TotalSeconds, 3) };
    }

    // An application that loses records in an outage loses them for the same reason if it is also killed.
    private Reading ReadingOf(Scenario scenario) =>
        _swallowsErrors && scenario.Needs.Contains(Need.OutageCommand) ? new Reading { Loss = Cause.SwallowedError } : scenario.Reading;

    /// <summary>Judges a run, and notes what it means for the later ones.</summary>
    private List<Finding> Conclude(FaultRun run, History history, Reading reading)
    {
        List<Finding> findings = new Judge(history, run.Baseline, reading, options).Decide();
        if (run.Untested is { } untested)
        {
            findings.Add(Finding.Untested(untested, options.IsStrict));
        }

        _swallowsErrors |= findings.Exists(finding => finding.Cause == Cause.SwallowedError);
        if (run.Stage.HasSurvivor)
        {
            _reasonToSkipRest = "an earlier instance still runs";
        }
        else if (run.HasFailedEarly)
        {
            _reasonToSkipRest = "the application did not work with a new broker";
        }

        return findings;
    }

    private async Task<ScenarioReport> ReportAsync(string name, string description, Stage stage, History history, List<Finding> findings)
    {
        var report = new ScenarioReport(name, description, ScenarioReport.OutcomeOf(findings, options.IsStrict))
        {
            Seconds = Math.Round(stage.Timeline.Now.TotalSeconds, 3),
            Kills = history.Kills,
            Findings = findings.ConvertAll(finding => FindingReport.Of(finding, history, history.Client.Library)),
            Repeat = findings.Count > 0 && name != Report.BaselineName ? options.Repeat(name) : null,
        };
        return report.NeedsAttention ? await KeepFilesAsync(report, stage) : report;
    }

    private async Task<ScenarioReport> KeepFilesAsync(ScenarioReport report, Stage stage)
    {
        string log = stage.Application.Log.ToString();
        if (log.Length == 0)
        {
            return report;
        }

        string stem = Path.Combine(options.Artifacts, report.Name);
        report = report with { Log = CapturedText.LastLines(log, LogLines), LogExcerpt = LogExcerpt.Of(log) };
        try
        {
            IStorage storage = HostMachine.CreateStorage();
            storage.CreateDirectory(options.Artifacts);
            using var file = new PendingFile($"{stem}.log");
            await file.Stream.WriteAsync(Encoding.UTF8.GetBytes(log), cancellation);
            file.Complete();
            report = report with { LogFile = $"{stem}.log" };
            if (stage.Inputs.Sent.Count == 0)
            {
                return report;
            }

            await stage.Kafka.SaveAsync($"{stem}.tar.zst", cancellationToken: cancellation);
            return report with { StateFile = $"{stem}.tar.zst" };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            return report with { FileProblem = e.Message };
        }
    }

    private void Add(ScenarioReport scenario)
    {
        _scenarios.Add(scenario);
        print(TextReport.RowOf(scenario));
    }
}
