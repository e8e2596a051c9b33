using Compat.Load.Workloads;

namespace Compat.Load.Tests.Workloads;

public sealed class ThresholdTests : IDisposable
{
    private readonly string _report = Path.GetTempFileName();

    public void Dispose() => File.Delete(_report);

    [Theory]
    [InlineData("--scenario produce-fixed", 100, 0, 2000, null)]
    [InlineData("--scenario produce-fixed", 100, 0, 2001, "p99 is 2001 ms, above --max-p99 2000")]
    [InlineData("--scenario broker-kill", 100, 0, 2001, null)]
    [InlineData("--scenario broker-kill --max-p99 0.5", 100, 0, 0.75, "p99 is 0.75 ms, above --max-p99 0.5")]
    [InlineData("--scenario produce-fixed --max-p99 1.5s", 100, 0, 1501, "p99 is 1501 ms, above --max-p99 1500")]
    [InlineData("--scenario produce-fixed --max-p99 1001ms", 100, 0, 1001, null)]
    [InlineData("--scenario produce-fixed", 99, 1, 1, "1 of 100 steps failed, above --max-failed 0 %")]
    [InlineData("--scenario produce-fixed --max-failed 1", 99, 1, 1, null)]
    [InlineData("--scenario produce-fixed --max-failed 1", 98, 2, 1, "2 of 100 steps failed, above --max-failed 1 %")]
    [InlineData("--scenario produce-fixed --max-failed 100", 0, 5, 0, "no step succeeded")]
    public void The_statistics_are_compared_with_the_thresholds(string args, int ok, int failed, double p99Ms, string? expected)
    {
        LoadOptions options = LoadOptions.Parse(args.Split(' '));
        File.WriteAllText(_report, options.Scenarios[0].Name);
        var summary = new ScenarioSummary(ok, failed, Rps: 10, P50Ms: 0.1, p99Ms, _report);

        Assert.Equal(expected, summary.Check(options.Scenarios[0], options).SingleOrDefault());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_report_without_the_scenario_is_a_failure(bool exists)
    {
        var summary = new ScenarioSummary(Ok: 1, Failed: 0, Rps: 1, P50Ms: 1, P99Ms: 1, exists ? _report : _report + ".missing");

        Assert.StartsWith("the HTML report is missing or lacks the scenario", Assert.Single(summary.Check(LoadScenario.All[0], new LoadOptions())));
    }
}
