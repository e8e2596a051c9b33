namespace Compat.Cluster.Tests;

/// <summary>Power cuts of whole clusters (tests/simulation/PowerCuts). They run in virtual time, so the machine's load cannot change a result.</summary>
[Trait("Needs", "Time")]
public class PowerCutTests
{
    private const int AllSeeds = 5;

    [Theory]
    [InlineData("1", "--flush")]
    [InlineData("3", "--flush")]
    [InlineData("1", "--flush-topic", Traits = ["Runs", "Weekly"])]
    [InlineData("3", "--flush-topic", Traits = ["Runs", "Weekly"])]
    [InlineData("1", "--flush-all-topics", Traits = ["Runs", "Weekly"])]
    public Task With_flushes_nothing_acknowledged_is_missing(string brokers, string flush) => PassAsync("--power-cuts", "--brokers", brokers, flush);

    [Theory]
    [InlineData("1")]
    [InlineData("3")]
    public Task Without_flushes_every_new_record_is_delivered_and_decoded(string brokers) => PassAsync("--power-cuts", "--brokers", brokers);

    // In the first two, a replica compacted before the others had flushed. In the third, followers could not pass a hole at their leader's end.
    [Fact]
    public async Task Compacted_replicas_agree_after_a_cut()
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, "--power-cuts", "--brokers", "3", "--seed", "606433381,606433420,30"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains("3 seeds, 0 failed", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "2 seeds, 0 failed")]
    [InlineData(1, "has lost a commit that all replicas had flushed", "--mutant", "unflushed-replacements")]
    public async Task A_follower_may_compact_only_after_the_others_have_flushed(int expectedExitCode, string outcome, params string[] arguments)
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(
            ["--set", $"{SimulationTests.NoChoices},cluster-mishap=EagerFollower", "--cluster-mishaps", "--seeds", "2", .. arguments]);

        Assert.True(exitCode == expectedExitCode, text);
        Assert.Contains(outcome, text, StringComparison.Ordinal);
    }

    [Fact]
    public Task Offline_partitions_lagging_replicas_slow_coordinators_and_commits_beyond_the_end_cause_no_repair() => PassAsync("--false-alarms");

    [Fact]
    [Trait("Runs", "Weekly")]
    public Task Missing_rights_elections_reassignments_and_late_responses_cause_no_repair() => PassAsync("--lossless");

    [Theory]
    [InlineData("1")]
    [InlineData("3")]
    public Task A_producer_that_survives_a_loss_commits_only_whole_transactions(string brokers) => PassAsync("--torn-transactions", "--brokers", brokers);

    [Theory]
    [InlineData("no-offset-repair", "skips [0-9]+ new records")]
    [InlineData("no-transaction-repair", "before read_committed consumers")]
    [InlineData("no-epoch-repair", "a transaction failed|acknowledged records are missing")]
    [InlineData("unflushed-schemas", "schema id")]
    [InlineData("lying-flush", "acknowledged records are missing|has lost its commit|wrong checksum|record batch header|before read_committed consumers", "--flush")]
    [InlineData("unflushed-offsets", "has lost its commit", "--flush-topic")]
    [InlineData("unflushed-transactions", "needed a repair|records are|part of a transaction|has lost its commit", "--flush")]
    [InlineData("unflushed-markers", "needed a repair|records are|part of a transaction|has lost its commit|before read_committed consumers", "--flush")]
    [InlineData("unflushed-deletions", "deleted records are back", "--flush")]
    [Trait("Runs", "Weekly")]
    public async Task A_removed_flush_or_repair_is_found(string mutant, string failure, params string[] arguments)
    {
        (int exitCode, string text) =
            await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, "--power-cuts", "--brokers", "1", .. arguments, "--mutant", mutant, "--seeds", "50", "--until-failure"]);

        Assert.True(exitCode == 1, text);
        Assert.Matches($"FAILED seed .*({failure})", text);
    }

    private static async Task PassAsync(params string[] arguments)
    {
        int[] seeds = TestSeeds.Select(quick: 1, all: FaultScale.Rounds(AllSeeds), first: 1);

        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", SimulationTests.NoChoices, .. arguments, "--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains($"{seeds.Length} seeds, 0 failed", text, StringComparison.Ordinal);
    }
}
