using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Simulation.Choosing;
using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Invariants;
using Compat.Simulation.Nodes;
using Compat.Simulation.PowerCuts;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Simulation.Repairing;

/// <summary>
/// Checks <see cref="NoRepairWithoutLoss"/> while brokers lack rights, leaders and replicas move, and responses are late. No machine loses
/// power, so every transaction must also end as its producer asks.
/// </summary>
internal sealed class LosslessRun(Plan plan) : ScriptedRun(plan, BrokerAcls.Settings)
{
    private const int Disturbances = 12;
    private const int TransactionTimeoutMs = 600_000;
    private const string Group = "readers";

    // Longer than a broker's session with the controller.
    private const int MaxDisturbanceMs = 6_000;

    // Longer than a repair waits for a response.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(1_500);
    private static readonly string[] TransactionalIds = ["pay-0", "pay-1", "pay-2", "pay-3"];
    private static readonly string[] MovedTopics =
        [Application.Unreplicated, Application.Replicated, TopicName.TransactionState, TopicName.ConsumerOffsets, TopicName.ShareGroupState];

    private readonly List<long> _committed = [];

    protected override async Task RunScriptAsync()
    {
        await StartAsync();
        var admin = new Application(Context);
        await CompleteAsync(PrepareAsync(admin), "the ACLs were created");
        Task clients = Task.WhenAll([.. TransactionalIds.Select((id, index) => TransactAsync(id, isNewProtocol: index % 2 == 0)), ConsumeAsync()]);
        for (int count = 0; count < Disturbances; count++)
        {
            await PassAsync(Random.Next(1_000, 3_000));
            await DisturbAsync(admin.Client);
            NoRepairWithoutLoss.Check(Story);
        }

        Context.IsEnding = true;
        await UntilAsync(() => clients.IsCompleted, "the clients had finished");
        NoRepairWithoutLoss.Check(Story);
        await clients;
        await CompleteAsync(CheckRecordsAsync(admin), "everything was read");
    }

    private async Task PrepareAsync(Application admin)
    {
        await admin.CreateTopicsAsync(isReplicatedFlushed: false);
        foreach (string id in TransactionalIds)
        {
            await DenyAsync(AclResourceType.TransactionalId, id);
        }

        await DenyAsync(AclResourceType.Group, Group);
        await DenyAsync(AclResourceType.Topic, MovedTopics[Random.Next(MovedTopics.Length)]);
        foreach (TopicPartition partition in Application.Partitions)
        {
            await admin.ListOffsetAsync(partition, Application.Latest);
            await new ShareSessionClient(admin).InitializeAsync(partition);
        }

        Task DenyAsync(AclResourceType type, string name) => BrokerAcls.DenyAsync(admin.Client, Context.Brokers.Where(_ => Random.Next(3) > 0), type, name);
    }

    private async Task DisturbAsync(ClusterClient admin)
    {
        await CompleteAsync(MoveAsync(admin), "a partition was reassigned");
        SimulatedBroker broker = Context.Brokers[Random.Next(Context.Brokers.Count)];
        SimulatedBroker other = Context.Brokers[Random.Next(Context.Brokers.Count)];
        (string Name, Action Begin)[] disturbances =
        [
            ("is killed", broker.Kill),
            ("is paused", broker.Pause),
            ($"answers node {other.Id} late", () => Context.Network.WayOf(broker.Address, other.Address).Delay = MaxDelay),
            ($"cannot reach node {other.Id}", () => Context.Network.Cut(broker.Address, other.Address)),
        ];
        (string name, Action begin) = disturbances[Random.Next(disturbances.Length)];
        Story.Tell($"node {broker.Id}", name);
        begin();
        await PassAsync(Random.Next(MaxDisturbanceMs));
        if (broker.IsPaused)
        {
            broker.Resume();
        }

        Context.Network.MendAll();
        await StartAsync();
    }

    private async Task MoveAsync(ClusterClient admin)
    {
        string topic = MovedTopics[Random.Next(MovedTopics.Length)];
        int count = topic == Application.Unreplicated ? 1 : Random.Next(Context.Plan.MinInSync, 4);
        List<int> replicas = [.. Context.Brokers.Select(broker => broker.Id).OrderBy(_ => Random.Next()).Take(count)];
        using PeerResult<AlterPartitionReassignmentsResponse> moved = await admin.AskAnyAsync(ClusterClient.Request(new AlterPartitionReassignmentsRequest
        {
            Topics = [new() { Name = topic, Partitions = [new() { PartitionIndex = Random.Next(2), Replicas = replicas }] }],
        }));
        using PeerResult<ElectLeadersResponse> elected = await admin.AskAnyAsync(ClusterClient.Request(new ElectLeadersRequest { TopicPartitions = null }));
    }

    private async Task TransactAsync(string transactionalId, bool isNewProtocol)
    {
        var application = new Application(Context);
        TransactionalProducer producer = await application.InitAsync(transactionalId, isNewProtocol, TransactionTimeoutMs);
        while (!Context.IsEnding)
        {
            long[] values = [.. Enumerable.Range(0, Random.Next(1, 6)).Select(_ => Context.NextValue())];
            foreach (long value in values)
            {
                TopicPartition partition = AnyPartition();
                Application.Check(await producer.WriteAsync(partition.Topic, partition.Partition, [PartitionReader.Encode(value)], TimeSpan.FromMinutes(5)));
                await application.Client.PauseAsync(0, 300);
            }

            bool isCommit = Random.Next(4) > 0;
            Application.Check((await producer.EndAsync(isCommit)).Error);
            _committed.AddRange(isCommit ? values : []);
            if (Random.Next(5) == 0)
            {
                Application.Check(await producer.InitAsync(isSameProcess: true));
            }
        }
    }

    private async Task ConsumeAsync()
    {
        var application = new Application(Context);
        while (!Context.IsEnding)
        {
            TopicPartition partition = AnyPartition();
            await application.CommitAsync(Group, partition, await application.ListOffsetAsync(partition, Application.Latest));
            await application.FetchOffsetAsync(Group, AnyPartition());
            await new ShareSessionClient(application).ReadAsync(partition);
            await application.Client.PauseAsync(50, 300);
        }
    }

    private async Task CheckRecordsAsync(Application application)
    {
        List<long> visible = [];
        foreach (TopicPartition partition in Application.Partitions)
        {
            visible.AddRange((await application.ReadAsync(partition)).Select(record => record.Value));
        }

        Require(_committed.Count > 0 && visible.Order().SequenceEqual(_committed.Order()), $"{_committed.Count} records were committed, and {visible.Count} are visible");
    }

    private TopicPartition AnyPartition() => Application.Partitions[Random.Next(Application.Partitions.Length)];
}
