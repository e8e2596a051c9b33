using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage;

/// <summary>One node's disk is damaged. No client may get a wrong answer, and all replicas must be whole again without a command.</summary>
internal sealed class DamageRun(Plan plan) : WitnessedRun(plan, Settings(plan))
{
    private const int LateStartMs = 12_000;
    private const int CheckMs = 500;
    private const int MaxChecks = 40;
    private const int Elections = 6;

    // Flipped bits have the most variants.
    private static readonly Choice Kind = new(
        "harm", 100, [.. Enum.GetNames<Harm>(), .. Enumerable.Repeat(nameof(Harm.WrongChecksum), 6), .. Enumerable.Repeat(nameof(Harm.BrokenHeader), 4)]);

    private static readonly Choice When = new("harm-time", 100, Enum.GetNames<Moment>());
    private static readonly Choice Killed = new("killed", 50);

    // One of the whole nodes starts long after the others.
    private static readonly Choice LateStart = new("late-start", 40);
    private static readonly Choice InterruptedHealing = new("healing-restart", 30);

    private enum Moment
    {
        Running,
        Stopped,
        AllStopped,

        /// <summary>The others stop first, so the damaged replica is the only one that the controller knows to be whole.</summary>
        StoppedLast,
    }

    protected override async Task RunMishapAsync()
    {
        Harm harm = Pick<Harm>(Kind);
        SimulatedBroker victim = Context.Brokers[Random.Next(Context.Brokers.Count)];
        Vandal vandal = Provoke(victim);
        await FillAsync(round => AfterRoundAsync(round, victim, vandal, harm));
        TopicPartition damaged = ChoosePartition(harm);
        Dictionary<TopicPartition, List<uint>> before = victim.Ready!.Parts.Partitions.All.ToDictionary(each => each.TopicPartition, ChecksumsOf);
        Func<Task> restart = () => Task.CompletedTask;
        Moment moment = Pick<Moment>(When);
        if (harm is Harm.UnfetchedMetadata or Harm.UnfetchedSnapshot)
        {
            victim = await LeaveNodeBehindAsync(victim, needsSnapshot: harm == Harm.UnfetchedSnapshot);
            vandal = Provoke(victim);
            restart = ReturnAndRestartAsync;
        }
        else if (moment == Moment.Running && Vandal.AffectsRunning(harm))
        {
            await PrepareRunningAsync(victim, harm, damaged);
        }
        else
        {
            await PreferAsync(victim, damaged);
            await EndAsync(victim, moment);
            restart = () => RestartAsync(victim, harm, moment);
        }

        vandal.Do(harm, damaged);
        await WitnessAsync(damaged, () => HealAsync(victim, damaged, restart, before));
        await CheckCleanupAsync(victim, harm, damaged);
        await LeadAsync(victim, damaged);
        await LeadAsync(victim, Payments);
        await AskAllAsync();
        await WriteAsync(Payments, 1);
        await CheckRecordsAsync(Payments);
        await CheckVoterAsync(victim);
    }

    // The metadata log loses only closed segments.
    private static string[] Settings(Plan plan) =>
    [
        "metadata.log.max.record.bytes.between.snapshots=3000",
        "metadata.max.retention.bytes=10000",
        .. plan.Choices.Pick(Kind) == nameof(Harm.UnfetchedSnapshot) ? ["internal.metadata.log.segment.bytes=16384"] : Array.Empty<string>(),
    ];

    private static ElectLeadersRequest ElectionOf(TopicPartition partition) => new() { TopicPartitions = [new() { Topic = partition.Topic, Partitions = [partition.Partition] }] };

    // Reading with checksums is also how the broker finds damage that no start has seen.
    private static List<uint> ChecksumsOf(Partition partition)
    {
        try
        {
            return [.. partition.Log.ReplayBatches(partition.Log.LogStartOffset).Select(batch => batch.Crc)];
        }
        catch (LogDamagedException)
        {
            return [];
        }
    }

    private async Task AfterRoundAsync(int round, SimulatedBroker victim, Vandal vandal, Harm harm)
    {
        if (round == 2 && harm is (Harm.StoppedCopy or Harm.RunningCopy))
        {
            await CopyAsync(victim, vandal, isStopped: harm == Harm.StoppedCopy);
        }

        if (Random.Next(2) == 0)
        {
            await LeadAsync(Context.Brokers[Random.Next(Context.Brokers.Count)], Payments);
        }
    }

