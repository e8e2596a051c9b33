namespace Compat.Cluster.Tests;

/// <summary>Damaged disks in a cluster (tests/simulation/Damage). They run in virtual time, so the machine's load cannot change a result.</summary>
[Trait("Needs", "Time")]
public class DamageTests
{
    [Theory]
    [InlineData("damage", 20)]
    [InlineData("double-damage", 30)]
    [InlineData("single-damage", 60)]
    public async Task No_answer_is_wrong_and_no_record_is_lost_that_another_replica_had(string scenario, int count)
    {
        int[] seeds = TestSeeds.Select(quick: count / 10, all: FaultScale.Rounds(count), first: 1);

        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", $"scenario={scenario}", "--seed", $"{seeds[0]}", "--seeds", $"{seeds.Length}"]);

        Assert.True(exitCode == 0, text);
        Assert.Contains($"{seeds.Length} seeds, 0 failed", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1,2", "scenario=damage,harm=Bit,harm-file=.log,harm-topic=_schemas")]
    [InlineData("1,2", "scenario=damage,harm=Bit,harm-file=.log,harm-topic=__transaction_state")]
    [InlineData("1,2", "scenario=damage,harm=Bit,harm-file=.log,harm-topic=__consumer_offsets,harm-time=StoppedLast,ending=Stop")]
    [InlineData("1", "scenario=damage,harm=Bit,harm-time=UnfetchedSnapshot,own-controller=off")]
    [InlineData("1,2", "scenario=damage,harm=Missing,harm-file=.txnindex,harm-time=Running")]
    [InlineData("1,2,3,4", "scenario=single-damage,harm=Bit,harm-file=.log,harm-topic=__transaction_state,ending=Stop,harm-running=off")]
    [Trait("Runs", "Weekly")]
    public async Task Rare_damage_gives_no_wrong_answer(string seeds, string choices)
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(["--set", choices, "--seed", seeds]);

        Assert.True(exitCode == 0, text);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_election_of_the_last_leader_without_questions_is_found()
    {
        (int exitCode, string text) = await SimulationTests.RunAsync(
            ["--set", "scenario=damage,harm=FolderReturn,backup=Empty,harm-topic=payments", "--mutant", "blind-election", "--seeds", "200", "--until-failure"]);

        Assert.True(exitCode == 1, text);
        Assert.Matches("FAILED seed .*a record is missing", text);
    }
}
