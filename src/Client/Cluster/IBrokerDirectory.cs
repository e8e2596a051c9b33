using Compat.Client.Peers;

namespace Compat.Client.Cluster;

/// <summary>The brokers of a cluster, from a process that already knows them, such as a broker or a test. It replaces bootstrap servers and advertised addresses.</summary>
public interface IBrokerDirectory
{
    /// <summary>The broker for a request that any broker can answer or forward to the controller; null if none is available.</summary>
    int? PickBroker();

    /// <summary>The address of a broker; null while it is not available.</summary>
    BrokerEndpoint? EndpointOf(int brokerId);
}
