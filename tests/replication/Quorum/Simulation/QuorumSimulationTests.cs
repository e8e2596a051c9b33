using Compat.Replication.Quorum.Core;
using Compat.Replication.Tests.Quorum.Core;

namespace Compat.Replication.Tests.Quorum.Simulation;

/// <summary>Seeds of <see cref="QuorumSimulation"/>. A single seed also prints its events.</summary>
public sealed class QuorumSimulationTests(ITestOutputHelper output)
{
    private const int SeedsForMutants = 500;
    private const int AllSeeds = 2 * SeedsForMutants;
    private const int SeedsForSlowDisks = 40;

    [Fact]
    [Trait("Needs", "Time")]
    public void No_seed_breaks_an_invariant()
    {
        int[] seeds = TestSeeds.Select(quick: 50, all: AllSeeds);
        if (seeds is [int seed])
        {
            new QuorumSimulation(seed) { Trace = output.WriteLine }.Run();
            return;
        }

        long committed = 0;
        Parallel.ForEach(seeds, each =>
        {
            var simulation = new QuorumSimulation(each);
            try
            {
                simulation.Run();
            }
            catch (Exception e)
            {
                throw TestSeeds.Failure(each, new InvalidOperationException($"At {simulation.NowMs} ms: {e.Message}", e));
            }
            Interlocked.Add(ref committed, simulation.Committed.History.Count);
        });
        output.WriteLine($"{seeds.Length} seeds of the quorum, {committed} batches committed, no invariant broken");
    }

    [Fact]
    public void A_follower_that_truncates_during_a_flush_fetches_again()
    {
        const int Seed = 794419787;

        Assert.Null(Record.Exception(() => new QuorumSimulation(Seed).Run()));
    }

    [Theory]
    [InlineData(20, 5_000)]
    [InlineData(300, 20_000)]
    [InlineData(1_200, 45_000)]
    [InlineData(3_000, 90_000)]
    [Trait("Needs", "Time")]
    public void Disks_that_take_longer_than_an_election_only_delay_it(int flushMs, int mostMs)
    {
        long[] elected = [.. Enumerable.Range(0, SeedsForSlowDisks).Select(seed => new QuorumSimulation(seed) { SlowFlushMs = flushMs }.RunUntilLed(mostMs, steadyMs: 10 * flushMs)).Order()];

        output.WriteLine($"With flushes of {flushMs} ms there is a leader after {elected[elected.Length / 2]} ms (median), {elected[^1]} ms at most");
    }

    [Fact]
    [Trait("Needs", "Time")]
    [Trait("Runs", "Weekly")]
    public void A_broken_rule_is_noticed_within_some_seeds()
    {
        QuorumRules[] mutants =
        [
            new FetchesBeforeFlush(), new LeaderCountsUnflushed(), new HalfIsEnough(),
            new CountsOnlyCommittedVoters(), new KeepsCutVoters(), new ForgetsVotersOfSnapshots(), new LeavesBeforeItIsCommitted(), new StandsOnlyWithAVote(),
        ];
        foreach (QuorumRules mutant in mutants)
        {
            int noticed = Enumerable.Range(0, SeedsForMutants).FirstOrDefault(seed => Record.Exception(() => new QuorumSimulation(seed, mutant).Run()) is not null, -1);
            Assert.True(noticed >= 0, $"{SeedsForMutants} seeds do not notice {mutant.GetType().Name}.");
            output.WriteLine($"{mutant.GetType().Name} is noticed by seed {noticed}");
        }
    }
}
