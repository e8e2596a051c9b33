using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Invariants;
using Compat.Simulation.Time;

namespace Compat.Simulation.Compaction;

/// <summary>The last check of the compacted topics: the replicas agree, and their expired tombstones and markers go.</summary>
internal sealed class CompactionCheck(SimulationContext context, Driver driver, CommittedRecordsNeverChange committed, OwnHorizons horizons)
{
    // The trickle takes 20 virtual seconds.
    private static readonly Choice Trickle = new("trickle", 15);

    // A marker needs several compactions on each replica: after its records are removed, for its horizon, and for itself.
    private static readonly TimeSpan ShrinkPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TricklePatience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan BetweenLooksAtLeftovers = TimeSpan.FromMilliseconds(500);

    private readonly ReplicaTables _tables = new(context, committed);

    public async Task RunAsync()
    {
        await CheckTablesAsync();

        // A clock that was ahead has left horizons in the future, and a broker distrusts its clock for an hour after a jump.
        if (context.HasMovedClocks)
        {
            return;
        }

        // A log without other replicas is compacted only after writes, as in Kafka. The hasty cleaner treats every log so.
        if (context.Brokers.Count == 1 || context.Mutant == Mutant.HastyCleaner)
        {
            return;
        }

        if (context.Choices.Has(Trickle))
        {
            await driver.CompleteAsync(new TombstoneTrickle(context).RunAsync(), TricklePatience, "the last tombstones were acknowledged");
        }

        TimeSpan end = context.Timeline.Elapsed + ShrinkPatience;
        while (_tables.FindLeftover(horizons) is { } leftover)
        {
            if (context.Timeline.Elapsed >= end)
            {
                throw new SimulationException($"{ShrinkPatience.TotalSeconds} s passed before the expired tombstones and markers were removed: {leftover}");
            }

            await driver.PassAsync(BetweenLooksAtLeftovers);
        }

        await CheckTablesAsync();
    }

    private async Task CheckTablesAsync()
    {
        await driver.StabilizeAsync(Driver.Patience, "before the tables were compared");
        committed.LookAgain();
        driver.CheckInvariants();
        _tables.Check();
    }
}
