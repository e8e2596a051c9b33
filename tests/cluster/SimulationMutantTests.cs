namespace Compat.Cluster.Tests;

/// <summary>The simulation finds each deliberate mistake. As a separate class, this runs beside <see cref="SimulationTests"/>.</summary>
[Trait("Needs", "Time")]
[Trait("Runs", "Weekly")]
public class SimulationMutantTests
{
    // Each search starts at a seed that is known to find the mistake, which only saves time.
    [Theory]
    [InlineData("no-idempotence", 1)]
    [InlineData("lying-flush", 2, "--flush")]
    [InlineData("old-epoch", 3)]
    [InlineData("unstable-reads", 1)]
    [InlineData("early-offsets", 3)]
    [InlineData("forgotten-markers", 5)]
    [InlineData("early-release", 1)]
    [InlineData("late-commits", 27)]
    [InlineData("shared-locks", 1)]
    [InlineData("silent-acknowledgements", 1)]
    [InlineData("uncounted-deliveries", 1)]
    [InlineData("swallowed-records", 1)]
    public async Task A_mistake_is_found(string mutant, int firstSeed, params string[] arguments)
    {
        (int exitCode, string text) =
            await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, .. arguments, "--mutant", mutant, "--seed", $"{firstSeed}", "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
    }

    [Theory]
    [InlineData("hasty-cleaner", 12)]
    [InlineData("dropped-latest", 1)]
    public async Task A_cleaner_that_changes_a_table_is_found(string mutant, int firstSeed)
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, "--mutant", mutant, "--seed", $"{firstSeed}", "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
        Assert.Matches("FAILED seed [0-9]+: ReplicaTables: .* for the key", text);
    }

    [Theory]
    [InlineData("throwing-heartbeat", "BrokerHeartbeat")]
    [InlineData("throwing-produce", "Produce")]
    [InlineData("throwing-offset-commit", "OffsetCommit")]
    public async Task One_unexpected_exception_fails_a_seed(string mutant, string api)
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, "--mutant", mutant]);

        Assert.True(exitCode == 1, text);
        Assert.Matches($"FAILED seed 1: unexpected exception: .*Planted in {api}", text);
    }
}
