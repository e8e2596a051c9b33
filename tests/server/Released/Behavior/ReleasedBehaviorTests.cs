using System.Collections.Concurrent;
using Compat.Server.Tests.Released.Behavior.Cases;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>Compares the program with the recordings of its releases, or records a release. The README beside this file has the rules.</summary>
[Trait("Needs", "Time")]
public class ReleasedBehaviorTests
{
    private const int ConcurrentCases = 6;

    internal static IEnumerable<BehaviorCase> AllCases => ToolCases.Concat(CheckCases.All());

    private static IEnumerable<BehaviorCase> ToolCases =>
        [.. ControlCases.All(), .. StrictCases.All(), .. CommandCases.All(), .. SeedCases.All(), .. ReadCases.All(), .. WriteCases.All()];

    [Fact]
    public Task Commands_and_the_control_API_behave_as_released() => CompareOrRecordAsync(ToolCases);

    [Fact]
    public async Task The_check_behaves_as_released()
    {
        await CheckCases.RequireClientAsync();
        await CompareOrRecordAsync(CheckCases.All());
    }

    private static Task CompareOrRecordAsync(IEnumerable<BehaviorCase> cases) =>
        Environment.GetEnvironmentVariable("COMPAT_RECORD_RELEASE") is { } binary ? RecordAsync(binary, cases) : CompareAsync(cases);

    private static async Task CompareAsync(IEnumerable<BehaviorCase> cases)
    {
        BehaviorRules rules = BehaviorFiles.ReadRules();
        var firstReleases = AllCases.ToDictionary(each => each.Name, each => each.Since);
        using var program = new ObservedProgram(Environment.GetEnvironmentVariable("COMPAT_COMPARE_BINARY"));
        await program.StartAsync();
        (ConcurrentDictionary<string, Observation> observations, List<string> failures) = await RunAsync(program, cases);
        foreach ((string name, Observation actual) in observations.OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            string[] breaks = [.. rules.FindBreaks(name, actual, firstReleases[name])];
            if (breaks.Length > 0)
            {
                failures.Add(string.Join("\n    ", [name, .. breaks, $"now: {actual.Result}", $"messages: {actual.Messages.ReplaceLineEndings(" ")}"]));
            }
        }

        Assert.True(failures.Count == 0, $"Restore the released behavior, or see tests/server/Released/Behavior/README.md.\n{string.Join('\n', failures)}");
    }

    /// <summary>Only missing rows are added, so that recording cannot hide a change.</summary>
    private static async Task RecordAsync(string binary, IEnumerable<BehaviorCase> cases)
    {
        using var program = new ObservedProgram(binary);
        var release = Version.Parse(await program.StartAsync());
        Dictionary<string, Observation> recorded = BehaviorFiles.ReadRecording(release);
        IEnumerable<BehaviorCase> missing = cases.Where(each => each.AppliesTo(release) && !recorded.ContainsKey(each.Name));
        (ConcurrentDictionary<string, Observation> added, List<string> failures) = await RunAsync(program, missing);
        BehaviorFiles.AddToRecording(release, added);
        Assert.True(failures.Count == 0, $"These cases are not recorded:\n{string.Join('\n', failures)}");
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
