using Compat.Brokers.Configuration;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Platform.Files;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>The logs of all partitions, in their directories.</summary>
internal sealed class StorageModule
{
    private readonly DisposableStorage? _disposable;

    public StorageModule(NodeContext node)
    {
        BrokerOptions options = node.Options;
        _disposable = options.Storage as DisposableStorage;
        Context = new LogContext(new WatchedStorage(options.Storage, FileOperations), options.Time, options.CreateRandom(), node.Logger<PartitionLog>())
        {
            Flushes = options.StartFlushes(options),
            // Clients may use half of the file descriptors. The last eighth is for the runtime, other brokers and briefly opened files.
            MaxOpenSegments = options.MaxOpenFiles / 8 * 3,
        };
        Logs = LogManager.Open(Context, new LogManagerOptions(node.Config.Read)
        {
            ClusterId = node.ClusterId,
            NodeId = node.NodeId,
            HasOtherNodes = node.Config.Quorum.HasOthers,
            FlushOnClose = !options.IsEphemeral,
        });
    }

    /// <summary>The operations on the log directories that are in progress.</summary>
    public PendingOperations FileOperations { get; } = new();

    public LogContext Context { get; }

    public LogManager Logs { get; }

    /// <summary>Starts retention, compaction and checkpoints.</summary>
    public void Start() => Logs.Start();

    /// <summary>Closes the logs cleanly, so that the next start needs no recovery.</summary>
    public void Stop(long brokerEpoch) => Logs.Close(brokerEpoch);

    /// <summary>Returns a topic's settings. If they ask for flushes, temporary data gets them too, as a load test of their cost expects.</summary>
    public LogConfig Prepare(string topic, LogConfig config)
    {
        bool asksForFlushes = config.FlushMessages != long.MaxValue || config.FlushMs != long.MaxValue;
        if (asksForFlushes && topic != SchemasTopic.Name)
        {
            _disposable?.EnableFlushes();
        }

        return config;
    }

    public void Apply(BrokerConfig config)
    {
        Context.ProducerIdExpirationMs = config.Storage.ProducerIdExpirationMs;
        Context.VerifiesTransactions = config.Transactions.VerifiesPartitions;
        Logs.RecoveryThreadsPerDataDir = config.Storage.RecoveryThreadsPerDataDir;
        Logs.Cleaner.Reconfigure(config.Storage.Cleaner);
        Logs.Mover.MoveBytesPerSecond = config.Storage.MoveBytesPerSecond;
    }
}
