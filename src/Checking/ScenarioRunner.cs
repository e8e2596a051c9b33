using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Reports;
using Compat.Checking.Running;
using Compat.Checking.Scenarios;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking;

/// <summary>Runs the scenarios with faults. They take turns, because they share ports and databases.</summary>
internal sealed class ScenarioRunner(CheckOptions options, Samples samples, Baseline baseline, LiveReport live, CancellationToken cancellation)
{
    private const string EarlyFailure = "the application did not work with a new broker";

    private static readonly TimeSpan UsualFault = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SlowWork = TimeSpan.FromSeconds(30);

    private readonly Confirmations _confirmations = new(isEnabled: options.Settle is null);
    private readonly HashSet<ErrorPath> _refusedPaths = [];
    private string? _reasonToSkipRest;
    private OutputTarget? _failedTarget;
    private bool _hasFailedEarly;
    private bool _swallowsErrors;

    public static ScenarioReport Skipped(Scenario scenario, string reason) =>
        new(scenario.Name, scenario.Description, Outcome.Skipped) { SkipReason = reason };

    /// <summary>How long the scenarios will take. Each run repeats the work of the run without faults, with a fault and a restart.</summary>
    public IEnumerable<string> Estimate(List<Scenario> scenarios)
    {
        List<Scenario> applicable = scenarios.FindAll(scenario => scenario.SkipReasonFor(baseline, options) is null);
        if (applicable.Count == 0)
        {
            yield break;
        }

        TimeSpan end = Durations.Longest(baseline.History.Sightings.Select(seen => seen.At).Concat(baseline.History.CommitTimes));
        TimeSpan total = applicable.Sum(scenario => scenario.TargetsFor(baseline).Count) * (end + baseline.StartTime + UsualFault);
        string outages = applicable.Exists(scenario => scenario.Needs.Contains(Need.OutageCommand)) ? ", plus the outages" : "";
        bool suggestsFewer = end - baseline.StartTime > SlowWork && options.Count > CheckOptions.MinCount;
        string advice = suggestsFewer ? $" --count {CheckOptions.MinCount} sends fewer inputs." : "";
        yield return $"Estimate: about {Wording.Minutes(total)} for {Wording.Count(applicable.Count, "scenario")}{outages}.{advice}";
        yield return options.Settle is null && baseline.Settle < Confirmations.LossLimit
            ? $"The first missing output gets {Wording.Seconds(Confirmations.LossLimit)} to arrive, "
                + $"and one with another cause {Wording.Seconds(baseline.Settle)}. --settle changes that."
            : $"A missing output gets {Wording.Seconds(baseline.Settle)}.";
    }

    /// <param name="scenarios">What to run.</param>
    /// <param name="blindSpot">Why a pass says nothing about losses; null if it does.</param>
    public async Task RunAsync(List<Scenario> scenarios, Finding? blindSpot)
    {
        foreach ((int index, Scenario scenario) in scenarios.Index())
        {
            ScenarioReport report = await RunAsync(scenario, text => live.ShowStatus($"{scenario.Name} ({index + 1}/{scenarios.Count}): {text}"));
            if (blindSpot is not null && report.Outcome == Outcome.Passed)
            {
                Outcome outcome = ScenarioReport.OutcomeOf([blindSpot], options.IsStrict);
                report = report with { Outcome = outcome, Findings = [FindingReport.Of(blindSpot), .. report.Findings] };
            }

            live.Add(report);
        }
    }

    private async Task<ScenarioReport> RunAsync(Scenario scenario, Action<string> show)
    {
        if (options.FailsFast && live.HasFailure)
        {
            return Skipped(scenario, "--fail-fast");
        }

        if ((_reasonToSkipRest ?? scenario.SkipReasonFor(baseline, options)) is { } skipReason)
        {
            return Skipped(scenario, skipReason);
        }

        // It has no warm-up, so it would take the same failure for a loss.
        if (_hasFailedEarly && scenario.HasNewGroup)
        {
            return Skipped(scenario, EarlyFailure);
        }

        try
        {
            return await RunForEachTargetAsync(scenario, show);
        }
        catch (Exception e) when (Supervisor.IsExpected(e))
        {
            cancellation.ThrowIfCancellationRequested();
            return ScenarioReport.NotJudged(scenario.Name, scenario.Description, e.Message);
        }
    }

