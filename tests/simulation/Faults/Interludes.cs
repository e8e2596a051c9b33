using Compat.Simulation.Choosing;
using Compat.Simulation.Nodes;

namespace Compat.Simulation.Faults;

/// <summary>Faults that need a whole cluster. The nemesis rests during them, in the middle of its time.</summary>
internal sealed class Interludes(SimulationContext context, Driver driver, Nemesis nemesis)
{
    private static readonly Choice NewDisk = new("new-disk", 30, "both", "both", "second");
    private static readonly Choice QuickDisk = new("quick-disk", 60);
    private static readonly Choice Diverging = new("diverging", 60);

    // The controller must have noticed the last faults, or the cluster only seems whole.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(3);

    // Until the broker is fenced, an empty second disk counts as one that is not mounted.
    private static readonly TimeSpan UntilFenced = TimeSpan.FromSeconds(7);

    /// <summary>Lets the time of faults pass, with the seed's interludes.</summary>
    public async Task PassAsync(TimeSpan troubled)
    {
        Func<Task>[] interludes = [.. Choose()];
        if (interludes is [])
        {
            await driver.PassAsync(troubled);
            return;
        }

        await driver.PassAsync(troubled / 3);
        nemesis.Heal();
        context.Voters?.IsResting = true;
        await driver.PassAsync(Rest);
        foreach (Func<Task> interlude in interludes)
        {
            await MakeQuorumWholeAsync();
            await driver.SettleAsync(Driver.Patience, "before an interlude");
            await interlude();
        }

        context.Voters?.IsResting = false;
        nemesis.Resume();
        await driver.PassAsync(troubled / 3);
    }

    private IEnumerable<Func<Task>> Choose()
    {
        if (context.Unclean is { } topic && context.Choices.Has(Diverging))
        {
            yield return new DivergingReplicas(context, driver, nemesis, topic).RunAsync;
        }

        if (context.Brokers.Count >= 3 && context.Choices.Pick(NewDisk) is { } disks)
        {
            yield return () => ReplaceDisksAsync(areBoth: disks == "both" || !context.Plan.HasSecondDisk);
        }

        // It comes last, because the others need a quorum that can spare a voter.
        if (LostBrokers.IsChosen(context.Plan))
        {
            yield return new LostBrokers(context, driver).RunAsync;
        }
    }

    private Task MakeQuorumWholeAsync() => context.Voters?.MakeWholeAsync(driver) ?? Task.CompletedTask;

    private async Task ReplaceDisksAsync(bool areBoth)
    {
        var random = new Random(context.Seed * 3_571);
        SimulatedBroker broker = context.Brokers[random.Next(context.Brokers.Count)];
        context.Story.Tell("nemesis", $"{(areBoth ? "all disks" : "the second disk")} of {broker.Id} replaced");
        broker.LosePower();
        broker.ReplaceDisks(areBoth);
        bool isQuick = areBoth && context.Choices.Has(QuickDisk);
        await driver.PassAsync(isQuick ? TimeSpan.FromMilliseconds(20 + random.Next(2_000)) : UntilFenced);
        if (areBoth)
        {
            context.Voters?.BeforeStartWithNewDisk(broker.Id);
        }

        broker.Start();
        await driver.UntilAsync(() => broker.Ready is not null, Driver.Patience, $"node {broker.Id} was ready with a new disk");
        await MakeQuorumWholeAsync();
        await driver.SettleAsync(Driver.Patience, "after a new disk");
        Reach.Mark("model: a new disk was filled");
    }
}