    private async Task CopyAsync(SimulatedBroker victim, Vandal vandal, bool isStopped)
    {
        if (isStopped)
        {
            await StopAsync(victim);
        }

        vandal.Copy();
        await StartAsync();
        await UntilAsync(IsInSync, "all replicas were in sync after the copy");
    }

    /// <summary>Stops a node and changes the metadata. Returns the active controller.</summary>
    private async Task<SimulatedBroker> LeaveNodeBehindAsync(SimulatedBroker absent, bool needsSnapshot)
    {
        const int MaxChanges = 100;
        await StopAsync(absent);
        long fetched = new Vandal(absent, Random, Story).MetadataEnd;
        for (int change = 1; change <= MaxChanges; change++)
        {
            // A long value fills the segments quickly.
            string replicas = string.Join(',', Enumerable.Range(0, needsSnapshot ? 300 : 1).Select(partition => $"{partition}:{change}"));
            await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "leader.replication.throttled.replicas", replicas), "the metadata had changed");
            await PassAsync(CheckMs);
            SimulatedBroker? active = Context.Brokers.Find(broker => broker.Ready?.Parts.Controller.IsActive == true);
            if (active is not null && (!needsSnapshot || new Vandal(active, Random, Story).MetadataStart > fetched))
            {
                return active;
            }
        }

        throw new SimulationException("the controller has kept its old metadata segments");
    }

    private async Task PrepareRunningAsync(SimulatedBroker victim, Harm harm, TopicPartition damaged)
    {
        // A fetch verifies only the headers of the batches that the process has written or served.
        if (damaged == Payments && harm is (Harm.WrongChecksum or Harm.CutSegment))
        {
            await StopAsync(victim);
            await StartAsync();
            await UntilAsync(IsInSync, "all replicas were in sync after the restart");
        }

        // A coordinator reads its log when it is elected.
        SimulatedBroker leader = Random.Next(2) == 0 ? victim : Context.Brokers.First(broker => broker != victim);
        await LeadAsync(leader, damaged);
        await PreferAsync(victim, damaged);
    }

    // A controller ends if it has not applied the damaged batch itself yet.
    private async Task ReturnAndRestartAsync()
    {
        Context.Brokers.Single(broker => !broker.IsRunning).Start();
        await PassAsync(CheckMs);
        await StartAsync();
    }

    private async Task HealAsync(SimulatedBroker victim, TopicPartition damaged, Func<Task> restart, Dictionary<TopicPartition, List<uint>> before)
    {
        var interruption = new HealingRestart(Context, victim, Random);
        if (Context.Choices.Has(InterruptedHealing))
        {
            interruption.Arm();
        }

        await restart();

        // The clients must meet the damage before the comparison of the logs reveals it. The controller may refuse these elections.
        for (int election = 0; election < Elections; election++)
        {
            await CompleteAsync(Application.AskAsync(null, () => ElectionOf(damaged), _ => true), "an election was answered");
            await PassAsync(CheckMs);
        }

        await UntilWholeAsync(before);
        interruption.Disarm();
        await CompleteAsync(interruption.Restarted, "the healing node had restarted");
        await UntilWholeAsync(before);
    }

    // Recovery after a kill and the followers of compacted logs keep such files for good.
    private async Task CheckCleanupAsync(SimulatedBroker victim, Harm harm, TopicPartition damaged)
    {
        if (damaged == Payments && harm is (Harm.WrongChecksum or Harm.BrokenHeader) && !Context.Choices.Has(Killed))
        {
            await PassAsync(4 * CheckMs);
            Require(new BrokerFiles(victim).Find($"/{Payments}/").TrueForAll(path => !path.EndsWith(".damaged", StringComparison.Ordinal)), "the healed log has kept .damaged files");
        }
    }

    private async Task EndAsync(SimulatedBroker victim, Moment moment)
    {
        bool isKilled = Context.Choices.Has(Killed);
        SimulatedBroker[] others = [.. Context.Brokers.Where(broker => broker != victim).OrderBy(_ => Random.Next())];
        if (moment == Moment.StoppedLast)
        {
            await StopAsync(others[0]);

            // The quorum needs the second node, so it only hands over its partitions.
            await CompleteAsync(others[1].Ready!.Parts.Lifecycle.ShutDownAsync(TimeSpan.FromSeconds(5)), "the second broker had handed over");
        }

        SimulatedBroker[] ending = moment is Moment.AllStopped or Moment.StoppedLast ? [victim, .. others.Where(other => other.IsRunning)] : [victim];
        foreach (SimulatedBroker broker in ending)
        {
            Action end = isKilled ? broker.Kill : () => broker.Stop(isWholeCluster: ending.Length > 1);
            end();
        }

        await UntilAsync(() => ending.All(broker => !broker.IsRunning), "the brokers had stopped");
        await PassAsync(Random.Next(2) == 0 ? 0 : Random.Next(6_000));
    }

    // Nothing shows that the copy of a running controller is old, so it could elect the one that has stopped first.
    private async Task StartOthersIfCopyCouldVoteAsync(SimulatedBroker victim, Harm harm, Moment moment)
    {
        if (harm != Harm.RunningCopy || moment != Moment.StoppedLast)
        {
            return;
        }

        SimulatedBroker[] others = [.. Context.Brokers.Where(broker => broker != victim)];
        Array.ForEach(others, broker => broker.Start());
        await UntilAsync(() => others.All(broker => broker.Ready is not null), "the whole nodes were ready");
    }

    // A loss that the broker cannot notice is covered only if the other replicas start soon.
    private async Task RestartAsync(SimulatedBroker victim, Harm harm, Moment moment)
    {
        await StartOthersIfCopyCouldVoteAsync(victim, harm, moment);
        bool isFound = Vandal.IsFoundAtStart(harm) && (!Context.Choices.Has(Killed) || harm is not (Harm.CutSegment or Harm.ZeroedSegment));
        if (isFound && Context.Choices.Has(LateStart) && Context.Brokers.Where(broker => broker != victim && !broker.IsRunning).ToArray() is [_, _] stopped)
        {
            victim.Start();
            stopped[Random.Next(stopped.Length)].Start();
            await PassAsync(LateStartMs);
        }

        await StartAsync();
    }

    private async Task UntilWholeAsync(Dictionary<TopicPartition, List<uint>> before)
    {
        for (int checks = 0; FindLoss(before) is { } loss; checks++)
        {
            Require(checks < MaxChecks, loss);
            await PassAsync(CheckMs);
        }
    }

    private string? FindLoss(Dictionary<TopicPartition, List<uint>> before)
    {
        string[] losses =
        [
            .. from broker in Context.Brokers
               from partition in before.Keys.OrderBy(each => each.ToString(), StringComparer.Ordinal)
               let replica = ReplicaOf(broker, partition)
               where replica is null || !HasAll(replica, before[partition])
               select $"{partition} of node {broker.Id} lacks records: {replica?.Log}",
        ];
        return losses.FirstOrDefault() ?? (IsInSync() ? null : "not all replicas are in sync");
    }

    // Compaction changes the batches, and the share coordinator deletes old ones. The last checks read what such a log stores.
    private bool HasAll(Partition replica, List<uint> checksums)
    {
        bool isSame = ChecksumsOf(replica).Take(checksums.Count).SequenceEqual(checksums);
        bool isCompacted = Context.Brokers.Any(broker =>
            ReplicaOf(broker, replica.TopicPartition)?.Log is { CleanedOffset: > 0 } or { LogStartOffset: > 0, TopicPartition.Topic: TopicName.ShareGroupState });
        return isSame || (isCompacted && replica.Log.Damage.Check(offset: null) == false);
    }

    // The healed node must be a full voter, so that the cluster survives the loss of another one.
    private async Task CheckVoterAsync(SimulatedBroker victim)
    {
        SimulatedBroker[] others = [.. Context.Brokers.Where(broker => broker != victim)];
        (others.FirstOrDefault(broker => broker.Ready!.Parts.Controller.IsActive) ?? others[0]).Kill();
        await WriteAsync(Payments, 1);
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "retention.ms", "86400000"), "the quorum had a leader without a third node");
        await CheckRecordsAsync(Payments);
    }

    private async Task LeadAsync(SimulatedBroker broker, TopicPartition partition)
    {
        await PreferAsync(broker, partition);
        await CompleteAsync(Application.AskAsync(null, () => ElectionOf(partition), _ => ReplicaOf(broker, partition) is { IsLeader: true }), $"node {broker.Id} led {partition}");
    }

    private Task PreferAsync(SimulatedBroker broker, TopicPartition partition) =>
        CompleteAsync(Admin.ReassignAsync(partition, [broker.Id, .. Context.Brokers.Select(each => each.Id).Where(id => id != broker.Id)]), "the replicas were ordered");
}
