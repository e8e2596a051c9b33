using Compat.Simulation.Choosing;
using Compat.Simulation.Compaction;
using Compat.Wire.Messages;

namespace Compat.Simulation.Clients;

/// <summary>Turns flushes on and off during random faults: at each start of a broker, as the brokers' default, and as a topic's setting.</summary>
internal sealed class FlushChanges : IPart
{
    private static readonly Choice Changing = new("flush-changes", 40);
    private static readonly string[] Topics = [SimulationContext.Topic, SimulationContext.Payments, TableWrites.Topic];

    private readonly SimulationContext _context;

    public FlushChanges(SimulationContext context)
    {
        _context = context;
        var random = new Random(context.Seed * 6_007);
        context.Brokers.ForEach(broker => broker.StartsWithFlushes = () => random.Next(2) == 0);
    }

    /// <summary>The faults of such a seed go only as far as they may without flushes.</summary>
    public static bool IsChosen(Plan plan) => !plan.IsFlushed && plan.Choices.Has(Changing);

    public async Task RunAsync()
    {
        var client = new ClusterClient(_context, _context.NextClient(), "flusher");
        while (!_context.IsEnding)
        {
            await client.PauseAsync(100, 3_000);
            bool? flushes = FlushSettings.Draw(client.Random);
            IncrementalAlterConfigsRequest change = client.Random.Next(2) == 0
                ? FlushSettings.OfAllBrokers(flushes)
                : FlushSettings.OfTopic(Topics[client.Random.Next(Topics.Length)], flushes);
            (await client.AskAnyAsync(ClusterClient.Request(change))).Dispose();
        }
    }

    /// <summary>The checks of the topics cover it.</summary>
    public Task CheckAsync(Driver driver) => Task.CompletedTask;
}
