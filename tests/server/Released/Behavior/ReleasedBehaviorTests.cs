using System.Collections.Concurrent;
using Compat.Server.Tests.Released.Behavior.Cases;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>Compares the program with Recording.tsv. UPDATE_SNAPSHOTS=1 rewrites that file.</summary>
[Trait("Needs", "Time")]
public class ReleasedBehaviorTests
{
    private const int ConcurrentCases = 6;

    private static IEnumerable<string> AllNames => ToolCases.Concat(CheckCases.All()).Select(each => each.Name);

    private static IEnumerable<BehaviorCase> ToolCases =>
        [.. ControlCases.All(), .. FindingCases.All(), .. CommandCases.All(), .. SeedCases.All(), .. ReadCases.All(), .. WriteCases.All()];

    [Fact]
    public Task Commands_and_the_control_API_behave_as_recorded() => CompareAsync(ToolCases);

    [Fact]
    public async Task The_check_behaves_as_recorded()
    {
        await CheckCases.RequireClientAsync();
        await CompareAsync(CheckCases.All());
    }

    private static async Task CompareAsync(IEnumerable<BehaviorCase> cases)
    {
        using var program = new ObservedProgram();
        await program.StartAsync();
        (ConcurrentDictionary<string, Observation> observations, List<string> failures) = await RunAsync(program, cases);
        if (Environment.GetEnvironmentVariable("UPDATE_SNAPSHOTS") == "1")
        {
            Record(observations);
        }

        Dictionary<string, string> recorded = Recording.Read();
        failures.AddRange(recorded.Keys.Except(AllNames).Select(name => $"{name}\n    is recorded, but there is no such case"));
        foreach ((string name, Observation actual) in observations.OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            string expected = recorded.GetValueOrDefault(name, "nothing");
            string row = Recording.RowOf(actual);
            if (row != expected)
            {
                failures.Add($"{name}\n    recorded: {expected}\n    now:      {row}\n    messages: {actual.Messages.ReplaceLineEndings(" ")}");
            }
        }

        Assert.True(failures.Count == 0, $"If a change is intended, record it with UPDATE_SNAPSHOTS=1.\n{string.Join('\n', failures)}");
    }

    /// <summary>A case that has not run or finished keeps its row.</summary>
    private static void Record(ConcurrentDictionary<string, Observation> observations)
    {
        Dictionary<string, string> rows = Recording.Read();
        foreach ((string name, Observation observation) in observations)
        {
            rows[name] = Recording.RowOf(observation);
        }

        Recording.Write(rows.IntersectBy(AllNames, row => row.Key));
    }

    private static async Task<(ConcurrentDictionary<string, Observation>, List<string>)> RunAsync(ObservedProgram program, IEnumerable<BehaviorCase> cases)
    {
        ConcurrentDictionary<string, Observation> observations = [];
        ConcurrentQueue<string> failures = [];
        var options = new ParallelOptions { MaxDegreeOfParallelism = ConcurrentCases, CancellationToken = TestContext.Current.CancellationToken };
        await Parallel.ForEachAsync(cases, options, async (each, _) =>
        {
            try
            {
                observations[each.Name] = await each.RunAsync(program);
            }
            catch (Exception e)
            {
                // One failed case must not hide the results of the others.
                failures.Enqueue($"{each.Name}\n    did not finish: {e}");
            }
        });
        return (observations, [.. failures]);
    }
}