    // The report shows the run with the gravest finding.
    private async Task<ScenarioReport> RunForEachTargetAsync(Scenario scenario, Action<string> show)
    {
        ScenarioReport? report = null;
        FaultRun? previous = null;
        int gravest = 0;
        TimeSpan total = TimeSpan.Zero;

        // A failure ends the scenario, so an output that has failed before comes first.
        IEnumerable<OutputTarget> targets = scenario.TargetsFor(baseline)
            .OrderByDescending(target => target.Place == _failedTarget?.Place)
            .ThenByDescending(target => target == _failedTarget);
        var plan = new Stack<PlannedRun>(targets.Reverse().Select(target => new PlannedRun(target, ReadingOf(scenario), [])));
        while (plan.TryPop(out PlannedRun? planned))
        {
            OutputTarget target = planned.Target;
            await using Stage stage = await Stage.StartAsync(options, samples, scenario.Brokers, cancellation);
            var run = new FaultRun(stage, baseline, show)
            {
                Target = target.Place,
                Position = target.Position,
                HasNewGroup = scenario.HasNewGroup,
                PathsToRefuse = planned.PathsToRefuse,
                Previous = previous,
            };
            History history =
                await run.RecordAsync(scenario.Fault, planned.Reading, _confirmations, text => live.Suspect(scenario.Name, text));
            previous = run;
            List<Finding> findings = Conclude(run, history, planned.Reading);
            NoteRefusals(scenario, run);
            Level? level = findings.Max(finding => (Level?)finding.Level);
            if (run.SkipReason is { } reason && level is null or Level.Note)
            {
                return Skipped(scenario, reason);
            }

            total += stage.Timeline.Now;
            int weight = findings.Select(finding => finding.Weight).DefaultIfEmpty().Max();
            if (report is null || weight > gravest)
            {
                gravest = weight;
                report = await RunReports.CreateAsync(scenario.Name, scenario.Description, stage, history, findings);
            }

            bool endsRepeats = target.Place is null && report.NeedsAttention;
            if (report.Outcome == Outcome.Failed || endsRepeats || run.HasFailedEarly || _reasonToSkipRest is not null)
            {
                _failedTarget = target.Place is null ? _failedTarget : target;
                break;
            }

            if (scenario.HitsErrorPaths && level is not Level.Unknown && PlanRefusal(planned, history) is { } repetition)
            {
                plan.Push(repetition);
            }
        }

        return report! with { Seconds = Math.Round(total.TotalSeconds, 3) };
    }

    /// <summary>The repetition of a run that has used error paths which no run has refused yet; null if it needs none.</summary>
    private PlannedRun? PlanRefusal(PlannedRun finished, History history)
    {
        // A refusal meets neither the warm-up nor the closing waves.
        IEnumerable<int> main = Enumerable.Range(InputPlan.WarmUp, InputPlan.MainOf(options.Count));
        History exposed = history with { Sightings = [.. history.Sightings.Where(seen => main.Contains(seen.Input))] };
        List<ErrorPath> paths = [.. ErrorPath.In(exposed, baseline).Except(_refusedPaths)];
        if (paths.Count == 0 || finished.PathsToRefuse.Count > 0)
        {
            return null;
        }

        Reading reading = finished.Reading with { Loss = Cause.UncheckedErrorPath, OwedLetters = baseline.LettersOwedAfter(history) };
        return finished with { Reading = reading, PathsToRefuse = paths };
    }

    private void NoteRefusals(Scenario scenario, FaultRun run)
    {
        _refusedPaths.UnionWith(run.RefusedPaths);
        foreach (ErrorPath path in run.PathsToRefuse)
        {
            live.Observe(run.RefusedPaths.Contains(path)
                ? $"{scenario.Name} ran again, and writes to {path.Topic} were refused."
                : $"{scenario.Name} did not test a refusal in {path.Topic}, because the expected write did not come in its second run.");
        }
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
            findings.Add(Finding.Untested(untested));
        }

        _confirmations.Add(findings);
        _swallowsErrors |= findings.Exists(finding => finding.Cause == Cause.SwallowedError);
        if (run.Stage.HasSurvivor)
        {
            _reasonToSkipRest = "an earlier instance still runs";
        }
        else if (run.HasFailedEarly && _hasFailedEarly)
        {
            // A single failure may be a slow start on a busy machine.
            _reasonToSkipRest = EarlyFailure;
        }

        _hasFailedEarly = run.HasFailedEarly;
        return findings;
    }

    private sealed record PlannedRun(OutputTarget Target, Reading Reading, IReadOnlyList<ErrorPath> PathsToRefuse);
}
