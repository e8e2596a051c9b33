using Compat.Testing.Tests.Recipes;

namespace Compat.Testing.Tests.Flakes;

/// <summary>Measures how often the recipes of the testing guide give a wrong verdict.</summary>
internal static class FlakeCommand
{
    /// <summary>The first argument.</summary>
    public const string Name = "flakes";

    /// <summary>Returns 0 if all verdicts were right, 1 if one was wrong, and 2 for wrong arguments.</summary>
    public static async Task<int> RunAsync(string[] arguments, TextWriter output, TextWriter error)
    {
        FlakeOptions options;
        try
        {
            options = FlakeOptions.Parse(arguments);
        }
        catch (FormatException e)
        {
            error.WriteLine($"{e.Message}\n{FlakeOptions.Usage}");
            return 2;
        }

        return options.HasPauses
            ? await RunWithPausesAsync(arguments, new Random(options.Seed), output, error)
            : await MeasureAsync(options, GuideRecipes.All, output);
    }

    public static async Task<int> MeasureAsync(FlakeOptions options, Recipe[] recipes, TextWriter output)
    {
        List<(Separation Separation, Verdict Verdict)> results = [];
        await Parallel.ForEachAsync(Round.Plan(options, recipes), new ParallelOptions { MaxDegreeOfParallelism = options.Parallel }, async (round, _) =>
        {
            Action<Verdict> report = verdict => Add(round, verdict);
            await (options.RunsTwins ? round.RunTwinsAsync(report) : round.RunAsync(report));
        });

        WriteTable(output, "recipe", results.ToLookup(result => result.Verdict.Test, result => result.Verdict));
        WriteTable(output, "between tests", results.ToLookup(result => result.Separation.ToString(), result => result.Verdict));
        int wrong = results.Count(result => result.Verdict.IsWrong);
        double mean = results.Average(result => result.Verdict.Duration.TotalSeconds);
        output.WriteLine($"{wrong} of {results.Count} verdicts were wrong, with seed {options.Seed}. The mean test took {mean:0.00} s.");
        return wrong == 0 ? 0 : 1;

        void Add(Round round, Verdict verdict)
        {
            lock (results)
            {
                results.Add((round.Separation, verdict));
                if (verdict.IsWrong)
                {
                    output.WriteLine($"WRONG: {verdict}\n");
                }
            }
        }
    }

    // A frozen process cannot resume itself, so a child runs the tests.
    private static async Task<int> RunWithPausesAsync(string[] arguments, Random random, TextWriter output, TextWriter error)
    {
        string[] command = [typeof(FlakeCommand).Assembly.Location, Name, .. arguments.Where(argument => argument != FlakeOptions.Pauses)];
        using ChildProcess tests = ChildProcess.Start("dotnet", command, output.WriteLine);
        int pauses = 0;
        while (!await tests.ExitsWithinAsync(Seconds(2, 8)))
        {
            tests.Suspend();
            if (!await tests.ExitsWithinAsync(Seconds(2, 12)))
            {
                tests.Resume();
                pauses++;
            }
        }

        error.WriteLine(tests.ErrorText);
        output.WriteLine($"Pauses: {pauses}.");
        return tests.ExitCode;

        TimeSpan Seconds(int min, int max) => TimeSpan.FromSeconds(min + (random.NextDouble() * (max - min)));
    }

    private static void WriteTable(TextWriter output, string heading, ILookup<string, Verdict> rows)
    {
        output.WriteLine($"{heading,-45} {"tests",7} {"wrong",7} {"mean s",7} {"max s",7}");
        foreach (IGrouping<string, Verdict> row in rows.OrderBy(row => row.Key, StringComparer.Ordinal))
        {
            double[] seconds = [.. row.Select(verdict => verdict.Duration.TotalSeconds)];
            output.WriteLine($"{row.Key,-45} {seconds.Length,7} {row.Count(verdict => verdict.IsWrong),7} {seconds.Average(),7:0.00} {seconds.Max(),7:0.00}");
        }

        output.WriteLine();
    }
}
