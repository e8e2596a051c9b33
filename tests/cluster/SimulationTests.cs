namespace Compat.Cluster.Tests;

/// <summary>
/// Whole clusters in virtual time (tests/simulation): the first seeds pass.
/// A seed that fails says how to run it again.
/// </summary>
[Trait("Needs", "Time")]
public class SimulationTests
{
    private const int SeedsOfEach = 4;

    [Theory]
    [InlineData("--brokers", "3")]
    [InlineData("--brokers", "3", "--flush")]
    public async Task Nothing_is_lost_doubled_or_reordered(params string[] arguments)
    {
        int count = FaultScale.Rounds(SeedsOfEach);
        int[] seeds = TestSeeds.Select(quick: count, all: count, first: 1);

        (int exitCode, string text) = await RunAsync([.. arguments, "--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains(" seeds, 0 failed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_seed_always_gives_the_same_run()
    {
        (int exitCode, string text) = await RunAsync(["--seed", "7", "--twice"]);

        Assert.True(exitCode == 0, text);
    }

    internal static async Task<(int ExitCode, string Text)> RunAsync(string[] arguments)
    {
        (int exitCode, string text, string error) = await ChildProcess.RunAsync("dotnet", [Path.Combine(Paths.Output, "Compat.Simulation.dll"), .. arguments])
            ?? throw new InvalidOperationException("dotnet does not start");
        // So that every run of the tests says how many seeds it has tried.
        TestContext.Current.SendDiagnosticMessage($"simulation {string.Join(' ', arguments)}: {text.Split('\n', StringSplitOptions.RemoveEmptyEntries).LastOrDefault() ?? error}");
        return (exitCode, text + error);
    }
}
