using System.Globalization;
using Compat.Log.Cleaning;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Compaction;
using Compat.Simulation.Damage.Witnesses;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage;

/// <summary>A run in which the seed damages one node's disk, and clients check every answer.</summary>
internal abstract class WitnessedRun : MishapRun
{
    protected const int CheckMs = 500;

    protected static readonly TopicPartition Payments = new(Application.Replicated, 0);

    private const int ShortestFillMs = 4_000;
    private const int LongestFillMs = 9_000;
    private const int YoungCopyMs = 1_000;
    private const int EagerMs = 1_000;

    // A tombstone goes in the second compaction after its segment is closed, and after those of the other replicas.
    private const int CompactionsMs = 2_500;

    private static readonly Choice Kind = new(
        "harm",
        100,
        [
            .. Enum.GetNames<Harm>(), nameof(Harm.Bit), nameof(Harm.Bit), nameof(Harm.Digit), nameof(Harm.Digit), nameof(Harm.FolderReturn), nameof(Harm.NodeReturn),
            nameof(Harm.NodeReturn),
        ]);

    private static readonly Choice End = new("ending", 100, Enum.GetNames<Ending>());
    private static readonly Choice Copy = new(
        "backup", 100, [.. Enum.GetNames<CopyTime>(), nameof(CopyTime.Running), nameof(CopyTime.Running), nameof(CopyTime.Running), nameof(CopyTime.Stopped)]);

    // The node has had an earlier run.
    private static readonly Choice Restarted = new("restarted", 40);
    private static readonly Choice DeleteRetentionMs = new("tombstone-ms", 100, "300", "300", "1500");
    private static readonly Choice Idle = new("idle-log", 50);

    // By default, the recovery points are stored once a minute.
    private static readonly Choice EarlyCheckpoints = new("early-checkpoints", 60);

    private readonly TimeSpan _fillEnd;
    private readonly int _deleteRetentionMs;
    private Injury? _injury;

    protected WitnessedRun(Plan plan, params string[] settings)
        : base(plan, [.. Settings(plan), .. settings])
    {
        _deleteRetentionMs = DeleteRetentionOf(plan);
        Ledgers =
        [
            new Ledger(Payments),
            new Ledger(new TopicPartition(Application.Replicated, 1)) { IsTrimmed = true },
            new Ledger(new TopicPartition(TableWrites.Topic, 0), TimeSpan.FromMilliseconds(_deleteRetentionMs)),
        ];
        Clients = new Audience(
        [
            .. Ledgers.Select<Ledger, Func<Witness>>(ledger => () => new RecordWitness(Context, ledger)),
            () => new ShareWitness(Context, Ledgers[0]),
            () => new OffsetWitness(Context, Payments),
            () => new EpochWitness(Context),
            () => new SchemaWitness(Context),
        ], Watch);
        Victim = Context.Brokers[Random.Next(Context.Brokers.Count)];
        Backup = new Backup(Context, Victim, new Random(Random.Next()));
        int fillMs = Random.Next(ShortestFillMs, LongestFillMs);
        _fillEnd = TimeSpan.FromMilliseconds(fillMs);
        if (Pick<CopyTime>(Copy) is CopyTime.Running or CopyTime.Young)
        {
            Backup.Schedule(_fillEnd - TimeSpan.FromMilliseconds(Random.Next(Pick<CopyTime>(Copy) == CopyTime.Young ? YoungCopyMs : fillMs)));
        }
    }

    protected enum Ending
    {
        Stop,
        Kill,
        PowerLoss,
    }

    private enum CopyTime
    {
        Running,

        /// <summary>The node runs, and the damage follows within a second.</summary>
        Young,
        Stopped,

        /// <summary>Before the first start.</summary>
        Empty,
    }

    protected SimulatedBroker Victim { get; set; }

    protected Backup Backup { get; }

    protected Ledger[] Ledgers { get; }

    protected Audience Clients { get; }

    protected Harm Harm => Pick<Harm>(Kind);

