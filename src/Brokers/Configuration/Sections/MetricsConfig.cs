using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings of the HTTP listener and of client telemetry.</summary>
public sealed class MetricsConfig(SettingReader read)
{
    public int? Port { get; } = read.IntIfSet("metrics.port", null, PortRule,
        "Port of the HTTP listener for /metrics, /health/live and /health/ready. If not set, the listener is disabled. Port 0 selects a free port.");

    public bool AllowsFaults { get; } = read.Bool("faults.enable", false,
        "Whether the web console and /faults on metrics.port can inject failures into client requests. For tests only.");

    public string? Host { get; } = read.Protective.Text("metrics.host", null, NotEmpty(),
        "Address of the HTTP listener on metrics.port. If not set, it binds all addresses.");

    public int MaxTelemetryBytes { get; } = read.Int("telemetry.max.bytes", 1_048_576, AtLeast(1),
        "Maximum size in bytes of a client's telemetry push.");

    private static ConfigRule PortRule => new("[0,...,65535]", value => value is null or (>= 0 and <= 65535) ? null : "Value must be between 0 and 65535");
}
