using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Handlers;
using Compat.Brokers.Metrics;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>The cluster metadata: the quorum that replicates its log, the images replayed from that log, and the controller.</summary>
internal sealed class MetadataModule : IBrokerIdentity
{
    private readonly NodeContext _node;

    public MetadataModule(NodeContext node, StorageModule storage)
    {
        _node = node;
        Quorum = OpenQuorum(storage);
        Loader = new MetadataLoader(OnLeaderChange, node.Fail);
        bool isFactorSet = node.Config.Values.IsSet("default.replication.factor");
        Controller = new QuorumController(
            new ControllerOptions(node.Config.Read)
            {
                NodeId = node.NodeId,
                IncarnationId = node.IncarnationId,
                IsBroker = node.Config.Node.IsBroker,
                HasOtherControllers = node.Config.Quorum.HasOthers,
                ClusterId = node.ClusterId,
                IsRemovingSeedData = node.Options.Gate is { } gate ? () => gate.IsRemoving : null,
                RestoredTopicIds = () => node.Options.Gate?.TopicIds,
                RequiresDefaultReplicas = isFactorSet || node.Config.IsLocalCluster,
                StartupMinInsyncReplicas = node.Config.StartupMinInsyncReplicas,

                // The size of a discovered cluster is unknown at the start, and the setting of a single broker should not report three replicas.
                DefaultReplicationFactor = node.Config.Quorum.IsDiscovered && !isFactorSet ? InternalTopic.MaxDefaultReplicas : node.Config.Topics.DefaultReplicationFactor,
                OffsetsTargetReplicationFactor = node.Config.Groups.OffsetsTopicReplicationFactor is null ? InternalTopic.MaxDefaultReplicas : (short)0,
            },
            Quorum,
            Loader,
            new ConfigValidator(node.Settings),
            node.Time,
            node.Options.CreateRandom(),
            node.Logger<QuorumController>())
        {
            AsksReplicas = node.Options.Repairs.HasFlag(Repairs.Replicas),
        };
        Snapshots = new SnapshotGenerator(Quorum, Loader, new SnapshotOptions(node.Config.Read), node.Time, node.Logger<SnapshotGenerator>());
        Quorum.RequestSnapshot = Snapshots.Request;
        Events = new MetadataEvents(node.NodeId, () => Controller.IsActive, node.Time);
        DeletedTopics = new DeletedTopics(node.Logger<AutoTopicCreator>());
        Heartbeats = new ControllerChannel(Controller, Quorum.GuessLeader, AddressOfController, node.Peers);
        Channel = NewChannel();
        Forwarding = NewChannel();
    }

    /// <summary>Raised when the quorum's leader changes. The new leader may be this node.</summary>
    public event Action? LeaderChanged;

    public KRaftQuorum Quorum { get; }

    /// <summary>Counts this node's requests to other quorum members.</summary>
    public PeerTraffic QuorumTraffic { get; } = new();

    public MetadataLoader Loader { get; }

    public MetadataImage Image => Loader.Image;

    public QuorumController Controller { get; }

    public SnapshotGenerator Snapshots { get; }

    /// <summary>Changes of the metadata, counted for metrics.</summary>
    public MetadataEvents Events { get; }

    public DeletedTopics DeletedTopics { get; }

    /// <summary>The channel to the active controller.</summary>
    public ControllerChannel Channel { get; }

    /// <summary>The channel for heartbeats. Its lasting connection has the controller's API versions, and shows the controller when this broker dies.</summary>
    public ControllerChannel Heartbeats { get; }

    /// <summary>The channel for client requests. A timeout closes its connection, and other clients' requests on it would then run twice.</summary>
    public ControllerChannel Forwarding { get; }

    public string ClusterId => _node.ClusterId;

    public int NodeId => _node.NodeId;

    public IEnumerable<(string Name, short Min, short Max)> SupportedFeatures =>
        FeatureCatalog.Supported.Select(feature => (feature.Key, feature.Value.Min, feature.Value.Max));

