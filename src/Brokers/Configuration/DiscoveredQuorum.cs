namespace Compat.Brokers.Configuration;

/// <summary>
/// A broker's id and peers, if they come from discovery instead of settings. The broker gets a controller listener with the
/// interface and the security of its inter-broker listener.
/// </summary>
/// <param name="NodeId">The broker's id.</param>
/// <param name="ClusterId">The cluster id; null takes it from the data directory or the settings.</param>
/// <param name="Port">The port that the controller listens on.</param>
/// <param name="Address">The controller's address in the metadata log.</param>
/// <param name="Peers">The controllers of the other brokers. Without any, a new data directory creates a cluster.</param>
public sealed record DiscoveredQuorum(int NodeId, string? ClusterId, int Port, (string Host, int Port) Address, IReadOnlyList<(string Host, int Port)> Peers)
{
    /// <summary>The controller listener's name. Files from before KRaft may use CONTROLLER for a broker listener.</summary>
    public const string ListenerName = "COMPAT_CONTROLLER";
}
