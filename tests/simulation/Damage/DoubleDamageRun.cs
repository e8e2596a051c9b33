using Compat.Platform.Files;
using Compat.Replication.Partitions;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>Damage meets a second fault. The cluster must say why it waits, and healing must lose nothing more.</summary>
internal sealed class DoubleDamageRun : MishapRun
{
    private const int Segments = 5;
    private const int PerSegment = 3;
    private const int RestMs = 6_000;

    private static readonly Choice Kind = new("second-fault", 100, Enum.GetNames<Fault>());
    private static readonly TopicPartition Payments = new(Application.Replicated, 0);

    // Only the script closes segments, so that each has the same records.
    public DoubleDamageRun(Plan plan)
        : base(plan, "log.roll.ms=604800000", "log.index.size.max.bytes=10485760") => Context.Brokers.ForEach(broker => broker.AdaptLog = (_, config) => config);

    private enum Fault
    {
        TwoOfThree,
        AllThree,
        TwoAndAnEmptyOne,
        AbsentReplica,
        CorruptOnlyReplica,
        FullDisk,
    }

    private SimulatedBroker Second => Context.Brokers[1];

    private SimulatedBroker Third => Context.Brokers[2];

    protected override async Task RunMishapAsync()
    {
        for (int segment = 0; segment < Segments; segment++)
        {
            Context.Brokers.ForEach(broker => ReplicaOf(broker)?.Log.Roll());
            await WriteAsync(Payments, PerSegment);
            await UntilAsync(IsInSync, "all replicas were in sync");
        }

        await (Pick<Fault>(Kind) switch
        {
            Fault.TwoOfThree => DamageTwoAsync(),
            Fault.AllThree => DamageAllAsync(),
            Fault.TwoAndAnEmptyOne => CopyHoleAsync(),
            Fault.AbsentReplica => AcceptLossAsync(),
            Fault.CorruptOnlyReplica => CopyCorruptLogAsync(),
            _ => HealOnFullDiskAsync(),
        });
    }

    // The whole replica is away at first, so one damaged replica has to lead the other.
    private async Task DamageTwoAsync()
    {
        await StopAsync(Third);
        await WriteAsync(Payments, 1);
        await EndAllAsync();
        Array.ForEach([Broker, Second], RemoveOwnSegment);
        Array.ForEach([Broker, Second], broker => broker.Start());
        await UntilLoggedAsync("waits without a leader");
        await ElectUncleanlyAsync();
        await UntilLoggedAsync("is damaged too");
        Require(CountOf(Broker) + CountOf(Second) == 2 * (Written.Count - PerSegment), "a replica gave up records although no whole copy existed");
        await StartAsync();
        await UntilAsync(() => IsInSync() && Context.Brokers.TrueForAll(broker => CountOf(broker) == Written.Count), "all replicas were whole");
        await CheckRecordsAsync(Payments);
    }

    private async Task DamageAllAsync()
    {
        await EndAllAsync();
        Context.Brokers.ForEach(RemoveOwnSegment);
        await StartAsync();
        await UntilLoggedAsync("Every replica of payments-0 is damaged");
        await PassAsync(RestMs);
        await UntilAsync(IsInSync, "all replicas were in sync");
        Require(Context.Brokers.TrueForAll(broker => CountOf(broker) == Written.Count - PerSegment), "healing has changed a damaged log");
        await WriteAsync(Payments, 1);
    }

    // The empty replica copies the leader's hole, and then looks whole.
    private async Task CopyHoleAsync()
    {
        await EndAllAsync();
        Array.ForEach([Broker, Second], RemoveOwnSegment);
        Third.Disk.DeleteDirectory($"{SimulatedBroker.FirstDisk}/{Payments}");
        await StartAsync();
        await PassAsync(RestMs);
        await UntilAsync(IsInSync, "all replicas were in sync");
        int offsets = Context.Brokers.SelectMany(broker => ReplicaOf(broker)!.Log.ReadBatches(0).Select(batch => batch.BaseOffset)).Distinct().Count();
        Require(offsets == Written.Count, "healing has removed the only copy of some records");
    }

