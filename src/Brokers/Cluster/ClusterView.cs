using System.Collections.Immutable;
using Compat.Brokers.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Cluster;

/// <summary>The cluster as the handlers that describe it see it. Each call of <see cref="Image"/> is one moment.</summary>
internal sealed class ClusterView(string clusterId, Func<MetadataImage> image, NodeAddress addressOf)
{
    public string ClusterId => clusterId;

    public MetadataImage Image => image();

    public NodeAddress AddressOf => addressOf;

    /// <summary>
    /// The node that clients send what is the controller's. Every broker forwards it, so any one will do that the client can reach; -1 if none is there.
    /// </summary>
    public int ControllerId(MetadataImage image, ConnectionInfo connection)
    {
        foreach (BrokerRegistration broker in image.Cluster.Brokers.Values)
        {
            if (!broker.Fenced && AddressOf(broker.Id, connection) is not null)
            {
                return broker.Id;
            }
        }

        return -1;
    }
}

/// <summary>
/// Describes partitions for one client at one moment. Brokers that have no listener where the client came by do not
/// exist for it. Lists that are equal are shared between partitions: an answer for ten thousand partitions has few.
/// </summary>
internal sealed class PartitionView(MetadataImage image, ClusterView cluster, ConnectionInfo connection)
{
    private readonly Dictionary<int, bool> _isReachable = [];
    private readonly List<int> _nobody = [];
    private ImmutableArray<int> _lastShared;
    private List<int> _lastList = [];

    /// <summary>Whether clients of this listener can reach the broker, be it fenced or not.</summary>
    public bool IsReachable(int brokerId)
    {
        if (!_isReachable.TryGetValue(brokerId, out bool reachable))
        {
            reachable = image.Cluster.Brokers.ContainsKey(brokerId) && cluster.AddressOf(brokerId, connection) is not null;
            _isReachable[brokerId] = reachable;
        }

        return reachable;
    }

    /// <summary>Whether the broker is unfenced, and clients of this listener can reach it.</summary>
    public bool IsAlive(int brokerId) => image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && !broker.Fenced && IsReachable(brokerId);

    /// <summary>The error of a partition whose leader cannot be named, or none.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="saysListenerNotFound">Whether the client knows LISTENER_NOT_FOUND: from Metadata v6 on.</param>
    public ErrorCode LeaderError(PartitionRegistration partition, bool saysListenerNotFound) =>
        IsReachable(partition.Leader) ? ErrorCode.None
        : saysListenerNotFound && image.Cluster.Brokers.ContainsKey(partition.Leader) ? ErrorCode.ListenerNotFound
        : ErrorCode.LeaderNotAvailable;

    /// <summary>The brokers as a list to be written and never changed.</summary>
    public List<int> Share(ImmutableArray<int> brokers)
    {
        if (brokers.IsEmpty)
        {
            return _nobody;
        }

        if (_lastShared.IsDefault || !_lastShared.AsSpan().SequenceEqual(brokers.AsSpan()))
        {
            (_lastShared, _lastList) = (brokers, [.. brokers]);
        }

        return _lastList;
    }

    /// <summary>The replicas that cannot serve: unknown, fenced, unreachable, or in a directory that is lost.</summary>
    public List<int> OfflineReplicas(PartitionRegistration partition)
    {
        List<int>? offline = null;
        foreach (int replica in partition.Replicas)
        {
            if (IsOffline(partition, replica))
            {
                (offline ??= []).Add(replica);
            }
        }

        return offline ?? _nobody;
    }

    private bool IsOffline(PartitionRegistration partition, int replica) =>
        !IsAlive(replica) || !DirectoryIds.IsOnline(partition.DirectoryOf(replica), image.Cluster.Brokers[replica].Directories);
}
