using Compat.Brokers.Hosting;
using Compat.Simulation.Compaction;
using Compat.Simulation.Network;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;

namespace Compat.Simulation.PowerCuts;

/// <summary>A cluster whose faults and clients follow a script.</summary>
internal abstract class ScriptedRun : ISeedRun
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private readonly Timeline _timeline = new();
    private readonly SimulatedCleaners _cleaners;

    protected ScriptedRun(int seed, Arguments arguments, params string[] settings)
    {
        Random = new Random(seed);
        Story = new Story(_timeline, arguments.IsVerbose ? Console.Out : null);
        var network = new SimulatedNetwork(_timeline, new Random(Random.Next()));
        Context = new SimulationContext
        {
            Seed = seed,
            Timeline = _timeline,
            Network = network,
            Story = Story,
            Mutant = arguments.Mutant,
            Brokers = [.. Enumerable.Range(1, arguments.Brokers).Select(NewBroker)],
        };
        _cleaners = new SimulatedCleaners(Context);

        SimulatedBroker NewBroker(int id) =>
            new(id, _timeline, network, new Random(Random.Next()), Story, [.. Settings(id, arguments), .. settings], IsNeverFlushed, distort: null)
            {
                Repairs = Repairs.All & ~RemovedRepair(arguments.Mutant),
                OnExit = (_, reason) => Story.Tell($"node {id}", reason),
            };

        bool IsNeverFlushed(string path) => RemovedFlush(arguments.Mutant) is { } name && path.Contains(name, StringComparison.Ordinal);
    }

    public Story Story { get; }

    public string Summary => $"{_timeline.Count} occurrences in {_timeline.Elapsed.TotalSeconds:F0} s, {Story.Repairs} repairs, {_cleaners.Runs} compactions, digest {_timeline.Digest:x16}";

    protected SimulationContext Context { get; }

    protected Random Random { get; }

    public async Task<string?> RunAsync()
    {
        try
        {
            await RunScriptAsync();
            return null;
        }
        catch (SimulationException failure)
        {
            return failure.Message;
        }
    }

    protected static void Require(bool condition, string failure)
    {
        if (!condition)
        {
            throw new SimulationException(failure);
        }
    }

    protected abstract Task RunScriptAsync();

    /// <summary>Starts the stopped brokers at different times, and waits until all are ready.</summary>
    protected async Task StartAsync()
    {
        foreach (SimulatedBroker broker in Context.Brokers.Where(broker => !broker.IsRunning).OrderBy(_ => Random.Next()))
        {
            broker.Start();
            await PassAsync(Random.Next(300));
        }

        await UntilAsync(() => Context.Brokers.All(broker => broker.Ready is not null), "all brokers were ready");
    }

    protected Task PassAsync(int milliseconds)
    {
        bool hasPassed = false;
        _timeline.After(TimeSpan.FromMilliseconds(milliseconds), null, () => hasPassed = true);
        return UntilAsync(() => hasPassed, "time passed");
    }

    protected async Task CompleteAsync(Task requests, string what)
    {
        await UntilAsync(() => requests.IsCompleted, what);
        await requests;
    }

    protected async Task UntilAsync(Func<bool> condition, string what)
    {
        TimeSpan end = _timeline.Elapsed + Patience;
        while (!condition())
        {
            if (_timeline.Elapsed >= end || !await _timeline.StepAsync())
            {
                throw new SimulationException($"{Patience.TotalSeconds} s passed before {what}");
            }
        }
    }

    private static Repairs RemovedRepair(Mutant mutant) => mutant switch
    {
        Mutant.NoOffsetRepair => Repairs.Offsets,
        Mutant.NoTransactionRepair => Repairs.Transactions,
        Mutant.NoEpochRepair => Repairs.ProducerEpochs,
        _ => Repairs.None,
    };

    private static string? RemovedFlush(Mutant mutant) => mutant switch
    {
        Mutant.LyingFlush => Application.Replicated,
        Mutant.UnflushedOffsets => "__consumer_offsets",
        Mutant.UnflushedTransactions => "__transaction_state",
        Mutant.UnflushedSchemas => "_schemas",
        Mutant.UnflushedDeletions => "log-start-offset",
        _ => null,
    };

    private static string[] Settings(int id, Arguments arguments) =>
    [
        .. SimulatedBroker.ClusterSettings(id, arguments.Brokers),
        "log.dirs=/data",
        $"min.insync.replicas={Math.Min(SimulationContext.MinInSync, arguments.Brokers)}",
        "offsets.topic.num.partitions=3",
        "share.coordinator.state.topic.num.partitions=2",
        "transaction.state.log.num.partitions=3",
        .. arguments.IsFlushed ? ["log.flush.interval.messages=1"] : Array.Empty<string>(),
    ];
}
