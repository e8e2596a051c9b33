using Xunit.Sdk;

namespace Compat.Operations.Tests.Laws;

/// <summary>A case breaks a law.</summary>
/// <param name="kind">What is wrong, in the same words for all cases with that fault.</param>
/// <param name="details">The evidence.</param>
internal sealed class BrokenLawException(string kind, string details) : Exception($"{kind}: {details}")
{
    public string Kind => kind;
}

/// <summary>Checks a law with generated tables, and reports the smallest case of each kind of failure.</summary>
internal static class Law
{
    private const int QuickSeeds = 2;
    private const int AllSeeds = 12;

    /// <summary>Checks a law with a new cluster for each seed.</summary>
    /// <param name="check">Its choices must not depend on the number of rows, or else removing rows would give another case.</param>
    /// <param name="needsSchema">Whether the law is only about topics with a schema.</param>
    public static async Task CheckAsync(Func<Bench, Table, Dice, Task> check, bool needsSchema = false)
    {
        Dictionary<string, (int FirstSeed, int Count)> failures = [];
        foreach (int seed in TestSeeds.Select(QuickSeeds, AllSeeds))
        {
            if (await TryAsync(check, TableOf(seed), seed) is { } failure)
            {
                (int first, int count) = failures.GetValueOrDefault(failure.Kind, (seed, 0));
                failures[failure.Kind] = (first, count + 1);
            }
        }

        List<string> reports = [];
        foreach ((string kind, (int seed, int count)) in failures)
        {
            reports.Add($"{count} x {kind}, first with seed {seed}\n{await ShrinkAsync(check, TableOf(seed), seed, kind)}");
        }

        if (reports.Count > 0)
        {
            throw TestSeeds.Failure(failures.First().Value.FirstSeed, new XunitException(string.Join("\n\n", reports)));
        }

        Table TableOf(int seed) => Table.Generate(new Dice(~seed), needsSchema);
    }

    public static void Demand(bool holds, string kind, object? details)
    {
        if (!holds)
        {
            throw new BrokenLawException(kind, $"{details}");
        }
    }

    public static void DemandSame(IEnumerable<string> expected, IEnumerable<string> actual, string kind, object? details) => Demand(
        expected.SequenceEqual(actual), kind, $"\nexpected\n{string.Join('\n', expected)}\ngot\n{string.Join('\n', actual)}\n{details}");

    private static async Task<BrokenLawException?> TryAsync(Func<Bench, Table, Dice, Task> check, Table table, int seed)
    {
        try
        {
            await using Bench bench = await Bench.StartAsync();
            await check(bench, table, new Dice(seed));
            return null;
        }
        catch (BrokenLawException e)
        {
            return e;
        }
        catch (Exception e)
        {
            return new BrokenLawException(e.GetType().Name, e.ToString());
        }
    }

    private static async Task<string> ShrinkAsync(Func<Bench, Table, Dice, Task> check, Table table, int seed, string kind)
    {
        for (int row = table.Rows.Length - 1; row >= 0 && table.Rows.Length > 1; row--)
        {
            Table smaller = table with { Rows = [.. table.Rows[..row], .. table.Rows[(row + 1)..]] };
            if ((await TryAsync(check, smaller, seed))?.Kind == kind)
            {
                table = smaller;
            }
        }

        return $"{table}\n{(await TryAsync(check, table, seed))?.Message ?? "It did not fail again."}";
    }
}