    protected bool IsReturn => Harm is Harm.FolderReturn or Harm.NodeReturn;

    private Ledger Trimmed => Ledgers.Single(ledger => ledger.IsTrimmed);

    public static Partition? ReplicaOf(SimulatedBroker broker, TopicPartition partition) =>
        broker.Ready is { } ready && ready.Parts.Partitions.TryGet(partition, out Partition? replica) ? replica : null;

    protected sealed override async Task RunMishapAsync()
    {
        using Audience clients = Clients;
        try
        {
            // A record without another replica has no protection.
            await CompleteAsync(Application.DeleteTopicAsync(Application.Unreplicated), "the unreplicated topic was deleted");
            await CreateTopicsAsync();
            await FillAsync();
            await DamageAndCheckAsync();
            Require(Story.UnexpectedException is null, Story.UnexpectedException!);
        }
        catch (SimulationException failure) when (_injury is not null)
        {
            throw new SimulationException($"after {_injury} on node {Victim.Id}: {failure.Message}");
        }
    }

    /// <summary>Called a few times while the clients fill the logs.</summary>
    protected virtual Task InterludeAsync() => Task.CompletedTask;

    protected abstract Task DamageAndCheckAsync();

    /// <summary>Creates those that are missing.</summary>
    protected async Task CreateTopicsAsync()
    {
        var table = new CreateTopicsRequest.CreatableTopic
        {
            Name = TableWrites.Topic,
            NumPartitions = 1,
            ReplicationFactor = (short)Context.Brokers.Count,
            Configs =
            [
                new() { Name = "cleanup.policy", Value = "compact" },
                new() { Name = "segment.ms", Value = Random.Next(3) == 0 ? "1500" : "500" },
                new() { Name = "min.cleanable.dirty.ratio", Value = "0.01" },
            ],
        };
        var request = new CreateTopicsRequest { TimeoutMs = 3_000, Topics = [table] };
        await CompleteAsync(
            Application.AskAsync(null, () => request, response => response.Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists),
            "the compacted topic was created");
        await CompleteAsync(Application.CreateAsync(Payments.Topic, Context.Brokers.Count, isFlushed: true), $"{Payments.Topic} was created");

        // Closed segments have more files, and their indexes need entries.
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "segment.ms", Random.Next(4) == 0 ? "60000" : "2000"), "the topic was configured");
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "index.interval.bytes", "150"), "the topic was configured");
    }

    /// <summary>Ends nodes in the seed's way.</summary>
    protected async Task EndAsync(SimulatedBroker[] nodes, bool areAll)
    {
        Ending ending = Pick<Ending>(End);
        foreach (SimulatedBroker node in nodes)
        {
            Action end = ending switch
            {
                Ending.Stop => () => node.Stop(isWholeCluster: nodes.Length > 1),
                Ending.PowerLoss when !areAll || Exemptions.MayAllLosePower(Context.Plan) => node.LosePower,
                _ => node.Kill,
            };
            end();
        }

        await UntilAsync(() => Array.TrueForAll(nodes, node => !node.IsRunning), "the nodes had stopped");

        // The last responses are still on their way.
        await PassAsync(100);
    }

    /// <summary>Restarts the victim while the clients rest, and returns the files that must stay whole while this process runs.</summary>
    protected async Task<Func<string, bool>> RestartUnreadAsync()
    {
        await RestAsync();
        await StopAsync(Victim);
        await PassAsync(1);
        long startedMs = (Timeline.Beginning + Context.Timeline.Elapsed).ToUnixTimeMilliseconds();
        await StartAsync();
        await UntilInSyncAsync();
        return path => Exemptions.IsInUse(Context, Victim, path, startedMs);
    }

    /// <summary>Damages the victim. From then on, the clients ask questions and an operator attends.</summary>
    protected Injury Damage(Vandal vandal, Action? onRestored = null)
    {
        Victim.IsProvoked = exception => exception is LogCleaningException or IOException;
        _injury = vandal.Do(Harm, Backup);
        var attendant = new Operator(Context, Victim, _injury, Backup, Random) { OnRestored = onRestored ?? delegate { } };
        attendant.Attend();
        Watch(attendant.Failure);
        Clients.IsAsking = true;
        return _injury;
    }

    /// <summary>The clients of the damaged topic ask every few milliseconds.</summary>
    protected async Task AskEagerlyAsync()
    {
        Witness[] eager = [.. Clients.All.Where(witness => _injury!.Partition is { } damaged ? witness.Topic == damaged.Topic : witness is RecordWitness)];
        Array.ForEach(eager, witness => witness.IsEager = true);
        await PassAsync(EagerMs);
        Array.ForEach(eager, witness => witness.IsEager = false);
        Trimmed.IsIdle = false;
    }

    /// <summary>The clients go on until the cleaners have removed the tombstones of this moment.</summary>
    protected Task LetTombstonesExpireAsync() => PassAsync(_deleteRetentionMs + CompactionsMs);

    /// <summary>Waits until each client has finished its request and its transaction.</summary>
    protected Task RestAsync()
    {
        Clients.Stop();
        return UntilAsync(() => Clients.Busy is null, () => $"the client of {Clients.Busy!.Topic} had its response; {Clients.Busy.LastRetry}");
    }

    protected async Task AskAllAsync()
    {
        foreach (Witness witness in Clients.All)
        {
            Task questions = witness.AskAllAsync();
            await UntilAsync(() => questions.IsCompleted, () => $"each question about {witness.Topic} had an answer; {witness.LastRetry}");
            await questions;
        }
    }

    protected async Task RestartVictimAsync(Action? whileStopped = null)
    {
        Action end = Random.Next(2) == 0 ? Victim.Stop : Victim.Kill;
        end();
        await UntilAsync(() => !Victim.IsRunning, "the node had stopped");
        whileStopped?.Invoke();
        await StartAsync();
        await UntilInSyncAsync();
    }

    protected Task UntilInSyncAsync() => UntilAsync(IsInSync, () => $"all replicas were in sync: {new ClusterState(Context).Unsettled()}");

    private static int DeleteRetentionOf(Plan plan) => plan.Choices.Number(DeleteRetentionMs) ?? int.Parse(DeleteRetentionMs.Values[0], CultureInfo.InvariantCulture);

    private static string[] Settings(Plan plan) =>
    [
        // Every question to a coordinator then concerns the damaged log.
        "offsets.topic.num.partitions=1",
        "share.coordinator.state.topic.num.partitions=1",
        "transaction.state.log.num.partitions=1",
        $"log.cleaner.delete.retention.ms={DeleteRetentionOf(plan)}",
        $"log.cleaner.backoff.ms={SimulatedCleaners.BackoffMs}",
        "metadata.log.max.record.bytes.between.snapshots=3000",
        "metadata.max.retention.bytes=10000",
        .. plan.Choices.Has(EarlyCheckpoints) ? ["log.flush.offset.checkpoint.interval.ms=300"] : Array.Empty<string>(),
    ];

    private async Task FillAsync()
    {
        Clients.Start();
        await PassPartOfFillAsync();
        await InterludeAsync();
        Trimmed.IsIdle = Context.Choices.Has(Idle);
        await PassPartOfFillAsync();
        bool isCopied = Pick<CopyTime>(Copy) == CopyTime.Stopped;
        if (isCopied || Context.Choices.Has(Restarted))
        {
            await RestartVictimAsync(isCopied ? Backup.Take : null);
        }

        await InterludeAsync();
        await PassAsync(Math.Max(CheckMs, RemainingFillMs()));
        await UntilInSyncAsync();
        Backup.Close();
        var disk = new DiskCopy(Victim.Disk);
        Array.ForEach(Ledgers, ledger => ledger.Remember(disk));
    }

    private Task PassPartOfFillAsync() => PassAsync(CheckMs + Random.Next(RemainingFillMs() / 2));

    private int RemainingFillMs() => Math.Max(0, (int)(_fillEnd - Context.Timeline.Elapsed).TotalMilliseconds);
}
