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
    private bool _hasSurvivor;

    /// <summary>Runs the check once.</summary>
    public async Task<CheckResult> RunAsync()
    {
        try
        {
            List<Scenario> scenarios = SelectScenarios();
            Samples samples = ReadSamples();
            if (await RunBaselineAsync(samples) is { } baseline)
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
        var samples = Samples.Read(options.Input);
        if (options.Outputs.Concat(options.DeadLetters).Contains(samples.Topic) || options.Outputs.Intersect(options.DeadLetters).Any())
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
        History history = await new BaselineRun(stage, text => status($"{Report.BaselineName}: {text}")).RecordAsync();
        var baseline = new Baseline(history, options);
        string? problem = history.Problem ?? baseline.FindProblem();
        Finding? finding = problem is null
            ? new Judge(history, baseline, new Reading(), options).JudgeOrder()
            : Finding.NotJudged(Diagnosis.Explain(problem, history, stage.Application.Log.ToString()));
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

        return baseline;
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
        string? skipReason = _hasSurvivor
            ? "an earlier instance still runs"
            : Array.Find(scenario.Needs, need => !need.IsMet(baseline, options))?.SkipReason;
        if (skipReason is not null)
        {
            return new ScenarioReport(scenario.Name, scenario.Description, Outcome.Skipped) { SkipReason = skipReason };
        }

        try
        {
            await using Stage stage = await Stage.StartAsync(options, samples, scenario.Brokers, cancellation);
            var run = new FaultRun(stage, baseline, show);
            History history = await run.RecordAsync(scenario.Fault);
            _hasSurvivor = stage.HasSurvivor;
            List<Finding> findings = new Judge(history, baseline, scenario.Reading, options).Decide();
            if (run.Untested is { } untested)
            {
                findings.Add(Finding.NotJudged(untested) with { Level = options.IsStrict ? Level.Unknown : Level.Warning });
            }

            return await ReportAsync(scenario.Name, scenario.Description, stage, history, findings);
        }
        catch (Exception e) when (Supervisor.IsExpected(e))
        {
            return NotStarted(scenario.Name, scenario.Description, e);
        }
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
