namespace Compat.Brokers.Configuration;

/// <summary>
/// The place of a broker in its cluster, if a discovery has found it instead of the settings. The broker gets a controller listener with the
/// interface and the security of its inter-broker listener.
/// </summary>
/// <param name="NodeId">The broker's id.</param>
/// <param name="ClusterId">The cluster's id; null leaves it to the data directory or the settings.</param>
/// <param name="Port">The port that the controller listens on.</param>
/// <param name="Address">The address by which the metadata log names the controller.</param>
/// <param name="Peers">The controllers of the other brokers. Without any, a new data directory founds a cluster.</param>
public sealed record DiscoveredQuorum(int NodeId, string? ClusterId, int Port, (string Host, int Port) Address, IReadOnlyList<(string Host, int Port)> Peers)
{
    /// <summary>The controller listener's name. Files from before KRaft may use CONTROLLER for a broker listener.</summary>
    public const string ListenerName = "COMPAT_CONTROLLER";
}
