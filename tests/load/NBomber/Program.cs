using Compat.Load.Workloads;
using NBomber.Contracts;
using NBomber.Contracts.Stats;
using NBomber.CSharp;

return (int)await LoadTest.RunAsync(args, run => Task.Run(() => Measure(run)), Console.Out, Console.Error);

static ScenarioSummary Measure(ScenarioRun run)
{
    // Both simulations are open models: NBomber starts steps at the given rate, whether or not the earlier ones have ended.
    TimeSpan second = TimeSpan.FromSeconds(1);
    LoadSimulation load = run.Scenario.Ramps
        ? Simulation.RampingInject(run.StepsPerSecond, second, run.Options.Duration)
        : Simulation.Inject(run.StepsPerSecond, second, run.Options.Duration);

    ScenarioProps scenario = Scenario
        .Create(run.Scenario.Name, async _ =>
        {
            StepResult step = await run.Workload.StepAsync();
            return step.IsOk
                ? Response.Ok(statusCode: step.Status, sizeBytes: step.Bytes)
                : Response.Fail(statusCode: step.Status, message: step.Message);
        })
        .WithLoadSimulations(load)
        .WithoutWarmUp() // The workload has warmed up its clients.
        .WithMaxFailCount(int.MaxValue); // --max-failed decides. NBomber would stop after 5,000 failures.

    NodeStats stats = NBomberRunner
        .RegisterScenarios(scenario)
        .WithTestSuite("kafka")
        .WithTestName(run.Scenario.Name)
        .WithReportFolder(run.ReportFolder)
        .WithReportFileName("report")
        .Run();

    ScenarioStats result = stats.ScenarioStats[0];
    return new ScenarioSummary(
        result.Ok.Request.Count,
        result.Fail.Request.Count,
        result.Ok.Request.RPS,
        result.Ok.Latency.Percent50,
        result.Ok.Latency.Percent99,
        stats.ReportFiles.FirstOrDefault(file => file.ReportFormat == ReportFormat.Html)?.FilePath);
}
