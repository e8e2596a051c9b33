using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Replication.Recovery;
using Compat.Wire.Messages;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Keeps replicas that have lost records from leading, heals them, and finds leaders where no replica is known to be whole.</summary>
internal sealed class RecoveryModule
{
    private readonly NodeContext _node;
    private readonly MetadataModule _metadata;
    private readonly PartitionRegistry _partitions;
    private readonly BrokerChannels _channels;
    private readonly LogChecks _checks;
    private readonly ReplicaHealer _healer;

    public RecoveryModule(NodeContext node, StorageModule storage, MetadataModule metadata, MembershipModule membership, ReplicationModule replication)
    {
        _node = node;
        _metadata = metadata;
        _partitions = replication.Partitions;
        _channels = new BrokerChannels(node.Peers, AddressOf);

        // A broker without the controller role flushes its registration only since 0.12.0.
        bool hasFlushedRegistration = metadata.Quorum.FlushesLog || membership.Run.Previous is { IsOfEarlierRelease: false };
        var start = new StartLosses(node.NodeId, storage.Logs, hasFlushedRegistration ? metadata.Quorum.EndAtOpen : 0, node.Logger<StartLosses>());
        Losses = new ReplicaLosses(node.NodeId, node.IncarnationId, start, replication.Partitions, replication.Directories);
        _checks = new LogChecks(replication.Partitions, Losses, node.Time);
        Reporter = new ReplicaReporter(node.NodeId, () => membership.Lifecycle.BrokerEpoch, () => metadata.Image, replication.Partitions, storage.Logs, Losses, _checks);
        Leaders = new LeaderRecovery(metadata.Controller, metadata.Loader, SurveyAsync, node.Time, node.Logger<LeaderRecovery>());
        _healer = new ReplicaHealer(node.NodeId, replication.Partitions, Losses, () => metadata.Image.Cluster, SendAsync, node.Time, node.Logger<ReplicaHealer>());
        if (!IsOn)
        {
            return;
        }

        Losses.OnChanged = _healer.Wake;
        Losses.OnRegistered = metadata.Quorum.FlushAsObserver;
        storage.Context.OnDamageSuspected = _checks.Suspect;
        replication.CorruptFetch += _healer.OnCorruptFetch;
        replication.Outdated += _healer.OnOutdated;
        membership.Lifecycle.HasUnreportedLoss = () => replication.Directories.HasUnreportedLoss;
        metadata.LeaderChanged += Leaders.Wake;
    }

    /// <summary>False only for the simulation's mutant.</summary>
    public bool IsOn => _node.Options.Repairs.HasFlag(Repairs.Replicas);

    public ReplicaLosses Losses { get; }

    public ReplicaReporter Reporter { get; }

    public LeaderRecovery Leaders { get; }

    /// <summary>Whether a replica has stayed eligible after a crash, and has been compared with no other one yet.</summary>
    public bool AwaitsComparison =>
        _metadata.Image.Cluster.TryGetBroker(_node.NodeId, out BrokerRegistration? self) && self.FollowsCrash
        && _partitions.All.Any(each => !each.WasInSync && each.Registration.EligibleLeaderReplicas is { Length: > 1 } eligible && eligible.Contains(_node.NodeId));

    // A paused broker must not hold up the elections of other partitions for long.
    private static TimeSpan RequestTimeout => TimeSpan.FromSeconds(2);

    /// <summary>Starts before the broker is unfenced, because the controller works from its election on.</summary>
    public void Start()
    {
        if (IsOn)
        {
            Leaders.Start();
            _checks.Start();
            _healer.Start();
        }
    }

    public async Task StopAsync()
    {
        await Leaders.DisposeAsync();
        await _healer.DisposeAsync();
        await _checks.DisposeAsync();
        await _channels.DisposeAsync();
    }

    // A controller without the broker role may not know the name of the inter-broker listener.
    private BrokerEndpoint? AddressOf(int brokerId) =>
        _metadata.AddressOfBroker(brokerId) ?? (_metadata.Image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) ? broker.Endpoints.FirstOrDefault() : null);

    private ValueTask<PeerResult<DescribeReplicasResponse>> SurveyAsync(int brokerId, DescribeReplicasRequest request, CancellationToken cancellation) =>
        MissingLogin.Describe(AddressOf(brokerId), _node.Security) is { } problem
            ? new(PeerResult<DescribeReplicasResponse>.Failed(PeerFailure.Unreachable, problem))
            : SendAsync(brokerId, request, cancellation);

    private ValueTask<PeerResult<DescribeReplicasResponse>> SendAsync(int brokerId, DescribeReplicasRequest request, CancellationToken cancellation) =>
        brokerId == _node.NodeId
            ? new(PeerResult<DescribeReplicasResponse>.Of(Reporter.Describe(request), version: 0))
            : _channels.SendAsync(brokerId, PeerRequest.Of(request, RequestTimeout), cancellation);
}
