using Compat.Brokers.Hosting;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Compaction;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Network;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire.Records;

namespace Compat.Simulation.PowerCuts;

/// <summary>A cluster whose faults and clients follow a script.</summary>
internal abstract class ScriptedRun : ISeedRun
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(40);

    private readonly Timeline _timeline = new();
    private readonly SimulatedCleaners _cleaners;
    private Task? _failedClient;

    protected ScriptedRun(Plan plan, params string[] settings)
    {
        Random = new Random(plan.Seed);
        Story = new Story(_timeline, plan.IsVerbose ? Console.Out : null);
        var network = new SimulatedNetwork(_timeline, new Random(Random.Next()));
        Context = new SimulationContext
        {
            Plan = plan,
            Timeline = _timeline,
            Network = network,
            Story = Story,
            Brokers = [.. Enumerable.Range(1, plan.Brokers).Select(NewBroker)],
        };
        _cleaners = new SimulatedCleaners(Context);

        SimulatedBroker NewBroker(int id) =>
            new(id, _timeline, network, new Random(Random.Next()), Story, [.. Settings(id, plan), .. settings], path => SkipsFlush(id, path), distort: null)
            {
                Repairs = Repairs.All & ~RemovedRepair(plan.Mutant),
                OnExit = (_, reason) => Story.Tell($"node {id}", reason),
            };

        bool SkipsFlush(int id, string path) => plan.Mutant == Mutant.UnflushedMarkers
            ? EndsWithMarker(Context!.Brokers[id - 1], path)
            : RemovedFlush(plan.Mutant) is { } name && path.Contains(name, StringComparison.Ordinal);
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

    /// <summary>Fails the run as soon as a client fails that runs beside the script.</summary>
    protected void Watch(Task client) =>
        _ = client.ContinueWith(failed => _failedClient ??= failed, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);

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

    protected Task UntilAsync(Func<bool> condition, string what) => UntilAsync(condition, () => what);

    protected async Task UntilAsync(Func<bool> condition, Func<string> what)
    {
        TimeSpan end = _timeline.Elapsed + Patience;
        while (!condition())
        {
            if (_timeline.Elapsed >= end || !await _timeline.StepAsync())
            {
                throw new SimulationException($"{Patience.TotalSeconds} s passed before {what()}");
            }

            await (_failedClient ?? Task.CompletedTask);
        }
    }

    private static Repairs RemovedRepair(Mutant mutant) => mutant switch
    {
        Mutant.NoOffsetRepair => Repairs.Offsets,
        Mutant.NoTransactionRepair => Repairs.Transactions,
        Mutant.NoEpochRepair => Repairs.ProducerEpochs,
        Mutant.BlindElection => Repairs.Replicas,
        _ => Repairs.None,
    };

    private static bool EndsWithMarker(SimulatedBroker broker, string path)
    {
        if (!path.EndsWith(".log", StringComparison.Ordinal) || path.Contains(TopicName.ClusterMetadata, StringComparison.Ordinal) || !broker.Disk.FileExists(path))
        {
            return false;
        }

        bool isMarker = false;
        foreach (RecordBatch batch in new RecordBatches(new BrokerFiles(broker).Read(path)))
        {
            isMarker = batch.IsControl;
        }

        return isMarker;
    }

    private static string? RemovedFlush(Mutant mutant) => mutant switch
    {
        Mutant.LyingFlush => Application.Replicated,
        Mutant.UnflushedOffsets => "__consumer_offsets",
        Mutant.UnflushedTransactions => "__transaction_state",
        Mutant.UnflushedSchemas => "_schemas",
        Mutant.UnflushedDeletions => "log-start-offset",
        _ => null,
    };

    private static string[] Settings(int id, Plan plan) =>
    [
        .. SimulatedBroker.ClusterSettings(id, plan),
        $"log.dirs={SimulatedBroker.FirstDisk}",
        $"min.insync.replicas={Math.Min(plan.MinInSync, plan.Brokers)}",
        "offsets.topic.num.partitions=3",
        "share.coordinator.state.topic.num.partitions=2",
        "transaction.state.log.num.partitions=3",
    ];
}
