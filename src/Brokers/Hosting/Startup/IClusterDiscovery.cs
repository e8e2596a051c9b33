using Compat.Brokers.Configuration;
using Compat.Platform.Network;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>
/// Finds the cluster of a broker whose settings name no controller, and announces the broker to those that start later. The broker dials other
/// nodes through it, because it may know a better route to them.
/// </summary>
public interface IClusterDiscovery : IChannelDialer, IAsyncDisposable
{
    /// <summary>Determines the broker's id and peers, before it binds a port or locks a directory.</summary>
    /// <exception cref="BrokerStartException">The broker must not start.</exception>
    Task<DiscoveredQuorum> FindAsync(CancellationToken cancellation);

    /// <summary>Called when the data directories have the cluster id and the controller listens.</summary>
    /// <param name="clusterId">The cluster's id.</param>
    /// <param name="image">Returns the current metadata.</param>
    void OnOpened(string clusterId, Func<MetadataImage> image);

    /// <summary>Called when the broker serves clients.</summary>
    void OnReady();
}
