namespace Compat.Load.Workloads;

/// <summary>NBomber's final statistics of a scenario. The rate and the latencies are those of the successful steps.</summary>
public sealed record ScenarioSummary(int Ok, int Failed, double Rps, double P50Ms, double P99Ms, string? HtmlReport)
{
    /// <summary>The missed thresholds. NBomber 4 has no API for thresholds.</summary>
    public IEnumerable<string> Check(LoadScenario scenario, LoadOptions options)
    {
        if (Ok == 0)
        {
            yield return "no step succeeded";
        }

        if (100.0 * Failed > options.MaxFailedPercent * (Ok + Failed))
        {
            yield return $"{Failed} of {Ok + Failed} steps failed, above --max-failed {options.MaxFailedPercent} %";
        }

        double maxP99Ms = options.MaxP99Ms ?? scenario.MaxP99Ms;
        if (P99Ms > maxP99Ms)
        {
            yield return $"p99 is {P99Ms} ms, above --max-p99 {maxP99Ms}";
        }

        // NBomber only logs a failure of a report, and may write a file with an error message instead.
        if (!File.Exists(HtmlReport) || !File.ReadAllText(HtmlReport).Contains(scenario.Name, StringComparison.Ordinal))
        {
            yield return "the HTML report is missing or lacks the scenario; NBomber's log in the report folder has the cause";
        }
    }
}
