using Compat.Client.Cluster;
using Compat.Client.Peers;
using Compat.Wire.Messages;

namespace Compat.Tools.Framework;

/// <summary>The controllers of a cluster. Requests go to the active one, and to the next one after a failure.</summary>
internal sealed class ControllerDirectory(DescribeClusterResponse cluster) : IBrokerDirectory
{
    private int _turn = Math.Max(0, cluster.Brokers.FindIndex(node => node.BrokerId == cluster.ControllerId));

    public BrokerEndpoint? EndpointOf(int brokerId) => cluster.Brokers.Find(node => node.BrokerId == brokerId) is { } found ? new BrokerEndpoint("", found.Host, found.Port, 0) : null;

    public int? PickBroker() => cluster.Brokers.Count == 0 ? null : cluster.Brokers[Volatile.Read(ref _turn) % cluster.Brokers.Count].BrokerId;

    public void TryNext() => Interlocked.Increment(ref _turn);
}
