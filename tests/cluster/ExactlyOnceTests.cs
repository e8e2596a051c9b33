using Compat.Cluster.Tests.Brokers;
using Compat.Cluster.Tests.Histories;
using Compat.Cluster.Tests.Histories.Transactions;
using Compat.Cluster.Tests.Workloads.Transactions;
using Compat.Load.Failover;
using Compat.Load.Protocol;
using Compat.Wire.Messages;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Cluster.Tests;

/// <summary>
/// Four copies of an application read, transform and write in transactions of up to 750 records, while brokers, the coordinator and copies are killed:
/// every record has exactly one committed result.
/// </summary>
[Trait("Needs", "Time")]
public class ExactlyOnceTests(ITestOutputHelper output)
{
    private const int Copies = 4;
    private const int Partitions = 4;
    private const int RecordsARound = 5_000;

    // The key of a FindCoordinator request is a transactional id.
    private const sbyte TransactionKey = 1;

    private static readonly TimeSpan TransactionTimeout = TimeSpan.FromSeconds(10);

    // Nearly everything is done by then.
    private static readonly TimeSpan CatchingUp = TimeSpan.FromSeconds(30);

    private static readonly Dictionary<string, string> Settings = new()
    {
        ["default.replication.factor"] = "3",
        ["min.insync.replicas"] = "2",
        ["offsets.topic.num.partitions"] = "5",
        ["transaction.state.log.num.partitions"] = "5",
        ["group.initial.rebalance.delay.ms"] = "0",
    };

    private readonly TransactionHistory _history = new();
    private readonly ChildProcess?[] _copies = new ChildProcess?[Copies];
    private int _started;
    private int _fed;

    [Fact]
    public async Task Every_record_is_transformed_once_whoever_is_killed()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        IReadOnlyList<Anomaly> anomalies = await RunAsync(cluster, new TransactionalClients(cluster.Bootstrap, TransactionTimeout), async round =>
        {
            switch (round % 3)
            {
                case 0:
                    return cluster.Node(await CoordinatorAsync(cluster, IdOf(round % Copies)));
                case 1:
                    return null;
                default:
                    return cluster.Node((await ClusterState.WholeAsync(cluster.Node(1).Bootstrap, TransformingProcess.Work.Output)).Leaders[0]);
            }
        });

