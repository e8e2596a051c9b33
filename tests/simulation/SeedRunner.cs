using System.Diagnostics;
using Compat.Platform.Background;
using Compat.Simulation.PowerCuts;
using Compat.Simulation.Repairing;

namespace Compat.Simulation;

/// <summary>Runs seed after seed, and says of each that fails how to run it again.</summary>
internal static class SeedRunner
{
    private const int LinesOfTheStory = 200;

    /// <summary>The exit code: 0 if nothing was wrong.</summary>
    public static async Task<int> RunAsync(Arguments arguments)
    {
        var stopwatch = Stopwatch.StartNew();
        int failed = 0;
        int seeds = 0;
        for (; IsWanted(); seeds++)
        {
            int seed = arguments.SeedAt(seeds);
            ISeedRun run = NewRun(seed);
            string? failure = await RunSeedAsync(run);
            if (failure is null && arguments.IsTwice)
            {
                ISeedRun again = NewRun(seed);
                await RunSeedAsync(again);
                failure = run.Summary == again.Summary ? null : $"the second time it was different: {again.Summary}";
            }

            await Console.Out.WriteLineAsync($"seed {seed}: {failure ?? "ok"}; {run.Summary}; {stopwatch.Elapsed.TotalSeconds:F0} s");
            if (failure is not null)
            {
                failed++;
                if (!arguments.IsVerbose)
                {
                    await Console.Out.WriteLineAsync(string.Join('\n', run.Story.Lines.TakeLast(LinesOfTheStory)));
                }

                await Console.Out.WriteLineAsync($"FAILED seed {seed}: {failure}");
                await Console.Out.WriteLineAsync($"replay: dotnet run -c Release --project tests/simulation -- {Replay(seed)}");
            }
        }

        await Console.Out.WriteLineAsync($"{seeds} seeds, {failed} failed, {stopwatch.Elapsed.TotalSeconds:F0} s");
        return failed == 0 ? 0 : 1;

        ISeedRun NewRun(int seed) => arguments.Scenario switch
        {
            Scenario.PowerCuts => new PowerCutRun(seed, arguments),
            Scenario.FalseAlarms => new FalseAlarmRun(seed, arguments),
            Scenario.Lossless => new LosslessRun(seed, arguments),
            Scenario.TornTransactions => new TornTransactionRun(seed, arguments),
            _ => new SimulationRun(seed, arguments),
        };

        bool IsWanted() => (failed == 0 || !arguments.IsUntilFailure)
            && (arguments.Duration is { } duration ? stopwatch.Elapsed < duration : seeds < Math.Max(arguments.Seeds, arguments.FirstSeeds.Count));

        string Replay(int seed) => $"--seed {seed} --brokers {arguments.Brokers}{(arguments.IsFlushed ? " --flush" : "")}"
            + (arguments.Scenario == Scenario.PowerCuts ? " --power-cuts" : "")
            + (arguments.Scenario == Scenario.FalseAlarms ? " --false-alarms" : "")
            + (arguments.Scenario == Scenario.Lossless ? " --lossless" : "")
            + (arguments.Scenario == Scenario.TornTransactions ? " --torn-transactions" : "")
            + (arguments.IsTopicFlushed ? " --flush-topic" : "")
            + (arguments.AreAllTopicsFlushed ? " --flush-all-topics" : "")
            + (arguments.IsTwice ? " --twice" : "")
            + (arguments.Mutant == Mutant.None ? "" : $" --mutant {Mutants.NameOf(arguments.Mutant)}");
    }

    /// <summary>Returns the run's failure or its first unexpected exception; null if it has neither.</summary>
    private static async Task<string?> RunSeedAsync(ISeedRun run)
    {
        TaskScheduler.UnobservedTaskException += OnUnobserved;
        string? failure;
        try
        {
            failure = await run.RunAsync();
        }
        catch (Exception exception)
        {
            // The next seeds must still run.
            failure = $"the run threw {exception}";
        }

        // The runtime reports an unobserved exception only when it finalizes the task.
        GC.Collect();
        GC.WaitForPendingFinalizers();
        TaskScheduler.UnobservedTaskException -= OnUnobserved;
        return failure ?? run.Story.UnexpectedException;

        void OnUnobserved(object? sender, UnobservedTaskExceptionEventArgs unobserved)
        {
            if (InternalErrors.Includes(unobserved.Exception))
            {
                run.Story.TellUnexpected("a task", "nothing awaited it", unobserved.Exception);
            }
        }
    }
}
