namespace Compat.Cluster.Tests;

/// <summary>The simulation finds each deliberate mistake. As a separate class, this runs beside <see cref="SimulationTests"/>.</summary>
[Trait("Needs", "Time")]
public class SimulationMutantTests
{
    [Theory]
    [InlineData("no-idempotence")]
    [InlineData("lying-flush", "--flush")]
    [InlineData("old-epoch")]
    [InlineData("unstable-reads")]
    [InlineData("early-offsets")]
    [InlineData("forgotten-markers")]
    [InlineData("early-release")]
    [InlineData("late-commits")]
    [InlineData("shared-locks")]
    [InlineData("silent-acknowledgements")]
    [InlineData("uncounted-deliveries")]
    [InlineData("swallowed-records")]
    public async Task A_mistake_is_found(string mutant, params string[] arguments)
    {
        (int exitCode, string text) =
            await SimulationTests.RunAsync([.. arguments, "--mutant", mutant, "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
    }

    [Theory]
    [InlineData("throwing-heartbeat", "BrokerHeartbeat")]
    [InlineData("throwing-produce", "Produce")]
    [InlineData("throwing-offset-commit", "OffsetCommit")]
    public async Task One_unexpected_exception_fails_a_seed(string mutant, string api)
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(["--mutant", mutant]);

        Assert.True(exitCode == 1, text);
        Assert.Matches($"FAILED seed 1: unexpected exception: .*Planted in {api}", text);
    }
}
