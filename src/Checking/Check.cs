using Compat.Checking.Inputs;
using Compat.Checking.Reports;
using Compat.Checking.Running;
using Compat.Checking.Scenarios;
using Compat.Checking.Setup;
using Compat.Operations.Repeating;
using Compat.Platform.Processes;

namespace Compat.Checking;

/// <summary>Runs an application without faults and then in each scenario.</summary>
/// <param name="options">What to check.</param>
/// <param name="print">Receives each line of the report, not yet escaped.</param>
/// <param name="status">Receives what the check is waiting for.</param>
/// <param name="cancellation">Ends the check and all its processes.</param>
public sealed class Check(CheckOptions options, Action<string> print, Action<string> status, CancellationToken cancellation)
    : IAsyncDisposable
{
    private readonly LiveReport _live = new(print, status);
    private Task _runs = Task.CompletedTask;

    private List<Scenario> Selected =>
        [.. Scenario.All.Where(scenario => options.Scenarios.Count == 0 || options.Scenarios.Contains(scenario.Name))];

    /// <summary>Runs the check once. After a cancellation, it returns the finished scenarios at once, because a kill may follow.</summary>
    public async Task<CheckResult> RunAsync()
    {
        List<ScenarioReport>? interruptedPlan = null;
        try
        {
            _runs = RunAllAsync();
            await _runs.WaitAsync(cancellation);
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            interruptedPlan =
            [
                new(Report.BaselineName, Calibration.Description, Outcome.Skipped),
                .. Selected.Select(scenario => ScenarioRunner.Skipped(scenario, "the check was interrupted")),
            ];
        }
        catch (Exception e) when (Supervisor.IsExpected(e))
        {
            _live.Add(ScenarioReport.NotJudged("setup", "the options, the samples and the broker", e.Message));
        }

        Report report = _live.Finish(string.Join(' ', options.Command), interruptedPlan);
        return new CheckResult(report, Redaction.Of(options), showsNotes: options.Scenarios.Count > 0);
    }

    /// <summary>Waits until an interrupted run has ended its processes.</summary>
    public async ValueTask DisposeAsync() => await _runs.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task RunAllAsync()
    {
        RequireKnownScenarios();
        Samples samples = ReadSamples();
        var calibration = new Calibration(options, samples, _live, cancellation);
        if (await calibration.RunBaselineAsync() is not { } baseline)
        {
            return;
        }

        var runner = new ScenarioRunner(calibration.Options, samples, baseline, _live, cancellation);
        _live.Observe(runner.Estimate(Selected));
        if (await calibration.IsStateRepeatableAsync(baseline))
        {
            await runner.RunAsync(Selected, await calibration.FindBlindSpotAsync(baseline));
        }
    }

    private void RequireKnownScenarios()
    {
        List<string> names = [Report.BaselineName, .. Scenario.All.Select(scenario => scenario.Name)];
        if (options.Scenarios.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new CheckException($"There is no scenario {unknown}. The scenarios are {string.Join(", ", names)}.");
        }
    }

    private Samples ReadSamples()
    {
        bool hasIdInUrl = options.Post?.OriginalString is { } url && Placeholders.Create(HostMachine.CreateRandom()).Fill(url) != url;
        bool needsIds = options.HasRequests ? !hasIdInUrl : options.State is null;

        // In a state, another copy of a sample may repair the loss of the first.
        int maxCount = options.State is null ? Samples.MaxCount : options.Count;
        var samples = Samples.Read(options.Input, needsIds, maxCount, options.ValueMessage);
        IEnumerable<string> taken = options.HasRequests ? options.Outputs : options.Outputs.Append(samples.Topic);
        if (options.DeadLetters.Intersect(taken).FirstOrDefault() is { } topic)
        {
            throw new CheckException($"{topic} has inputs or outputs, so it cannot be a dead-letter topic. Remove --dead-letters {topic}.");
        }

        if (options.IsOrdered && !samples.HasAnyFixedKey)
        {
            throw new CheckException("--ordered compares records with the same key. Give a sample record a key without a placeholder.");
        }

        return samples;
    }
}
