namespace Compat.Cluster.Tests;

/// <summary>
/// Whole clusters in virtual time (tests/simulation): the fixed seeds pass.
/// A seed that fails says how to run it again.
/// </summary>
[Trait("Needs", "Time")]
public class SimulationTests
{
    // Every fourth seed begins with the outage check.
    private const int FirstSeed = 4;

    // These seeds have failed. A change of the workload changes what a seed does, so the old ones have successors.
    // The model took a repeated assignment for an unsettled group.
    private const string RepeatedAssignment = "900002,900003,900050";
    private const string RepeatedAssignmentWithCleaner = "37";

    // The broker logged a truncation during a response as an unexpected exception.
    private const string TruncatedResponse = "900469,900518";
    private const string TruncatedResponseWithFlushes = "910075";

    // An idle replica kept its expired tombstones after a power loss.
    private const string ForgottenHorizon = "17";

    // A copy of a compacted log began a leader epoch too late, so a follower kept uncommitted records.
    private const string LateEpoch = "485874123";

    // The cleaning limit covered an unflushed segment, so recovery took its loss for a gap of compaction.
    private const string LostSegment = "849180647,849180758";

    // The model expected a single broker to compact without writes.
    private const string IdleSingleBroker = "919794569";

    [Theory]
    [InlineData($"{RepeatedAssignment},{TruncatedResponse},{ForgottenHorizon},{LostSegment}")]
    [InlineData(TruncatedResponseWithFlushes, "--flush")]
    [InlineData(LateEpoch, "--brokers", "5")]
    [InlineData(IdleSingleBroker, "--brokers", "1", "--flush")]
    public async Task Nothing_is_lost_doubled_or_reordered(string failedSeeds, params string[] arguments)
    {
        int count = FaultScale.Rounds(1);
        int[] seeds = TestSeeds.Select(quick: count, all: count, FirstSeed);
        int total = failedSeeds.Split(',').Length + seeds.Length;

        (int exitCode, string text) = await RunAsync([.. arguments, "--seed", $"{failedSeeds},{seeds[0]}", "--seeds", $"{total}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains($"{total} seeds, 0 failed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_seed_always_gives_the_same_run()
    {
        (int exitCode, string text) = await RunAsync(["--seed", RepeatedAssignmentWithCleaner, "--twice"]);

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
