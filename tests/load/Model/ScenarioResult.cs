using Compat.Load.Measure;

namespace Compat.Load.Model;

/// <summary>The result of one run. It is created at the end of the measured time.</summary>
/// <param name="Scenario">The scenario, whose steps hold the latencies and failures.</param>
/// <param name="Elapsed">The measured time.</param>
/// <param name="BrokerCpuSeconds">CPU the broker used in that time; null when its process id was not given.</param>
/// <param name="BrokerUsage">The broker's memory at the end.</param>
internal sealed record ScenarioResult(Scenario Scenario, TimeSpan Elapsed, double? BrokerCpuSeconds, ProcessUsage? BrokerUsage)
{
    // The steps keep counting while a stopped producer empties its queue. Those records are outside the measured time and CPU time.
    private readonly Dictionary<Step, (long Count, long Bytes)> _totals = Scenario.Steps.ToDictionary(step => step, step => (step.Count, step.Bytes));

    /// <summary>The operations that ended within the measured time.</summary>
    public long Count(Step step) => _totals[step].Count;

    /// <summary>The bytes of those operations.</summary>
    public long Bytes(Step step) => _totals[step].Bytes;

    public double RatePerSecond(Step step) => Count(step) / (step.Duration ?? Elapsed).TotalSeconds;

    public double MegabytesPerSecond(Step step) => Bytes(step) / (1024.0 * 1024.0) / (step.Duration ?? Elapsed).TotalSeconds;
}
