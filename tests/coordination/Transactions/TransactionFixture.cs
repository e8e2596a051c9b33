using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Coordination.Tests.Runtime;
using Compat.Coordination.Transactions;
using Compat.Coordination.Transactions.Migration;
using Compat.Log.Configuration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Coordination.Tests.Transactions;

/// <summary>A transaction coordinator that leads the only partition of its topic, with a log in memory.</summary>
internal sealed class TransactionFixture : IDisposable
{
    public const string Id = "t";
    public const int TimeoutMs = 60_000;

    private static readonly Uuid TopicId = new(9, 9);

    public TransactionFixture(LogConfig? replicaConfig = null)
    {
        Replicas = replicaConfig is null ? null : new TestReplicas(Metadata, Time, replicaConfig);
        Metadata.Set(TopicName.TransactionState, TopicId, 1);
        Metadata.Set("orders", new Uuid(1, 1), 3);
        Log = new MemoryLog { Leadership = new Leadership(TopicId, 0, 0) };
        Coordinator = NewCoordinator();
        Coordinator.Runtime.StartServing(0, Log);
    }

    public FakeTimeProvider Time { get; } = new(new DateTimeOffset(2026, 8, 22, 0, 0, 0, TimeSpan.Zero));

    /// <summary>The local partitions; null unless the constructor got their settings.</summary>
    public TestReplicas? Replicas { get; }

    public TestMetadata Metadata { get; } = new();

    public MemoryLog Log { get; }

    public TestMarkers Markers { get; } = new();

    public ListLogger Logger { get; } = new(LogLevel.Trace);

    /// <summary>The producer id that the controller gives next.</summary>
    public long NextProducerId { get; set; } = 2_000;

    /// <summary>Whether the controller gives producer ids.</summary>
    public bool HasProducerIds { get; set; } = true;

    public TransactionCoordinator Coordinator { get; private set; }

    /// <summary>Goes on with the log as another broker that is elected, or as this one after a restart.</summary>
    public async Task RestartAsync()
    {
        Coordinator.Dispose();
        Log.Leadership = Log.Leadership with { Epoch = Log.Leadership.Epoch + 1 };
        Metadata.Set(TopicName.TransactionState, TopicId, 1, Log.Leadership.Epoch);
        Coordinator = NewCoordinator();
        Coordinator.Runtime.StartServing(0, Log);
        await UntilAsync(() => Coordinator.IsLoaded);
    }

    public Task<InitProducerIdResponse> Init(long producerId = -1, short epoch = -1, short version = 5) => Coordinator.InitProducerIdAsync(
        new InitProducerIdRequest { TransactionalId = Id, TransactionTimeoutMs = TimeoutMs, ProducerId = producerId, ProducerEpoch = epoch },
        version,
        CancellationToken.None);

    /// <summary>A producer that has come to an epoch.</summary>
    public async Task<InitProducerIdResponse> InitAt(short epoch)
    {
        InitProducerIdResponse producer = await Init();
        while (producer.ProducerEpoch < epoch)
        {
            producer = await Init(producer.ProducerId, producer.ProducerEpoch);
            Assert.Equal(ErrorCode.None, producer.ErrorCode);
        }

        return producer;
    }

    public Task<AddPartitionsResult> Add(InitProducerIdResponse producer, params int[] partitions) => Coordinator.AddPartitionsAsync(Orders(producer, partitions));

    public ValueTask<AddPartitionsResult> Verify(InitProducerIdResponse producer, params int[] partitions) =>
        Coordinator.VerifyPartitionsAsync(Orders(producer, partitions));

    public Task<EndTxnResponse> End(InitProducerIdResponse producer, bool commits, short version) => End(producer.ProducerId, producer.ProducerEpoch, commits, version);

    public Task<EndTxnResponse> End(long producerId, short epoch, bool commits, short version) => Coordinator.EndAsync(
        new EndTxnRequest { TransactionalId = Id, ProducerId = producerId, ProducerEpoch = epoch, Committed = commits }, version);

    /// <summary>Ends a transaction in one partition, without the coordinator.</summary>
    public void WriteMarker(InitProducerIdResponse producer, bool commits, int partition = 0)
    {
        var end = new TransactionEnd(producer.ProducerId, producer.ProducerEpoch, CoordinatorEpoch: 0, commits, TransactionVersion: 0);
        Assert.Equal(ErrorCode.None, Replicas!.Find(new("orders", partition))!.EndTransaction(end).ErrorCode);
    }

    public async Task<DescribeTransactionsResponse.TransactionStateData> Describe() =>
        (await Coordinator.DescribeAsync(new DescribeTransactionsRequest { TransactionalIds = [Id] })).TransactionStates[0];

    public async Task UntilStateAsync(string state)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while ((await Describe()).TransactionState != state)
        {
            Assert.False(limit.IsCancellationRequested, $"the transaction is {(await Describe()).TransactionState}, not {state}");
            await Task.Yield();
        }
    }

    public static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        while (!condition())
        {
            Assert.False(limit.IsCancellationRequested);
            await Task.Yield();
        }
    }

    public void Dispose()
    {
        Coordinator.Dispose();
        Replicas?.Dispose();
    }

    private static PartitionsInTransaction Orders(InitProducerIdResponse producer, int[] partitions) =>
        new(Id, producer.ProducerId, producer.ProducerEpoch, [.. partitions.Select(partition => new TopicPartition("orders", partition))]);

    private TransactionCoordinator NewCoordinator() => new(
        new TransactionCoordinatorConfig(),
        new ProducerIdManager(_ => ValueTask.FromResult<ProducerIdBlock?>(HasProducerIds ? new ProducerIdBlock((NextProducerId += 1_000) - 1_000, 1_000) : null)),
        Markers,
        Metadata.Loader,
        Time,
        new Random(1),
        Logger)
    {
        Migration = Replicas is null ? null : new CommitMigration(Replicas.Cluster, () => []),
        Search = Replicas is null ? null : new ProducerSearch(Replicas.Cluster),
    };
}

/// <summary>Partitions that hear at once how a transaction ended, or when they are told to.</summary>
internal sealed class TestMarkers : ITransactionMarkers
{
    private readonly Lock _lock = new();
    private readonly List<(TransactionEnd End, TopicPartition[] Partitions)> _written = [];

    /// <summary>What every marker waits for.</summary>
    public Task Reached { get; set; } = Task.CompletedTask;

    /// <summary>The partitions that get their marker before <see cref="Reached"/>.</summary>
    public Func<TopicPartition, bool> IsReachedAtOnce { get; set; } = _ => false;

    public IReadOnlyList<(TransactionEnd End, TopicPartition[] Partitions)> Written
    {
        get
        {
            lock (_lock)
            {
                return [.. _written];
            }
        }
    }

    public Task WriteAsync(TransactionEnd end, IReadOnlyCollection<TopicPartition> partitions, Action<TopicPartition> onWritten, CancellationToken cancellation)
    {
        foreach (TopicPartition partition in partitions.Where(IsReachedAtOnce))
        {
            onWritten(partition);
        }

        lock (_lock)
        {
            _written.Add((end, [.. partitions.OrderBy(partition => partition.Partition)]));
        }

        return Reached.WaitAsync(cancellation);
    }
}
