using Compat.Log;
using Compat.Log.Cleaning;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Damage;

/// <summary>One node's disk is damaged. Every record must survive, and all replicas must be whole again without a command.</summary>
internal sealed class DamageRun(Plan plan) : MishapRun(plan, "metadata.log.max.record.bytes.between.snapshots=3000", "metadata.max.retention.bytes=10000")
{
    private const int Rounds = 4;
    private const int LateStartMs = 12_000;
    private const int CheckMs = 500;
    private const int MaxChecks = 40;
    private const string Group = "readers";

    private static readonly Choice Kind = new("harm", 100, Enum.GetNames<Harm>());
    private static readonly Choice When = new("harm-time", 100, Enum.GetNames<Moment>());
    private static readonly Choice Where = new("harm-topic", 40, TopicName.ConsumerOffsets, SchemasLog.Topic);
    private static readonly Choice Killed = new("killed", 50);

    // One of the whole nodes starts long after the others.
    private static readonly Choice LateStart = new("late-start", 40);

    private static readonly TopicPartition Payments = new(Application.Replicated, 0);

    private readonly Dictionary<long, string> _schemas = [];
    private long _committed;

    private enum Moment
    {
        Running,
        Stopped,
        AllStopped,

        /// <summary>The others stop first, so the damaged replica is the only one that the controller knows to be whole.</summary>
        StoppedLast,
    }

    private static TopicPartition SchemasLog => new("_schemas", 0);

    protected override async Task RunMishapAsync()
    {
        // A record without another replica has no protection.
        await CompleteAsync(Application.DeleteTopicAsync(Application.Unreplicated), "the unreplicated topic was deleted");
        Harm harm = Pick<Harm>(Kind);
        SimulatedBroker victim = Context.Brokers[Random.Next(Context.Brokers.Count)];
        var vandal = new Vandal(victim, Random, Story);
        victim.IsProvoked = exception => exception is LogCleaningException or IOException;
        await FillAsync(victim, vandal, harm);
        TopicPartition damaged = ChoosePartition(harm);
        Dictionary<TopicPartition, List<uint>> before = victim.Ready!.Parts.Partitions.All.ToDictionary(each => each.TopicPartition, ChecksumsOf);
        Moment moment = Pick<Moment>(When);
        bool isRunning = moment == Moment.Running && Vandal.AffectsRunning(harm);
        if (isRunning)
        {
            await LeadAsync(victim, damaged);
            vandal.Do(harm, damaged);
        }
        else
        {
            await EndAsync(victim, moment);
            vandal.Do(harm, damaged);
            await StartOthersIfCopyCouldVoteAsync(victim, harm, moment);
            await RestartAsync(victim, isFound: Vandal.IsFoundAtStart(harm) && (!Context.Choices.Has(Killed) || harm is not (Harm.CutSegment or Harm.ZeroedSegment)));
        }

        // The broker verifies no checksum for consumers, and reads no header of a recent batch.
        bool reachesConsumers = harm == Harm.WrongChecksum || (isRunning && harm != Harm.CutSegment);
        if (!reachesConsumers && damaged == Payments)
        {
            await CheckRecordsAsync(Payments);
        }

        await UntilWholeAsync(before);
        await LeadAsync(victim, Payments);
        await WriteAsync(Payments, 1);
        await CheckRecordsAsync(Payments);
        await CheckOffsetAsync(Group, Payments, _committed);
        foreach ((long id, string schema) in _schemas)
        {
            Require(await ResultAsync(Application.FindSchemaAsync(id), "a schema was read") == schema, $"schema {id} is lost");
        }

        await CheckVoterAsync(victim);
    }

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

    private async Task FillAsync(SimulatedBroker victim, Vandal vandal, Harm harm)
    {
        for (int round = 1; round <= Rounds; round++)
        {
            await WriteAsync(Payments, 1 + Random.Next(4));
            _committed = Written.Count;
            await CompleteAsync(Application.CommitAsync(Group, Payments, _committed), "an offset was committed");
            string schema = $$"""{"type":"record","name":"R{{round}}","fields":[]}""";
            _schemas[await ResultAsync(Application.RegisterAsync($"subject-{round}", schema), "a schema was registered")] = schema;
            await UntilAsync(IsInSync, "all replicas were in sync");
            if (round == Rounds)
            {
                break;
            }

            Roll();
            if (round == 2 && harm is (Harm.StoppedCopy or Harm.RunningCopy))
            {
                await CopyAsync(victim, vandal, isStopped: harm == Harm.StoppedCopy);
            }

            if (Random.Next(2) == 0)
            {
                await LeadAsync(Context.Brokers[Random.Next(Context.Brokers.Count)], Payments);
            }
        }

        await PassAsync(Random.Next(2_000));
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

    private void Roll()
    {
        foreach (SimulatedBroker broker in Context.Brokers)
        {
            ReplicaOf(broker, Payments)!.Log.Roll();
        }
    }

    private TopicPartition ChoosePartition(Harm harm)
    {
        string topic = harm == Harm.MissingSegment ? Payments.Topic : Context.Choices.Pick(Where) ?? Payments.Topic;
        return Broker.Ready!.Parts.Partitions.All.Where(each => each.TopicPartition.Topic == topic).MaxBy(each => each.Log.LogEndOffset)!.TopicPartition;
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
    private async Task RestartAsync(SimulatedBroker victim, bool isFound)
    {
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

    // Compaction changes the batches. The last checks read what such a log stores.
    private bool HasAll(Partition replica, List<uint> checksums)
    {
        bool isSame = ChecksumsOf(replica).Take(checksums.Count).SequenceEqual(checksums);
        bool isCompacted = Context.Brokers.Any(broker => ReplicaOf(broker, replica.TopicPartition)?.Log.CleanedOffset > 0);
        return isSame || (isCompacted && replica.Log.HasDamage(offset: null) == false);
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
        await CompleteAsync(Admin.ReassignAsync(partition, [broker.Id, .. Context.Brokers.Select(each => each.Id).Where(id => id != broker.Id)]), "the replicas were ordered");
        var election = new ElectLeadersRequest { TopicPartitions = [new() { Topic = partition.Topic, Partitions = [partition.Partition] }] };
        await CompleteAsync(Application.AskAsync(null, () => election, _ => ReplicaOf(broker, partition) is { IsLeader: true }), $"node {broker.Id} led {partition}");
    }

    private static Partition? ReplicaOf(SimulatedBroker broker, TopicPartition partition) =>
        broker.Ready is { } ready && ready.Parts.Partitions.TryGet(partition, out Partition? replica) ? replica : null;
}
