using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;
using static Compat.Text.Settings.ConfigTime;

#pragma warning disable CS1591 // A setting has its description in its declaration.

namespace Compat.Brokers.Configuration;

/// <summary>The settings for a broker's requests to the controller.</summary>
public sealed class BrokersConfig(SettingReader read)
{
    public TimeSpan RequestTimeout { get; } = Milliseconds(read.Int("request.timeout.ms", 30_000, null,
        "Timeout in milliseconds for a request forwarded to the controller."));

    public bool IsControlledShutdownEnabled { get; } = read.Bool("controlled.shutdown.enable", true,
        "Whether a broker transfers partition leadership before it stops. If false, leadership moves only after the controller detects that the broker is down.");

    public TimeSpan LogDirFailureTimeout { get; } = Milliseconds(read.Long("log.dir.failure.timeout.ms", 30_000, AtLeast(1),
        "Timeout in milliseconds for reporting a failed log directory. The broker stops when it expires."));
}
