using Compat.Client.Peers;

namespace Compat.Replication.Metadata;

/// <summary>The kafka-features commands that error messages suggest.</summary>
internal static class FeatureCommands
{
    /// <summary>Turns features off.</summary>
    public static string Disable(ClusterImage cluster, IEnumerable<string> features) =>
        $"kafka-features {AddressOf(cluster)} disable {string.Join(' ', features.Select(feature => $"--feature {feature}"))}";

    /// <summary>Raises features to levels.</summary>
    public static string Upgrade(ClusterImage cluster, IEnumerable<(string Name, short Level)> features) =>
        $"kafka-features {AddressOf(cluster)} upgrade {string.Join(' ', features.Select(feature => $"--feature {feature.Name}={feature.Level}"))}";

    private static string AddressOf(ClusterImage cluster)
    {
        BrokerEndpoint? endpoint = cluster.Brokers.Values.Where(broker => !broker.Fenced).OrderBy(broker => broker.Id)
            .SelectMany(broker => broker.Endpoints).FirstOrDefault();
        return endpoint is null ? "--bootstrap-server HOST:PORT" : $"--bootstrap-server {endpoint.Host}:{endpoint.Port}";
    }
}
