using Compat.Simulation.Choosing;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage;

/// <summary>One of three nodes is damaged. No client may get a wrong answer, and all replicas must be equal again without a command.</summary>
internal sealed class DamageRun : WitnessedRun
{
    private const int LateStartMs = 12_000;
    private const int MaxChecks = 40;
    private const int ControllerId = 4;

    private static readonly Choice When = new(
        "harm-time", 100, [.. Enum.GetNames<Moment>(), .. Enumerable.Repeat(nameof(Moment.AllStopped), 12), .. Enumerable.Repeat(nameof(Moment.Stopped), 6),
            .. Enumerable.Repeat(nameof(Moment.StoppedLast), 5), .. Enumerable.Repeat(nameof(Moment.Running), 3)]);

    private static readonly Choice LateStart = new("late-start", 60, [.. Enum.GetNames<Late>(), nameof(Late.BothWhole)]);

    // The brokers are no voters, so that one of them can start and lead alone.
    private static readonly Choice OwnController = new("own-controller", 35);

    // The damaged node is the preferred leader, and an operator tries to elect it from its start on.
    private static readonly Choice Preferred = new("preferred", 70);
    private static readonly Choice InterruptedHealing = new("healing-restart", 30);
    private static readonly Choice LastRestart = new("last-restart", 40);

    private readonly SimulatedBroker? _controller;

    public DamageRun(Plan plan)
        : base(plan, Settings(plan))
    {
        if (!plan.Choices.Has(OwnController))
        {
            return;
        }

        string[] settings =
        [
            .. SimulatedBroker.ClusterSettings(ControllerId, plan), .. Settings(plan), $"log.dirs={SimulatedBroker.FirstDisk}", $"min.insync.replicas={plan.MinInSync}",
            "process.roles=controller", "listeners=CONTROLLER://:9093",
        ];
        _controller = new SimulatedBroker(ControllerId, Context.Timeline, Context.Network, new Random(Random.Next()), Story, settings, _ => false, distort: null)
        {
            Repairs = Victim.Repairs,
            OnExit = (_, reason) => Story.Tell($"node {ControllerId}", reason),
        };
        _controller.Start();
    }

    private enum Late
    {
        Damaged,
        OneWhole,
        BothWhole,
    }

    private SimulatedBroker[] Others => [.. Context.Brokers.Where(broker => broker != Victim)];

    private TopicPartition[] Partitions =>
    [
        .. Context.Brokers.SelectMany(broker => broker.Ready?.Parts.Partitions.All ?? []).Select(replica => replica.TopicPartition)
            .Where(partition => partition.Topic != Events.Topic).Distinct().OrderBy(partition => partition.ToString(), StringComparer.Ordinal),
    ];

    protected override async Task InterludeAsync()
    {
        await UntilInSyncAsync();
        if (Random.Next(8) == 0)
        {
            await CopyAgainAsync(Ledgers[Random.Next(Ledgers.Length)].Partition);
        }

        await LeadAsync(Context.Brokers[Random.Next(Context.Brokers.Count)], [.. Partitions.Where(_ => Random.Next(2) == 0)]);
    }

    protected override async Task DamageAndCheckAsync()
    {
        Moment moment = ChooseMoment();
        if (Context.Choices.Has(Preferred))
        {
            await PreferAsync(Victim, Partitions);
        }

        Injury injury = Damage(await PrepareAsync(moment));
        var repairs = new RepairCount(Context);
        Watch(repairs.Failure);
        Clients.Start();
        await HealAsync(injury, moment);
        await LeadAsync(Victim, Partitions);
        await AskEagerlyAsync();
        await LetTombstonesExpireAsync();
        await RestAsync();
        await AskVictimAsync();

        // Only a start reads the small files, and what a process has done about the damage must outlast it.
        if (moment >= Moment.Running || Context.Choices.Has(LastRestart))
        {
            await RestartVictimAsync();
            await AskVictimAsync();
        }

        await UntilEqualAsync();
        await CheckRepairsHaveEndedAsync(repairs);
        await CheckVoterAsync();
    }

    private static string[] Settings(Plan plan) =>
    [
        // The metadata log loses only closed segments.
        .. plan.Choices.Pick(When) == nameof(Moment.UnfetchedSnapshot) ? ["internal.metadata.log.segment.bytes=16384"] : Array.Empty<string>(),
        .. plan.Choices.Has(OwnController)
            ? ["process.roles=broker", $"controller.quorum.voters={ControllerId}@{SimulatedBroker.AddressOf(ControllerId)}:9093", $"listeners=PLAINTEXT://:{SimulationContext.ClientPort}"]
            : Array.Empty<string>(),
    ];

    private static long MetadataEndOf(SimulatedBroker node) => new DiskCopy(node.Disk).EndOf(DiskCopy.Metadata);

    private Moment ChooseMoment() => Pick<Moment>(When) switch
    {
        >= Moment.Running when IsReturn => Moment.Stopped,
        > Moment.Running when _controller is not null => Moment.Running,
        var moment => moment,
    };

