namespace Compat.Load.Workloads;

/// <summary>A started workload, and the load that NBomber has to put on it.</summary>
/// <param name="Scenario">The scenario.</param>
/// <param name="Workload">Its clients, which are connected.</param>
/// <param name="Options">The command line.</param>
/// <param name="ReportFolder">A folder that does not exist yet, because NBomber deletes its report folder with everything in it.</param>
public sealed record ScenarioRun(LoadScenario Scenario, Workload Workload, LoadOptions Options, string ReportFolder)
{
    public int StepsPerSecond => Math.Max(1, Options.Rate / Scenario.RecordsPerStep);
}
