using System.Collections.Immutable;
using Compat.Brokers.Transport;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Brokers.Cluster;

/// <summary>The cluster state for the handlers that describe it. Each read of <see cref="Image"/> returns a snapshot.</summary>
internal sealed class ClusterView(string clusterId, Func<MetadataImage> image, NodeAddress addressOf)
{
    public string ClusterId => clusterId;

    public MetadataImage Image => image();

    public NodeAddress AddressOf => addressOf;

    /// <summary>Whether this broker has suspended its leadership of a topic's partition, although the image names it as leader.</summary>
    public Func<string, int, bool> IsSuspended { get; init; } = (_, _) => false;

    /// <summary>
    /// The broker to report as controller, or -1 if there is none. Every broker forwards controller requests, so any reachable one serves.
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
/// Describes the partitions of one image for one client. Brokers without the client's listener count as absent. Partitions share
/// equal lists, so a response with ten thousand partitions allocates few of them.
/// </summary>
internal sealed class PartitionView(MetadataImage image, ClusterView cluster, ConnectionInfo connection)
{
    private readonly Dictionary<int, bool> _isReachable = [];
    private readonly List<int> _empty = [];
    private ImmutableArray<int> _lastShared;
    private List<int> _lastList = [];

    /// <summary>Whether clients of this listener can reach the broker, even if it is fenced.</summary>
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

    /// <summary>Whether <see cref="IsSuspended"/> has returned true.</summary>
    public bool HasFoundSuspended { get; private set; }

    /// <summary>Whether this broker has suspended its leadership of a partition.</summary>
    public bool IsSuspended(string topic, int index)
    {
        bool isSuspended = cluster.IsSuspended(topic, index);
        HasFoundSuspended |= isSuspended;
        return isSuspended;
    }

    /// <summary>The error for a partition without a reachable leader, or None.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="supportsListenerNotFound">Whether the client supports LISTENER_NOT_FOUND (Metadata v6 and later).</param>
    public ErrorCode LeaderError(PartitionRegistration partition, bool supportsListenerNotFound) =>
        IsReachable(partition.Leader) ? ErrorCode.None
        : supportsListenerNotFound && image.Cluster.Brokers.ContainsKey(partition.Leader) ? ErrorCode.ListenerNotFound
        : ErrorCode.LeaderNotAvailable;

    /// <summary>The brokers as a shared list, which the caller must not modify.</summary>
    public List<int> Share(ImmutableArray<int> brokers)
    {
        if (brokers.IsEmpty)
        {
            return _empty;
        }

        if (_lastShared.IsDefault || !_lastShared.AsSpan().SequenceEqual(brokers.AsSpan()))
        {
            (_lastShared, _lastList) = (brokers, [.. brokers]);
        }

        return _lastList;
    }

    /// <summary>The replicas that are unknown, fenced, unreachable or in a failed directory.</summary>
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

        return offline ?? _empty;
    }

    private bool IsOffline(PartitionRegistration partition, int replica) =>
        !IsAlive(replica) || !DirectoryIds.IsOnline(partition.DirectoryOf(replica), image.Cluster.Brokers[replica].Directories);
}
