// The programs of application.sh: a worker with a planted fault, and the load test with a plain timer in place of NBomber.
using System.Diagnostics;
using Compat.Load.Application;
using Compat.Load.Workloads;

if (args is ["worker", var servers, var name, var behaviour])
{
    PlantedWorker.Run(servers, name, behaviour);
    return 0;
}

return (int)await LoadTest.RunAsync(args, MeasureAsync, Console.Out, Console.Error);

static async Task<ScenarioSummary> MeasureAsync(ScenarioRun run)
{
    double seconds = run.Options.Duration.TotalSeconds;
    List<Task<double?>> steps = [];
    var clock = Stopwatch.StartNew();
    while (steps.Count < run.StepsPerSecond * seconds)
    {
        double aheadSeconds = ((double)steps.Count / run.StepsPerSecond) - clock.Elapsed.TotalSeconds;
        await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, aheadSeconds)));
        steps.Add(TimeStepAsync(run.Workload));
    }

    double[] times = [.. (await Task.WhenAll(steps)).OfType<double>().Order()];
    string report = Path.Combine(Directory.CreateDirectory(run.ReportFolder).FullName, "latencies.txt");
    await File.WriteAllTextAsync(report, $"{run.Scenario.Name}\n{string.Join('\n', times)}\n");
    return new ScenarioSummary(times.Length, steps.Count - times.Length, Math.Round(times.Length / seconds), At(50), At(99), report);

    double At(int percentile) => Math.Round(times.ElementAtOrDefault(times.Length * percentile / 100), 2);
}

static async Task<double?> TimeStepAsync(Workload workload)
{
    var clock = Stopwatch.StartNew();
    StepResult result = await workload.StepAsync();
    return result.IsOk ? clock.Elapsed.TotalMilliseconds : null;
}
