using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Handlers;
using Compat.Brokers.Health;
using Compat.Brokers.Hosting.Modules;
using Compat.Brokers.Peers;
using Compat.Brokers.Producing;
using Compat.Brokers.Quotas;
using Compat.Brokers.Security;
using Compat.Brokers.Telemetry;
using Compat.Client.Peers;
using Compat.Coordination;
using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Replication.Quorum;

namespace Compat.Brokers.Hosting;

/// <summary>
/// The modules of a broker. They are created, started and stopped in dependency order. Objects that many handlers need have
/// shortcuts here.
/// </summary>
internal sealed class BrokerParts : IAsyncDisposable
{
    private readonly NodeContext _node;

    public BrokerParts(
        BrokerOptions options, IChannelDialer dialer, IReadOnlyList<BoundListener> listeners, IReadOnlyList<BoundListener> controllerListeners)
    {
        options = options.Supervisor is null ? NodeSupervisor.AddTo(options) : options;

        // This comes first, because it fails if the machine has no name, and nothing needs to be released yet.
        _node = new NodeContext(options, dialer, listeners, controllerListeners);
        Storage = new StorageModule(_node);
        Metadata = new MetadataModule(_node, Storage);
        _node.Security?.Follow(() => Metadata.Image);
        NetworkConfig network = options.Config.Network;
        Quotas = new ClientQuotas(() => Metadata.Image, options.Time, new QuotaWindows(network.QuotaSamples, network.QuotaSample, network.ChangeQuotaWindow));
        Telemetry = new ClientTelemetry(
            new TelemetrySubscriptions(() => Metadata.Image), options.Config.Metrics.Port is not null, options.Config.Metrics.MaxTelemetryBytes, options.Time, options.CreateRandom());
        Authorizer = options.Config.Authorizer is { } authorizer ? new Authorizer(() => Metadata.Image, authorizer) { Own = options.Gate?.Principal } : null;
        Membership = new MembershipModule(_node, Storage, Metadata);
        Replication = new ReplicationModule(_node, Storage, Metadata, Lifecycle, Membership.Run);
        Recovery = new RecoveryModule(_node, Storage, Metadata, Membership, Replication);
        Requests = new RequestModule(_node, Metadata, Partitions);
        Coordination = new CoordinationModule(_node, Storage, Metadata, Lifecycle, Membership.Run, Lookup, Partitions, changed => Sharing!.Leaders.NotifyAsync(changed));
        Peers = new PeerDirectory(NodeId, options.Config.Listeners.InterBrokerListenerName, () => Image, _node.Peers, options.Time)
        {
            Version = StartLine.Version,
        };
        Compaction = new ReplicaCompaction(NodeId, Partitions, Logs.Cleaner, Peers, options.Time, _node.Logger<ReplicaCompaction>());
        Logs.Cleaner.OnAwaitingReplicas = Compaction.StartAsking;
        Sharing = new SharingModule(_node, Metadata, Requests, Coordination, Peers);
        Views = new ViewModule(_node, Peers, Metadata, Replication, Requests, Coordination, Sharing);
        Registry = new RegistryHost(_node, this);
        Console = new ConsoleHost(_node, this);
        CatchUp = new CatchUpCheck(NodeId);
        BackupHold = new BackupHold(Logs.Cleaner, Transactions, options.Time);

        Partitions.AddListener(Replication.Directories);
        Partitions.AddListener(Coordinators);
        Partitions.AddListener(Replication.Followers);
        Partitions.AddListener(Sharing.Partitions);

        Config.Changed += (_, after) => Apply(after);
        Apply(options.Config);

        Loader.AddPublisher(new AddressConflicts(NodeId, _node.IncarnationId, _node.Logger<AddressConflicts>()));
        Loader.AddPublisher(Metadata.DeletedTopics);

        // The order matters: settings apply before logs are opened or created, and a snapshot covers only metadata that the others have applied.
        IMetadataPublisher?[] publishers =
        [
            Membership.Registrar, Membership.Voters, Config, Partitions, Recovery.IsOn ? Recovery.Losses : null, Replication.Directories, Coordinators,
            Metadata.Snapshots, Membership.Run, Lifecycle, Metadata.Events, Recovery.Leaders,
        ];
        foreach (IMetadataPublisher publisher in publishers.OfType<IMetadataPublisher>())
        {
            Loader.AddPublisher(publisher);
        }

        Coordination.RepairSchedules.ForEach(Loader.AddPublisher);
    }

