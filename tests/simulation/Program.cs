using System.Diagnostics;
using Compat.Simulation;

const string ProcessorCount = "DOTNET_PROCESSOR_COUNT";

Arguments arguments;
try
{
    arguments = Arguments.Parse(args);
}
catch (Exception e) when (e is FormatException or IndexOutOfRangeException or OverflowException)
{
    await Console.Error.WriteLineAsync($"{e.Message}\n\n{Arguments.Usage}");
    return 2;
}

// Everything runs on the one thread of the pool, which the runtime grants only to a machine of one processor.
if (Environment.ProcessorCount != 1)
{
    var again = new ProcessStartInfo(Environment.ProcessPath!) { UseShellExecute = false };
    if (Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet")
    {
        again.ArgumentList.Add(typeof(SimulationRun).Assembly.Location);
    }

    Array.ForEach(args, again.ArgumentList.Add);
    again.Environment[ProcessorCount] = "1";
    again.Environment["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0";

    // With one processor, the runtime postpones optimized code for a long time. Starting at once doubles the seeds per minute of a long run,
    // but it costs a run of a few seeds more than it saves.
    if (arguments.Duration is not null || (arguments.Count > 10 && !arguments.IsUntilFailure))
    {
        again.Environment["DOTNET_TC_CallCountingDelayMs"] = "0";
    }

    // Profile-guided compilation costs about 25 s at the start and then saves a quarter of each seed.
    if (arguments.Count >= 1_000 || arguments.Duration >= TimeSpan.FromMinutes(3))
    {
        again.Environment["DOTNET_TieredPGO"] = "1";
    }

    using Process process = Process.Start(again)!;
    await process.WaitForExitAsync();
    return process.ExitCode;
}

ThreadPool.SetMinThreads(1, 1);
ThreadPool.SetMaxThreads(1, 1);
return await Task.Run(() => SeedRunner.RunAsync(arguments));
