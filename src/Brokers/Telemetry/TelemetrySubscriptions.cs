using System.Globalization;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Text.Patterns;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Telemetry;

/// <summary>Which clients should push which metrics, by the resources of type CLIENT_METRICS.</summary>
/// <param name="image">The current metadata.</param>
internal sealed class TelemetrySubscriptions(Func<MetadataImage> image)
{
    private volatile Known _known = new(ConfigurationsImage.Empty, []);

    /// <summary>Whether any subscription exists.</summary>
    public bool Any => Current().Length > 0;

    /// <summary>The metrics and interval for a client. Every broker computes the same result.</summary>
    public ClientSubscription For(Uuid clientInstanceId, RequestContext context)
    {
        var metrics = new SortedSet<string>(StringComparer.Ordinal);
        int interval = ClientMetricsConfig.DefaultIntervalMs;
        foreach (Subscription subscription in Current().Where(subscription => subscription.Matches(clientInstanceId, context)))
        {
            metrics.UnionWith(subscription.Metrics);
            interval = Math.Min(interval, subscription.IntervalMs);
        }

        string[] wanted = metrics.Contains("*") ? ["*"] : [.. metrics];
        uint crc = Crc32C.Compute(Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{string.Join(',', wanted)} {interval}")));
        ulong id = clientInstanceId.High ^ clientInstanceId.Low;
        return new ClientSubscription((int)(crc ^ (uint)id ^ (uint)(id >> 32)), wanted, interval);
    }

    private Subscription[] Current()
    {
        Known known = _known;
        ConfigurationsImage configs = image().Configs;
        if (!ReferenceEquals(known.Source, configs))
        {
            _known = known = new Known(configs, [.. configs.ByResource.Where(pair => pair.Key.Type == ConfigResourceType.ClientMetrics).Select(pair => new Subscription(pair.Value))]);
        }

        return known.Subscriptions;
    }

    private sealed record Known(ConfigurationsImage Source, Subscription[] Subscriptions);

    private sealed class Subscription
    {
        // An earlier release accepted .NET's dialect. A stored pattern that is invalid in Java's is null and matches no client.
        private readonly (string Name, UserPattern? Pattern)[] _match;

        public Subscription(IReadOnlyDictionary<string, string> values)
        {
            ClientMetricsConfig config = ClientMetricsConfig.From(values);
            (Metrics, IntervalMs) = (config.Metrics, config.IntervalMs);
            _match =
            [
                .. config.Match.Select(pair => pair.Split('=', 2))
                    .Select(pair => (pair[0].Trim(), UserPattern.TryParse(pair[1].Trim(), PatternDialect.Java, out UserPattern? pattern, out _) ? pattern : null)),
            ];
        }

        public string[] Metrics { get; }

        public int IntervalMs { get; }

        public bool Matches(Uuid clientInstanceId, RequestContext context) => Array.TrueForAll(_match, each => each.Pattern?.Matches(each.Name switch
        {
            "client_instance_id" => clientInstanceId.ToString(),
            "client_id" => context.ClientId ?? "",
            "client_software_name" => context.Connection.SoftwareName,
            "client_software_version" => context.Connection.SoftwareVersion,
            "client_source_address" => context.Connection.RemoteEndPoint.Address.ToString(),
            _ => context.Connection.RemoteEndPoint.Port.ToString(CultureInfo.InvariantCulture),
        }) == true);
    }
}

/// <summary>The metrics that are requested from one client.</summary>
/// <param name="SubscriptionId">Changes whenever the metrics or the interval change.</param>
/// <param name="Metrics">Name prefixes; * selects all metrics, and an empty list none.</param>
/// <param name="IntervalMs">The time between two pushes.</param>
internal sealed record ClientSubscription(int SubscriptionId, string[] Metrics, int IntervalMs);
