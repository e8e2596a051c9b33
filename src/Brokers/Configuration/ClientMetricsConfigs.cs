using Compat.Brokers.Configuration.Definitions;
using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The settings of a subscription to metrics of clients (KIP-714).</summary>
public static class ClientMetricsConfigs
{
    /// <summary>All of them. Each can be changed at any time.</summary>
    public static ConfigCatalog Catalog { get; } = new(
        List("metrics", "", ListOf(true, false), "Name prefixes of the metrics that clients should push; * selects all metrics.").ClusterWide(),
        Int("interval.ms", "300000", null, "Push interval in milliseconds, from 100 to 3600000.").ClusterWide(),
        List("match", "", ListOf(true, false), "Selects the clients that should push, as name=pattern entries. An empty list selects all clients.").ClusterWide());
}
