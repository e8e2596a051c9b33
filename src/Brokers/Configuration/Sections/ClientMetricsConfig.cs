using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Brokers.Configuration;

/// <summary>The settings of a subscription to client metrics (KIP-714).</summary>
internal sealed class ClientMetricsConfig(SettingReader read)
{
    /// <summary>Also the interval of a client without a subscription, and the longest that any client gets, as in Kafka.</summary>
    public const int DefaultIntervalMs = 300_000;

    public string[] Metrics { get; } = read.ClusterWide.List("metrics", "", ListOf(true, false),
        "Name prefixes of the metrics that clients should push; * selects all metrics.");

    public int IntervalMs { get; } = read.ClusterWide.Int("interval.ms", DefaultIntervalMs, null,
        "Push interval in milliseconds, from 100 to 3600000.");

    public string[] Match { get; } = read.ClusterWide.List("match", "", ListOf(true, false),
        "Selects the clients that should push, as name=pattern entries. An empty list selects all clients.");

    /// <summary>All of these settings.</summary>
    public static ConfigCatalog Catalog { get; } = new(SettingReader.Collect(read => _ = new ClientMetricsConfig(read)));

    /// <summary>Reads stored values without their rules, because a controller of another version may have accepted them.</summary>
    public static ClientMetricsConfig From(IReadOnlyDictionary<string, string> values) =>
        new(new SettingReader(definition => ConfigText.TryParse(definition.Type, values.GetValueOrDefault(definition.Name), out object? value, out _) ? value : null));
}
