using System.Text.RegularExpressions;

namespace Compat.Cluster.Tests;

/// <summary>
/// Whole clusters in virtual time (tests/simulation): the fixed seeds pass.
/// A seed that fails says how to run it again.
/// </summary>
[Trait("Needs", "Time")]
public partial class SimulationTests
{
    /// <summary>Three brokers with all clients and the usual settings.</summary>
    internal const string NoChoices = "others=off";

    private const int SeedsPerRound = 16;

    [Fact]
    public async Task Nothing_is_lost_doubled_or_reordered()
    {
        int[] seeds = TestSeeds.Select(quick: SeedsPerRound / 2, all: FaultScale.Rounds(SeedsPerRound), first: 1);

        (int exitCode, string text) = await RunAsync(["--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains($"seed {seeds[^1]}: ok;", text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_seeds_that_once_failed_pass()
    {
        (int exitCode, string text) = await RunAsync(["--kept"]);

        Assert.True(exitCode == 0, text);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_printed_choices_repeat_a_seed_in_another_process()
    {
        (int exitCode, string first) = await RunAsync(["--seed", "37", "--set", "scenario=off,brokers=3,haste=4,num.replica.fetchers=3", "--twice"]);
        Assert.True(exitCode == 0, first);
        Match run = DigestAndChoices().Match(first);
        Assert.True(run.Success, first);

        (_, string second) = await RunAsync(["--seed", "37", "--set", run.Groups["choices"].Value]);

        Assert.Contains(run.Value, second, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_choice_is_refused_with_the_known_ones()
    {
        (int exitCode, string text) = await RunAsync(["--set", "borkers=1"]);

        Assert.Equal(2, exitCode);
        Assert.Contains("borkers=1 sets no choice.", text, StringComparison.Ordinal);
        Assert.Contains("brokers: 1|5 in 35 %", text, StringComparison.Ordinal);
    }

    internal static async Task<(int ExitCode, string Text)> RunAsync(string[] arguments)
    {
        (int exitCode, string text, string error) = await ChildProcess.RunAsync("dotnet", [Path.Combine(Paths.Output, "Compat.Simulation.dll"), .. arguments])
            ?? throw new InvalidOperationException("dotnet does not start");
        // So that every run of the tests says how many seeds it has tried.
        TestContext.Current.SendDiagnosticMessage($"simulation {string.Join(' ', arguments)}: {text.Split('\n', StringSplitOptions.RemoveEmptyEntries).LastOrDefault() ?? error}");
        return (exitCode, text + error);
    }

    [GeneratedRegex("digest [0-9a-f]+; (?<choices>[^;]+);")]
    private static partial Regex DigestAndChoices();
}