    public IEnumerable<(string Name, short Level)> FinalizedFeatures
    {
        get
        {
            FeaturesImage features = Image.Features;
            foreach ((string name, short level) in features.Finalized)
            {
                yield return (name, level);
            }

            yield return (MetadataVersion.FeatureName, features.LevelOf(MetadataVersion.FeatureName));
            yield return (FeatureCatalog.KRaftVersion, Quorum.KRaftVersion);
        }
    }

    public long FinalizedFeaturesEpoch => Image.Provenance.LastContainedOffset;

    /// <summary>A broker's inter-broker address; null if it is unknown.</summary>
    public BrokerEndpoint? AddressOfBroker(int nodeId) =>
        Image.Cluster.TryGetBroker(nodeId, out BrokerRegistration? broker) ? broker.Endpoint(_node.Config.Listeners.InterBrokerListenerName) : null;

    /// <summary>Replays the metadata log.</summary>
    public void Start() => Quorum.Start(Loader);

    public async Task StopAsync()
    {
        try
        {
            Controller.Dispose();
            await Heartbeats.DisposeAsync();
            await Channel.DisposeAsync();
            await Forwarding.DisposeAsync();
            await Quorum.DisposeAsync();
        }
        finally
        {
            await Snapshots.StopAsync();
        }
    }

    private void OnLeaderChange(LeaderAndEpoch leader)
    {
        Controller.OnLeaderChange(leader);
        LeaderChanged?.Invoke();
    }

    private KRaftQuorum OpenQuorum(StorageModule storage)
    {
        LogManager logs = storage.Logs;
        try
        {
            logs.ThrowIfMetadataIsLost();
            MetadataQuorumOptions quorum = QuorumOptions(_node.Config, logs.MetadataDirectory) with
            {
                LogOwner = logs,
                HasTopicLogs = () => logs.HasTopicLogs || _node.Config.Quorum.ExistsOnOtherNodes,
            };
            if (logs.MetadataDirectory.IsUnknown && KRaftQuorum.FindDirectoryId(quorum, storage.Context) is var known && known != Uuid.Zero)
            {
                // With a new directory id, the node would not be a voter of its own quorum.
                logs.MetadataDirectory.Identify(known);
                quorum = quorum with { DirectoryId = known };
            }

            return new KRaftQuorum(quorum, storage.Context, _node.Options.CreateRandom(), _node.ConnectPeers(QuorumTraffic));
        }
        catch
        {
            // The next start must find the directories unchanged.
            logs.Dispose();
            throw;
        }
    }

    private MetadataQuorumOptions QuorumOptions(BrokerConfig config, LogDirectory directory) => new(config.Read)
    {
        NodeId = _node.NodeId,
        LogDirectory = directory.Path,
        DirectoryId = directory.DirectoryId,
        WasCleanlyShutDown = directory.WasCleanlyShutDown,
        ClusterId = _node.ClusterId,
        Endpoints = _node.ControllerEndpoints,
        Voters = [.. config.Quorum.Voters.Select(voter => new Voter(
            voter.NodeId, Uuid.Zero, [new BrokerEndpoint(config.Quorum.ListenerName, voter.Host, voter.Port, (short)config.Listeners.ControllerProtocol)])
        {
            // A voter reports its real range once it runs.
            KRaftVersions = new VersionRange(0, 0),
        })],
        BootstrapServers = [.. config.Quorum.BootstrapServers],
        HasUnknownVoters = config.Quorum.HasUnknownVoters,
        IsDiscovered = config.Quorum.IsDiscovered,
        ReplacesLostVoter = !config.Quorum.IsDiscovered && !config.Values.IsSet("controller.quorum.auto.join.enable"),
        CanBeVoter = config.Node.IsController,
        ControllerListener = config.Quorum.ListenerName,
        ControllerProtocol = (short)config.Listeners.ControllerProtocol,
    };

    private ControllerChannel NewChannel() => new(Controller, () => Quorum.Leader, AddressOfController, _node.Peers);

    private BrokerEndpoint? AddressOfController(int nodeId) => Quorum.Describe().Voters
        .FirstOrDefault(voter => voter.NodeId == nodeId)?.Endpoints
        .FirstOrDefault(endpoint => endpoint.ListenerName == _node.Config.Quorum.ListenerName) ?? Quorum.AddressOfLeader(nodeId);
}