    private async Task<Vandal> PrepareAsync(Moment moment)
    {
        if (moment is Moment.UnfetchedSegment or Moment.UnfetchedSnapshot)
        {
            Victim = await LeaveNodeBehindAsync(Victim, needsSnapshot: moment == Moment.UnfetchedSnapshot);
            string suffix = moment == Moment.UnfetchedSnapshot ? ".checkpoint" : DiskCopy.SegmentSuffix;
            IEnumerable<string> files = new DiskCopy(Victim.Disk).FilesIn(DiskCopy.FolderOf(DiskCopy.Metadata));
            string? newest = files.LastOrDefault(path => path.EndsWith(suffix, StringComparison.Ordinal));
            return new Vandal(Context, Victim, Random) { Target = path => path == newest, IsSpared = path => DiskCopy.PartitionOf(path) != DiskCopy.Metadata };
        }

        if (moment == Moment.Running)
        {
            Func<string, bool> isSpared = await RestartUnreadAsync();

            // A coordinator reads its log when it is elected.
            await LeadAsync(Context.Brokers[Random.Next(Context.Brokers.Count)], Partitions);
            await PreferAsync(Victim, Partitions);
            return new Vandal(Context, Victim, Random) { IsSpared = isSpared };
        }

        await EndNodesAsync(moment);
        bool hasOnlyCopy = Exemptions.HasOnlyCopy(Context.Plan, moment);
        return new Vandal(Context, Victim, Random) { IsSpared = path => hasOnlyCopy && Exemptions.HasOnlyStartOffsets(Context, path) };
    }

