using Compat.Load.Workloads;

namespace Compat.Load.Tests.Workloads;

/// <summary>Runs the load test with a fixed number of steps in place of NBomber, and with made-up latencies.</summary>
public abstract class LoadTestFixture : IDisposable
{
    protected const int Steps = 20;

    private readonly DirectoryInfo _reports = Directory.CreateTempSubdirectory("compat-load-test-");
    private readonly StringWriter _output = new();
    private readonly StringWriter _error = new();

    protected string Output => _output.ToString();

    protected string Error => _error.ToString();

    public void Dispose()
    {
        _reports.Delete(recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Runs the steps concurrently, and writes a report as NBomber does.</summary>
    protected static async Task<ScenarioSummary> StepAsync(ScenarioRun run)
    {
        StepResult[] steps = await Task.WhenAll(Enumerable.Range(0, Steps).Select(_ => run.Workload.StepAsync()));
        string report = Path.Combine(Directory.CreateDirectory(run.ReportFolder).FullName, "report.html");
        await File.WriteAllTextAsync(report, run.Scenario.Name);
        return new ScenarioSummary(steps.Count(step => step.IsOk), steps.Count(step => !step.IsOk), Rps: 1, P50Ms: 1, P99Ms: 1, report);
    }

    protected async Task AssertRunAsync(ExitCode expected, string args, Func<ScenarioRun, Task<ScenarioSummary>> measure)
    {
        ExitCode actual = await LoadTest.RunAsync(["--report-folder", _reports.FullName, .. args.Split(' ')], Measure, _output, _error);

        Assert.True(actual == expected, $"exit code {actual}, not {expected}\n{_output}{_error}");

        Task<ScenarioSummary> Measure(ScenarioRun run)
        {
            Assert.False(Directory.Exists(run.ReportFolder), "NBomber would delete an existing folder");
            return measure(run);
        }
    }
}
