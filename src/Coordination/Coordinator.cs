using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination;

/// <summary>
/// The base class of coordinators. An internal topic holds a coordinator's state, and each partition of it that this broker leads has a shard. A subclass
/// adds the requests of its protocol. All methods are thread-safe.
/// </summary>
public abstract class Coordinator : IDisposable
{
    private protected Coordinator(CoordinatorType type, CoordinatorTopic topic, RuntimeOptions options, TimeProvider time, Random random, ILogger logger)
    {
        Type = type;
        StateTopic = topic;
        Logger = logger;
        Time = time;
        Runtime = new CoordinatorRuntime(new ShardHostEnvironment(options, NewShard, time, random, logger));
    }

    /// <summary>The type that clients look up.</summary>
    public CoordinatorType Type { get; }

    /// <summary>The name of the internal topic.</summary>
    public string Topic => StateTopic.Name;

    /// <summary>True when no partition is being loaded.</summary>
    public bool IsLoaded => Runtime.IsLoaded;

    /// <summary>How long partitions took to load.</summary>
    public LoadTimes Loads => Runtime.Loads;

    internal CoordinatorTopic StateTopic { get; }

    internal CoordinatorRuntime Runtime { get; }

    internal TimeProvider Time { get; }

    private protected MetadataLoader Metadata => StateTopic.Metadata;

    private protected ILogger Logger { get; }

    /// <summary>The partition of <see cref="Topic"/> that a key belongs to. Its leader is the key's coordinator.</summary>
    public int PartitionFor(string key) => StateTopic.PartitionFor(key);

    /// <summary>Ends a transaction that wrote to a partition of <see cref="Topic"/>. The shard appends the marker.</summary>
    public Task<ErrorCode> EndTransactionAsync(int partition, TransactionEnd end) => Runtime.EndTransactionAsync(partition, end);

    /// <summary>Stops serving all partitions; waiting clients get NOT_COORDINATOR.</summary>
    public void Dispose()
    {
        Runtime.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>
    /// Removes the state of deleted topics. No caller waits for the removal: a shard that cannot do it now does it when it is loaded.
    /// </summary>
    internal virtual Task RemoveTopicsAsync(IReadOnlyCollection<TopicImage> topics) => Task.CompletedTask;

    /// <summary>An empty shard.</summary>
    private protected abstract ICoordinatorShard NewShard();
}