    /// <summary>Stops a node and changes the metadata. Returns the active controller.</summary>
    private async Task<SimulatedBroker> LeaveNodeBehindAsync(SimulatedBroker absent, bool needsSnapshot)
    {
        const int MaxChanges = 100;
        await RestAsync();
        await StopAsync(absent);
        long fetched = MetadataEndOf(absent);
        for (int change = 1; change <= MaxChanges; change++)
        {
            // A long value fills the segments quickly.
            string replicas = string.Join(',', Enumerable.Range(0, needsSnapshot ? 300 : 1).Select(partition => $"{partition}:{change}"));
            await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "leader.replication.throttled.replicas", replicas), "the metadata had changed");
            await PassAsync(CheckMs);
            SimulatedBroker? active = Context.Brokers.Find(broker => broker.Ready?.Parts.Controller.IsActive == true);
            if (active is not null && (!needsSnapshot || DiskCopy.OffsetOf(new DiskCopy(active.Disk).SegmentsOf(DiskCopy.Metadata).First()) > fetched))
            {
                return active;
            }
        }

        throw new SimulationException("the controller has kept its old metadata segments");
    }

    private async Task EndNodesAsync(Moment moment)
    {
        if (moment == Moment.Stopped)
        {
            await EndAsync([Victim], areAll: false);
            return;
        }

        SimulatedBroker[] others = [.. Others.OrderBy(_ => Random.Next())];
        if (Exemptions.HasOnlyCopy(Context.Plan, moment))
        {
            await RestAsync();
            await PassAsync(CheckMs);
        }

        if (moment == Moment.StoppedLast)
        {
            await StopAsync(others[0]);
            await PassAsync(Random.Next(2 * CheckMs));

            // The quorum needs the second node, so it only hands over its partitions.
            await CompleteAsync(others[1].Ready!.Parts.Lifecycle.ShutDownAsync(TimeSpan.FromSeconds(5)), "the second broker had handed over");
        }

        await EndAsync([.. others.Prepend(Victim).Append(_controller).OfType<SimulatedBroker>().Where(node => node.IsRunning)], areAll: true);
    }

    private async Task HealAsync(Injury injury, Moment moment)
    {
        var interruption = new HealingRestart(Context, Victim, Random);
        if (Context.Choices.Has(InterruptedHealing))
        {
            interruption.Arm();
        }

        // The controller may refuse these elections.
        using var healed = new CancellationTokenSource();
        Watch(Context.Choices.Has(Preferred) ? KeepElectingAsync(healed.Token) : Task.CompletedTask);
        await StartNodesAsync(injury, moment);
        await AskEagerlyAsync();
        await UntilInSyncAsync();
        interruption.Disarm();
        await CompleteAsync(interruption.Restarted, "the healing node had restarted");
        await UntilInSyncAsync();
        healed.Cancel();
    }

    private async Task StartNodesAsync(Injury injury, Moment moment)
    {
        _controller?.StartIfStopped();
        SimulatedBroker[] others = Others;
        bool hasLaggingVoter = _controller is null && (injury.Harm == Harm.NodeReturn || injury.Partition == DiskCopy.Metadata)
            && MetadataEndOf(others[0]) != MetadataEndOf(others[1]);
        if ((hasLaggingVoter || Exemptions.HasOnlyCopy(Context.Plan, moment)) && Exemptions.LooksLikeCrash(injury, Backup))
        {
            Array.ForEach(others, broker => broker.StartIfStopped());
            await UntilAsync(() => Array.TrueForAll(others, broker => broker.Ready is not null), "the whole nodes were ready");
        }
        else if (Context.Choices.Has(LateStart))
        {
            SimulatedBroker[] late = Pick<Late>(LateStart) switch
            {
                Late.Damaged => [Victim],
                Late.OneWhole => [others[Random.Next(others.Length)]],
                _ => others,
            };
            await StartEarlyAsync(late);
        }

        await StartAsync();
    }

    private async Task StartEarlyAsync(SimulatedBroker[] late)
    {
        foreach (SimulatedBroker broker in Context.Brokers.Except(late).OrderBy(_ => Random.Next()))
        {
            broker.StartIfStopped();
            await PassAsync(Random.Next(300));
        }

        if (Array.Exists(late, broker => !broker.IsRunning))
        {
            await PassAsync(Random.Next(3) == 0 ? LateStartMs : Random.Next(LateStartMs));
        }
    }

    private async Task KeepElectingAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await Application.AskAsync(null, () => new ElectLeadersRequest { TopicPartitions = null }, _ => true);
            await Application.Client.PauseAsync(1, CheckMs);
        }
    }

    // A leader that meets damage resigns, so the questions count only if the damaged node has answered them all.
    private async Task AskVictimAsync()
    {
        const int MaxRounds = 4;
        for (int round = 0; round < MaxRounds; round++)
        {
            await UntilInSyncAsync();
            await LeadAsync(Victim, Partitions);
            await AskAllAsync();
            if (Leads(Victim, Partitions))
            {
                return;
            }
        }

        throw new SimulationException($"a repair repeats without end: node {Victim.Id} has given up its leadership {MaxRounds} times");
    }

    private async Task UntilEqualAsync()
    {
        for (int checks = 0; FindDifference() is { } difference; checks++)
        {
            Require(checks < MaxChecks, $"the replicas stay different: {difference}");
            await PassAsync(CheckMs);
        }

        string? FindDifference() => IsInSync() ? EqualReplicas.FindDifference(Context.Brokers, Partitions) : "not all are in sync";
    }

    private async Task CheckRepairsHaveEndedAsync(RepairCount repairs)
    {
        (int Repairs, int DamagedFiles) before = repairs.Now;
        await PassAsync(3 * CheckMs);
        (int Repairs, int DamagedFiles) after = repairs.Now;
        Require(
            after.Repairs == before.Repairs && after.DamagedFiles <= before.DamagedFiles,
            $"a repair repeats without end: the truncations and .damaged files of the idle cluster have gone from {before} to {after}");
        Require(new BrokerFiles(Victim).Find(".replaced.damaged") is [], "the healed log has kept its old segments");
    }

    // The healed node must be a full voter and replica, so that the cluster survives the loss of another one.
    private async Task CheckVoterAsync()
    {
        (Array.Find(Others, broker => _controller is null && broker.Ready!.Parts.Controller.IsActive) ?? Others[0]).Kill();
        await CompleteAsync(Clients.All.First().ChangeAsync(), $"{Payments} was written without a third node");
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "retention.ms", "86400000"), "the quorum had a leader without a third node");
    }

    private async Task CopyAgainAsync(TopicPartition partition)
    {
        await CompleteAsync(Admin.ReassignAsync(partition, [.. Others.Select(broker => broker.Id)]), "a replica was removed");
        await UntilAsync(() => ReplicaOf(Victim, partition) is null, "the removed replica was gone");
        await PreferAsync(Victim, [partition]);
        await UntilAsync(() => ReplicaOf(Victim, partition) is not null && IsInSync(), "the added replica was in sync");
    }

    private static bool Leads(SimulatedBroker broker, TopicPartition[] partitions) => Array.TrueForAll(partitions, partition => ReplicaOf(broker, partition) is { IsLeader: true });

    private async Task LeadAsync(SimulatedBroker broker, TopicPartition[] partitions)
    {
        if (Leads(broker, partitions))
        {
            return;
        }

        await PreferAsync(broker, partitions);
        Task elections = Application.AskAsync(null, () => new ElectLeadersRequest { TopicPartitions = null }, _ => Leads(broker, partitions));
        await UntilAsync(() => elections.IsCompleted, () => $"node {broker.Id} led {partitions.FirstOrDefault(partition => !Leads(broker, [partition]))}");
    }

    private Task PreferAsync(SimulatedBroker broker, TopicPartition[] partitions)
    {
        List<int> replicas = [broker.Id, .. Context.Brokers.Select(each => each.Id).Where(id => id != broker.Id)];
        return CompleteAsync(Task.WhenAll(partitions.Select(partition => Admin.ReassignAsync(partition, replicas))), "the replicas were ordered");
    }
}
