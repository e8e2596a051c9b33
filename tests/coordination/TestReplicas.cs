using Compat.Coordination.Logs;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Coordination.Tests;

/// <summary>The partitions of broker 1 in memory, with which coordinators compare their state. Create it before the first topic.</summary>
internal sealed class TestReplicas : IIsrChanges, IDisposable
{
    private const int BrokerId = 1;
    private const int OtherBrokerId = 2;

    private readonly TestMetadata _metadata;
    private readonly TimeProvider _time;
    private readonly LogManager _logs;
    private readonly PartitionRegistry _registry;

    public TestReplicas(TestMetadata metadata, TimeProvider time, LogConfig config)
    {
        _metadata = metadata;
        _time = time;
        var incarnation = new Uuid(7, 7);
        var context = new LogContext(new MemoryStorage(time), time, new Random(1), NullLogger.Instance);
        _logs = LogManager.Open(context, new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = BrokerId });
        var options = new PartitionRegistryOptions(BrokerId, incarnation, ReplicaLagTimeMaxMs: 30_000, FetchWaitMaxMs: 500);
        _registry = new PartitionRegistry(options, _logs, (_, _) => config, this, time, NullLogger<PartitionRegistry>.Instance);
        metadata.Loader.AddPublisher(_registry);
        metadata.Commit([new RegisterBrokerRecord { BrokerId = BrokerId, BrokerEpoch = 1, IncarnationId = incarnation, Fenced = false }]);
        Cluster = new ClusterLogs(BrokerId, _registry, metadata.Loader, Other.OpenChannels(), time);
    }

    public ClusterLogs Cluster { get; }

    public ScriptedBroker Other { get; } = new();

    public Partition? Find(TopicPartition partition) => _registry.TryGet(partition, out Partition? replica) ? replica : null;

    /// <summary>Appends one record, which is transactional if it has a producer.</summary>
    public void Append(Partition partition, InitProducerIdResponse? producer = null, int sequence = 0)
    {
        using RecordBatchBuilder builder = producer is null
            ? new()
            : new() { ProducerId = producer.ProducerId, ProducerEpoch = producer.ProducerEpoch, BaseSequence = sequence, IsTransactional = true };
        builder.Append(_time.GetUtcNow().ToUnixTimeMilliseconds(), null, "value"u8.ToArray());
        Assert.Equal(ErrorCode.None, partition.AppendAsLeader(builder.Build(), 1, AppendOrigin.Client).ErrorCode);
    }

    /// <summary>Begins a new leader epoch, in which the records from an offset on are lost.</summary>
    public void Reelect(Partition partition, long logEnd)
    {
        int index = partition.TopicPartition.Partition;
        _metadata.Commit([new PartitionChangeRecord { TopicId = partition.TopicId, PartitionId = index, Leader = PartitionRegistration.NoLeader }]);
        partition.Log.TruncateTo(logEnd);
        _metadata.Commit([new PartitionChangeRecord { TopicId = partition.TopicId, PartitionId = index, Leader = BrokerId }]);
    }

    /// <summary>Gives a partition to <see cref="Other"/> in a new leader epoch.</summary>
    public void MoveAway(Uuid topicId, int partition) => _metadata.Commit(
    [
        new PartitionChangeRecord
        {
            TopicId = topicId,
            PartitionId = partition,
            Leader = OtherBrokerId,
            Replicas = [OtherBrokerId],
            Isr = [OtherBrokerId],
            Directories = [DirectoryIds.Unassigned],
        },
    ]);

    public void Submit(IsrProposal proposal) => Assert.Fail("The partitions have no followers.");

    public void Dispose()
    {
        _registry.Dispose();
        _logs.Close();
    }
}
