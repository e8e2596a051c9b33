namespace Compat.Cluster.Tests;

/// <summary>Damaged disks in a cluster (tests/simulation/Damage). They run in virtual time, so the machine's load cannot change a result.</summary>
[Trait("Needs", "Time")]
public class DamageTests
{
    [Theory]
    [InlineData("damage", 120)]
    [InlineData("double-damage", 30)]
    public async Task No_record_is_lost_that_another_replica_had(string scenario, int count)
    {
        int[] seeds = TestSeeds.Select(quick: count / 10, all: FaultScale.Rounds(count), first: 1);

        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", $"scenario={scenario}", "--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains($"{seeds.Length} seeds, 0 failed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_election_of_the_last_leader_without_questions_is_found()
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(
            ["--set", "scenario=damage,harm=MissingFolder", "--mutant", "blind-election", "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
        Assert.Matches("FAILED seed .*(that were written|lacks records)", text);
    }
}
