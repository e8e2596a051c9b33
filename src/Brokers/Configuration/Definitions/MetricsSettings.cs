using Compat.Log.Configuration;
using static Compat.Brokers.Configuration.Definitions.Definition;
using static Compat.Log.Configuration.ConfigRule;

namespace Compat.Brokers.Configuration.Definitions;

/// <summary>What Apache Kafka measures.</summary>
internal static class MetricsSettings
{
    /// <summary>The heading of the group in the documentation.</summary>
    public const string Title = "Metrics";

    /// <summary>The settings of the group.</summary>
    public static ConfigDefinition[] All() =>
    [
        Int("metrics.num.samples", "2", AtLeast(1), "Number of samples used to compute a rate.").WithoutEffect(Reasons.OwnMetrics),
        Long("metrics.sample.window.ms", "30000", AtLeast(1), "Length in milliseconds of a metrics sample.").WithoutEffect(Reasons.OwnMetrics),
        List("metric.reporters", "org.apache.kafka.common.metrics.JmxReporter", ListOf(true, false), "Classes that report metrics. This broker serves /metrics on metrics.port instead.").ClusterWide().WithoutEffect(Reasons.JavaClass),
        Text("metrics.recording.level", "INFO", null, "Level of detail of metrics.").WithoutEffect(Reasons.OwnMetrics),
        List("kafka.metrics.reporters", "", ListOf(true, false), "Classes that report Kafka's legacy metrics.").WithoutEffect(Reasons.JavaClass),
        Int("kafka.metrics.polling.interval.secs", "10", AtLeast(1), "Reporting interval in seconds for kafka.metrics.reporters.").WithoutEffect(Reasons.OwnMetrics),
        Int("telemetry.max.bytes", "1048576", AtLeast(1), "Maximum size in bytes of a client's telemetry push."),
    ];
}
