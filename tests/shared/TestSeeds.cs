using System.Globalization;
using Xunit.Sdk;

namespace Compat.Tests;

/// <summary>
/// The seeds of randomized tests. Without <c>COMPAT_SEEDS</c>, a test runs its first few seeds. The value <c>all</c> selects all of its
/// fixed seeds, <c>new</c> as many random ones, and <c>17</c> or <c>1-200</c> exactly those.
/// </summary>
internal static class TestSeeds
{
    private const string Variable = "COMPAT_SEEDS";

    // Leaves room for the seeds that follow the first.
    private const int MaxNewSeed = 1_000_000_000;

    /// <summary>Runs a test with each selected seed, and returns the number of seeds.</summary>
    public static int Run(int quick, int all, Action<int> test, int first = 0)
    {
        int[] seeds = Select(quick, all, first);
        foreach (int seed in seeds)
        {
            try
            {
                test(seed);
            }
            catch (Exception cause)
            {
                throw Failure(seed, cause);
            }
        }

        return seeds.Length;
    }

    /// <summary>Runs an asynchronous test with each selected seed.</summary>
    public static async Task RunAsync(int quick, int all, Func<int, Task> test, int first = 0)
    {
        foreach (int seed in Select(quick, all, first))
        {
            try
            {
                await test(seed);
            }
            catch (Exception cause)
            {
                throw Failure(seed, cause);
            }
        }
    }

    /// <summary>The seed of a test that derives all its cases from one seed. The test's output says how to repeat it.</summary>
    public static int One(int fixedSeed)
    {
        int seed = Select(quick: 1, all: 1, fixedSeed)[0];
        TestContext.Current.TestOutputHelper?.WriteLine(HowToRepeat(seed));
        return seed;
    }

    /// <summary>The selected seeds, which are consecutive.</summary>
    public static int[] Select(int quick, int all, int first = 0) => Select(Environment.GetEnvironmentVariable(Variable), quick, all, first);

    /// <summary>The seeds that a value of the variable selects.</summary>
    public static int[] Select(string? setting, int quick, int all, int first) => setting switch
    {
        null or "" => [.. Enumerable.Range(first, quick)],
        "all" => [.. Enumerable.Range(first, all)],
        "new" => [.. Enumerable.Range(Random.Shared.Next(MaxNewSeed), all)],
        _ => ParseRange(setting),
    };

    /// <summary>Adds to a failure how to repeat it.</summary>
    public static XunitException Failure(int seed, Exception cause) => new($"Seed {seed} fails. {HowToRepeat(seed)}", cause);

    private static string HowToRepeat(int seed) => $"To repeat it, run this test with {Variable}={seed}.";

    private static int[] ParseRange(string setting)
    {
        string[] ends = setting.Split('-', 2);
        if (!int.TryParse(ends[0], CultureInfo.InvariantCulture, out int first)
            || !int.TryParse(ends[^1], CultureInfo.InvariantCulture, out int last)
            || last < first)
        {
            throw new FormatException($"{Variable} must be all, new, a seed such as 17, or a range such as 1-200; got \"{setting}\".");
        }

        return [.. Enumerable.Range(first, last - first + 1)];
    }
}
