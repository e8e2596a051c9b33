using Compat.Replication.Metadata;

namespace Compat.Replication.Brokers;

/// <summary>
/// Explains a registration that fails because of the broker's id. Apache Kafka's controller also refuses a broker that restarts within the
/// session of its previous process.
/// </summary>
internal sealed class IdConflicts(BrokerLifecycleOptions options, TimeProvider time)
{
    private long? _refusedSince;

    // The controller's broker.session.timeout.ms is unknown here. Its default is 9 s.
    private static TimeSpan LongestSession => TimeSpan.FromSeconds(30);

    /// <summary>The message for the user; null if the id is no problem.</summary>
    /// <param name="isRefused">Whether the controller has refused the registration as a duplicate.</param>
    /// <param name="hasControllerWithSameId">Whether the registration has failed, and the active controller is another process with this id.</param>
    /// <param name="cluster">The brokers, as far as this node knows them.</param>
    public string? Describe(bool isRefused, bool hasControllerWithSameId, ClusterImage cluster)
    {
        BrokerRegistration? other = cluster.Brokers.GetValueOrDefault(options.BrokerId);
        if (!isRefused)
        {
            return hasControllerWithSameId ? DescribeDuplicate(other) : null;
        }

        _refusedSince ??= time.GetTimestamp();
        bool mayBePrevious = other is null || other.Directories.Any(options.Directories.Contains) || other.Endpoints.Any(options.Endpoints.Contains);
        return mayBePrevious && time.GetElapsedTime(_refusedSince.Value) < LongestSession
            ? $"the controller still has the session of an earlier process with node.id={options.BrokerId}; it ends broker.session.timeout.ms after that process"
            : DescribeDuplicate(other);
    }

    private string DescribeDuplicate(BrokerRegistration? other)
    {
        string address = other is { Endpoints: [var first, ..] } ? $" at {first.Host}:{first.Port}" : "";
        return $"node.id={options.BrokerId} is in use by another node{address}; give each node its own id, or stop the other node";
    }
}