        Assert.Empty(anomalies);
    }

    [Fact]
    [Trait("Runs", "Weekly")]
    public async Task The_check_finds_offsets_that_are_committed_beside_the_transaction()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(settings: Settings);
        TransactionalClients clients = new(cluster.Bootstrap, TransactionTimeout) { CommitsBeside = true };

        IReadOnlyList<Anomaly> anomalies = await RunAsync(cluster, clients, _ => Task.FromResult<ClusterNode?>(null));

        Assert.Contains(anomalies, anomaly => anomaly.Kind == AnomalyKind.DoubledResult);
    }

    private static string IdOf(int copy) => $"copy-{copy}";

    /// <summary>Has somebody killed in the middle of each round's records.</summary>
    /// <param name="cluster">The brokers.</param>
    /// <param name="clients">Makes clients.</param>
    /// <param name="chooseAsync">Who it is: a broker, or null for a copy of the application.</param>
    private async Task<IReadOnlyList<Anomaly>> RunAsync(ProcessCluster cluster, TransactionalClients clients, Func<int, Task<ClusterNode?>> chooseAsync)
    {
        Transformation work = TransformingProcess.Work;
        _history.Transformations.Add(work);
        using IAdminClient admin = new AdminClientBuilder(new AdminClientConfig { BootstrapServers = cluster.Bootstrap }).Build();
        await admin.CreateTopicsAsync(new[] { work.Input, work.Output }.Select(topic => new TopicSpecification { Name = topic, NumPartitions = Partitions, ReplicationFactor = 3 }));
        using CancellationTokenSource reading = new();
        TransformationReader reader = new(clients, _history.NewReader(isCommitted: true), work, Partitions);
        Task watching = Task.Run(() => reader.Read(() => reading.IsCancellationRequested));
        try
        {
            for (int copy = 0; copy < Copies; copy++)
            {
                StartCopy(clients, copy);
            }

            for (int round = 0; round < FaultScale.Rounds(atLeast: 3); round++)
            {
                int before = _fed;
                await FeedAsync(cluster);
                await ReachesAsync(before + (RecordsARound / 4));
                await StrikeAsync(clients, await chooseAsync(round), round % Copies, () => ReachesAsync(_fed));
            }

            await reading.CancelAsync();
            await watching;
            return await TransactionVerdict.JudgeAsync(clients, _history, Partitions, CatchingUp, () =>
            {
                EndCopies();
                return Task.CompletedTask;
            });
        }
        finally
        {
            await reading.CancelAsync();
            EndCopies();
        }

        Task ReachesAsync(int results) => Wait.UntilAsync(
            () => reader.Results >= results,
            () => $"{results} results; there are {reader.Results}\n{string.Join('\n', _copies.Select(copy => copy?.Evidence))}\n{cluster.Output}");
    }

    /// <summary>
    /// Kills somebody, sees that nobody's open transaction holds up readers for longer than its timeout, and that the others go on, and starts the victim
    /// again. How soon they go on is the client's affair: one that has forgotten its coordinator is given up late (<see cref="ObservedProducer.SendOffsets"/>).
    /// </summary>
    private async Task StrikeAsync(TransactionalClients clients, ClusterNode? broker, int copy, Func<Task> goOnAsync)
    {
        long start = TimeProvider.System.GetTimestamp();
        if (broker is null)
        {
            _copies[copy]!.Dispose();
            StartCopy(clients, copy);
        }
        else
        {
            broker.Kill();
        }

        Assert.True(
            await StableEnds.PassAsync(clients.Bootstrap, TransformingProcess.Work.Output, Partitions, TransactionTimeout + TransactionVerdict.TimeoutDelay),
            "the last stable offset stood still for too long");
        await goOnAsync();
        TimeSpan time = TimeProvider.System.GetElapsedTime(start);
        output.WriteLine($"{(broker is null ? IdOf(copy) : $"node {broker.Id}")} was killed; all results were there {time.TotalSeconds:0.0} s later");
        if (broker is not null)
        {
            await broker.StartAsync();
        }
    }

    private void StartCopy(TransactionalClients clients, int copy) => _copies[copy] = TransformingProcess.Start(clients, IdOf(copy), ++_started);

    private void EndCopies()
    {
        Array.ForEach(_copies, copy => copy?.Dispose());
        Array.Clear(_copies);
    }

    private async Task FeedAsync(ProcessCluster cluster)
    {
        using IProducer<long, long> producer = new ProducerBuilder<long, long>(new ProducerConfig { BootstrapServers = cluster.Bootstrap, EnableIdempotence = true, LingerMs = 1 }).Build();
        await Task.WhenAll(Enumerable.Range(_fed, RecordsARound).Select(value => producer.ProduceAsync(
            new TopicPartition(TransformingProcess.Work.Input, value % Partitions), new Message<long, long> { Key = value, Value = value })));
        _fed += RecordsARound;
    }

    private static async Task<int> CoordinatorAsync(ProcessCluster cluster, string transactionalId)
    {
        using KafkaConnection connection = await KafkaConnection.OpenAsync(cluster.Nodes.First(node => node.IsRunning).Bootstrap);
        FindCoordinatorResponse found = await connection.SendAsync(new FindCoordinatorRequest { KeyType = TransactionKey, CoordinatorKeys = [transactionalId] });
        Assert.Equal(Wire.ErrorCode.None, found.Coordinators.Single().ErrorCode);
        return found.Coordinators.Single().NodeId;
    }
}
