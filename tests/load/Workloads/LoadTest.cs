using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>Runs the scenarios of a command line one after the other, so that they do not disturb each other's latencies.</summary>
public static class LoadTest
{
    /// <param name="args">The command line.</param>
    /// <param name="measure">Puts the load on a workload. This is NBomber's part.</param>
    /// <param name="output">Gets the results.</param>
    /// <param name="error">Gets the error that ends the test early.</param>
    public static async Task<ExitCode> RunAsync(IReadOnlyList<string> args, Func<ScenarioRun, Task<ScenarioSummary>> measure, TextWriter output, TextWriter error)
    {
        if (args.Contains("--help"))
        {
            output.WriteLine(LoadOptions.Help);
            return ExitCode.Passed;
        }

        // The results come last, where NBomber's tables do not bury them.
        var results = new StringWriter();
        try
        {
            LoadOptions options = LoadOptions.Parse(args);
            string runFolder = NameRunFolder(options.ReportFolder);
            bool hasPassed = true;
            foreach (LoadScenario scenario in options.Scenarios.Count > 0 ? options.Scenarios : LoadScenario.All)
            {
                if (scenario.NeedsInProcessCluster && options.BootstrapServers is not null)
                {
                    results.WriteLine($"SKIPPED {scenario.Name}: it needs the in-process cluster; run it without --bootstrap-server");
                }
                else
                {
                    hasPassed &= await RunScenarioAsync(scenario, options, Path.Combine(runFolder, scenario.Name), measure, results, error);
                }
            }

            output.Write(results);
            return hasPassed ? ExitCode.Passed : ExitCode.Failed;
        }
        catch (LoadException exception)
        {
            output.Write(results);
            error.WriteLine($"error: {exception.Message}");
            return exception.ExitCode;
        }
    }

    private static async Task<bool> RunScenarioAsync(
        LoadScenario scenario, LoadOptions options, string reportFolder, Func<ScenarioRun, Task<ScenarioSummary>> measure, TextWriter results, TextWriter error)
    {
        try
        {
            await using LoadTarget target = await LoadTarget.OpenAsync(scenario, options);
            await using Workload workload = scenario.Create(target, options);
            workload.Warn = text => error.WriteLine($"warning: {text}");
            await workload.StartAsync();
            if (workload.HasFailed)
            {
                results.WriteLine($"FAILED {scenario.Name}: the warm-up failed, so the load was not sent. If the service filters, set --max-failed.");
                WriteDetails(results, workload, await workload.CheckAsync());
                return false;
            }

            ScenarioSummary summary = await measure(new ScenarioRun(scenario, workload, options, reportFolder));
            string[] violations = [.. summary.Check(scenario, options), .. await workload.CheckAsync()];

            results.WriteLine(
                $"{(violations.Length == 0 ? "PASSED" : "FAILED")} {scenario.Name}: ok {summary.Ok}, failed {summary.Failed}, RPS {summary.Rps}, p50 {summary.P50Ms} ms, p99 {summary.P99Ms} ms");
            WriteDetails(results, workload, violations);
            results.WriteLine($"  report: {summary.HtmlReport}");
            return violations.Length == 0;
        }
        catch (Exception exception) when (exception is KafkaException or TimeoutException)
        {
            throw new LoadException(ExitCode.Unavailable, $"{scenario.Name} could not start: {exception.Message}");
        }
    }

    private static void WriteDetails(TextWriter results, Workload workload, IReadOnlyList<string> violations)
    {
        foreach (string line in violations.Append(workload.Describe(hasPassed: violations.Count == 0)).OfType<string>())
        {
            results.WriteLine($"  {line}");
        }
    }

    /// <summary>A new subfolder for this run. Creating its parent finds an unusable path before the load starts.</summary>
    private static string NameRunFolder(string reportFolder)
    {
        try
        {
            return Path.Combine(Directory.CreateDirectory(reportFolder).FullName, $"{DateTime.UtcNow:yyyyMMdd-HHmmss}-{Guid.NewGuid().ToString()[..8]}");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new LoadException(ExitCode.BadOptions, $"--report-folder cannot be created: {exception.Message}");
        }
    }
}