    public StorageModule Storage { get; }

    public MetadataModule Metadata { get; }

    public MembershipModule Membership { get; }

    public ReplicationModule Replication { get; }

    public RecoveryModule Recovery { get; }

    public RequestModule Requests { get; }

    public CoordinationModule Coordination { get; }

    public PeerDirectory Peers { get; }

    public ReplicaCompaction Compaction { get; }

    public ViewModule Views { get; }

    public SharingModule Sharing { get; }

    public RegistryHost Registry { get; }

    public ConsoleHost Console { get; }

    public CatchUpCheck CatchUp { get; }

    public BackupHold BackupHold { get; }

    /// <summary>TLS and SASL for the listeners; null if all are PLAINTEXT.</summary>
    public SecurityModule? Security => _node.Security;

    /// <summary>The client quotas.</summary>
    public ClientQuotas Quotas { get; }

    /// <summary>The metrics that clients push.</summary>
    public ClientTelemetry Telemetry { get; }

    /// <summary>Evaluates the ACLs; null if all requests are allowed.</summary>
    public Authorizer? Authorizer { get; }

    public BrokerOptions Options => _node.Options;
    public IReadOnlyList<BrokerEndpoint> Endpoints => _node.Endpoints;
    public string ClusterId => _node.ClusterId;
    public int NodeId => _node.NodeId;
    public DynamicBrokerConfig Config => _node.Settings;
    public LogManager Logs => Storage.Logs;
    public KRaftQuorum Quorum => Metadata.Quorum;
    public MetadataLoader Loader => Metadata.Loader;
    public MetadataImage Image => Metadata.Image;
    public QuorumController Controller => Metadata.Controller;
    public BrokerLifecycle Lifecycle => Membership.Lifecycle;
    public PartitionRegistry Partitions => Replication.Partitions;
    public PartitionLookup Lookup => Requests.Lookup;
    public BurstWork DeferredWork => Requests.DeferredWork;
    public UnsupportedFeatures Unsupported => Requests.Unsupported;
    public CoordinatorList Coordinators => Coordination.Coordinators;
    public GroupCoordinator Groups => Coordination.Groups;
    public TransactionCoordinator Transactions => Coordination.Transactions;
    public AutoTopicCreator TopicCreator => Coordination.TopicCreator;

    /// <summary>Completes with the cause of a fatal error.</summary>
    public Task<Exception> Fatal => _node.Fatal;

    /// <summary>Replays the metadata, opens the logs and starts the replicas. It throws the cause if that fails.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Security?.Start();
        Metadata.Start();
        Recovery.Start();
        await Membership.StartAsync(cancellationToken);
        Storage.Start();
        Replication.Start();
    }

    public async ValueTask DisposeAsync()
    {
        _node.Supervisor.OnStopping();
        bool awaitsComparison = Recovery.AwaitsComparison;
        try
        {
            // This comes first, because a resumed leadership would load a coordinator that has stopped.
            Replication.Isolation.Dispose();
            await Registry.StopAsync();
            await Views.StopAsync();
            await Recovery.StopAsync();
            await Compaction.DisposeAsync();
            await Peers.DisposeAsync();
            await Sharing.StopAsync();
            await Coordination.StopAsync();
            await Replication.StopAsync();
            await Membership.StopAsync();
            await Metadata.StopAsync();
        }
        finally
        {
            // The other logs close cleanly even if the metadata log's device has failed.
            // The next start may not notice a loss again, so the shutdown counts as unclean unless the controller knows of it.
            // A restart must not let a replica lead alone either.
            Storage.Stop(Replication.Directories.HasUnreportedLoss || awaitsComparison ? -1 : Lifecycle.BrokerEpoch);
            Requests.Stop();
            Security?.Stop();
        }
    }

    /// <summary>Applies the settings that can change while the broker runs.</summary>
    private void Apply(BrokerConfig config)
    {
        Storage.Apply(config);
        if (Logs.Cordon(CordonedDirectories.Select(config.Storage)))
        {
            Lifecycle.SendNow();
        }

        Replication.Apply(config);
        Security?.Apply(config);
    }
}