    // The last leader loses its log, and the replica that has the most is away.
    private async Task AcceptLossAsync()
    {
        await CompleteAsync(Admin.ReassignAsync(Payments, [Broker.Id, Third.Id]), "the partition had two replicas");
        await UntilAsync(() => ReplicaOf(Second) is null && ReplicaOf(Third)?.HighWatermark == Written.Count, "the second replica was removed");
        await StopAsync(Third);
        await CompleteAsync(Admin.ConfigureAsync(Payments.Topic, "min.insync.replicas", "1"), "the absent replica was no longer eligible");
        await StopAsync(Broker);
        Broker.Disk.DeleteDirectory($"{SimulatedBroker.FirstDisk}/{Payments}");
        Broker.Start();
        await UntilLoggedAsync($"broker {Third.Id} does not run. To elect a running replica");
        Require(ReplicaOf(Broker) is { LeaderId: < 0 }, "the empty replica leads");
        await ElectUncleanlyAsync();
        await StartAsync();
        await UntilLoggedAsync($"Truncating the committed offsets 0 to {Written.Count - 1} of {Payments}");
        Require(new BrokerFiles(Third).Find(".damaged").Count > 0, "the truncated records were not kept");
    }

    private async Task CopyCorruptLogAsync()
    {
        await CompleteAsync(Admin.ReassignAsync(Payments, [Broker.Id]), "the partition had one replica");
        await UntilAsync(() => ReplicaOf(Second) is null && ReplicaOf(Third) is null, "the other replicas were removed");
        Files.Damage(Files.Segments($"/{Payments}/")[0], RecordBatch.HeaderSize);
        await CompleteAsync(Admin.ReassignAsync(Payments, [Broker.Id, Second.Id]), "a replica was added");
        await UntilLoggedAsync("has a corrupt batch at or after offset 0");
        await UntilLoggedAsync("has a wrong checksum");

        // This is the remedy that the warning names.
        await CompleteAsync(Application.DeleteRecordsAsync(Payments, PerSegment), "the damaged records were deleted");
        await UntilAsync(() => IsInSync() && ReplicaOf(Second)?.Log.LogEndOffset == Written.Count, "the new replica was in sync");
        List<ConsumedRecord> read = await ResultAsync(ReadAsync(from: PerSegment), "the later records were read");
        Require(read.Select(record => record.Value).SequenceEqual(Written.Skip(PerSegment)), "records after the damage are lost");
    }

    private async Task HealOnFullDiskAsync()
    {
        await StopAsync(Broker);
        RemoveOwnSegment(Broker);
        Broker.Storage.Fault = (_, path) => path.Contains(".damaged", StringComparison.Ordinal) ? new StorageFullException("No space left on device") : null;
        await StartAsync();
        await UntilLoggedAsync("this disk has no room for both");
        await UntilAsync(() => IsInSync() && CountOf(Broker) == Written.Count && Files.Find(".damaged") is [], "the replica was whole, without its old files");
    }

    private async Task<List<ConsumedRecord>> ReadAsync(long from)
    {
        var reader = new PartitionReader(Application.Client, Payments.Topic, Payments.Partition, position: from);
        List<ConsumedRecord> records = [];
        while (reader.Position < Written.Count)
        {
            records.AddRange(await reader.FetchAsync());
        }

        return records;
    }

    private Task ElectUncleanlyAsync()
    {
        var election = new ElectLeadersRequest { ElectionType = 1, TopicPartitions = [new() { Topic = Payments.Topic, Partitions = [Payments.Partition] }] };
        return CompleteAsync(Application.AskAsync(null, () => election, _ => ReplicaOf(Broker)?.LeaderId >= 0), "the operator had elected a leader");
    }

    private Task EndAllAsync()
    {
        Context.Brokers.ForEach(broker => broker.Stop(isWholeCluster: true));
        return UntilAsync(() => Context.Brokers.TrueForAll(broker => !broker.IsRunning), "the brokers had stopped");
    }

    // Each broker loses other offsets.
    private static void RemoveOwnSegment(SimulatedBroker broker) =>
        broker.Disk.DeleteFile(new BrokerFiles(broker).Segments($"/{Payments}/")[broker.Id]);

    private static int CountOf(SimulatedBroker broker) => ReplicaOf(broker)?.Log.ReadBatches(0).Count() ?? 0;

    private static Partition? ReplicaOf(SimulatedBroker broker) =>
        broker.Ready is { } ready && ready.Parts.Partitions.TryGet(Payments, out Partition? replica) ? replica : null;
}
