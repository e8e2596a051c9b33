using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Brokers;

/// <summary>Warns when another running broker advertises an address of this one, such as localhost:9092 on several machines.</summary>
/// <param name="brokerId">node.id.</param>
/// <param name="incarnationId">The id of this process.</param>
/// <param name="logger">Logs each conflict once.</param>
public sealed partial class AddressConflicts(int brokerId, Uuid incarnationId, ILogger<AddressConflicts> logger) : IMetadataPublisher
{
    // At most one entry for each broker of the cluster.
    private readonly HashSet<int> _reported = [];

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        if (ReferenceEquals(delta.Before.Cluster, image.Cluster))
        {
            return;
        }
        if (!image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? self) || self.IncarnationId != incarnationId)
        {
            return;
        }

        _reported.RemoveWhere(id => !image.Cluster.IsActive(id));
        foreach (BrokerRegistration other in image.Cluster.Brokers.Values.Where(other => other.Id != brokerId && other.IsActive))
        {
            BrokerEndpoint? shared = self.Endpoints.FirstOrDefault(own => other.Endpoints.Any(endpoint => IsSameAddress(own, endpoint)));
            if (shared is not null && _reported.Add(other.Id))
            {
                LogConflict(brokerId, other.Id, shared.Host, shared.Port);
            }
        }
    }

    private static bool IsSameAddress(BrokerEndpoint first, BrokerEndpoint second) =>
        first.Port == second.Port && first.Host.Equals(second.Host, StringComparison.OrdinalIgnoreCase);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Brokers {BrokerId} and {OtherId} advertise the same address, {Host}:{Port}, "
        + "so requests reach the wrong broker. Give each broker its own address in advertised.listeners")]
    private partial void LogConflict(int brokerId, int otherId, string host, int port);
}
