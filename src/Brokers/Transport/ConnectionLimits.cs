using System.Globalization;
using System.Net;
using Compat.Text.Settings;
using static Compat.Text.Settings.ConfigRule;

namespace Compat.Brokers.Transport;

/// <summary>The limits on connections and on the memory of their requests.</summary>
internal sealed record ConnectionLimits(SettingReader Read = default) : SettingSet
{
    /// <summary>The name of <see cref="MaxOpenFiles"/> in log lines.</summary>
    public const string OpenFilesLimit = "the limit of open files";

    private const string OverridesSetting = "max.connections.per.ip.overrides";

    public int MaxRequestBytes { get; init; } = Read.Int("socket.request.max.bytes", 104_857_600, AtLeast(1),
        "Maximum request size in bytes. The broker closes a connection that announces a larger request.");

    /// <summary>One request may exceed this limit. Null if it is not set.</summary>
    public long? MaxBytesOfRequests { get; init; } = Read.LongIfSet("queued.max.request.bytes", -1, null,
        "Memory limit in bytes for large requests; -1 means no limit. At the limit, the broker stops reading large requests. If not set, the limit is 256 MiB or a quarter of the memory available to .NET, whichever is less.") is not { } bytes ? null : bytes > 0 ? bytes : long.MaxValue;

    public int MaxConnections { get; init; } = Read.ClusterWide.Int("max.connections", int.MaxValue, AtLeast(0),
        "Maximum number of open connections. At the limit, new clients wait until a connection closes. listener.name.{name}.max.connections limits one listener.");

    public int MaxConnectionsPerIp { get; init; } = Read.ClusterWide.Int("max.connections.per.ip", int.MaxValue, AtLeast(0),
        "Maximum number of open connections per IP address. The broker closes additional connections.");

    public IReadOnlyDictionary<IPAddress, int> MaxConnectionsPerIpOverrides { get; init; } = ParseOverrides(Read.ClusterWide.Text(OverridesSetting, "", null,
        "Connection limits for specific addresses, as comma-separated address:count pairs."));

    public int MaxConnectionRate { get; init; } = Read.ClusterWide.Int("max.connection.creation.rate", int.MaxValue, AtLeast(0),
        "Maximum number of connections accepted per second. Additional clients wait. listener.name.{name}.max.connection.creation.rate limits one listener.");

    public TimeSpan? MaxIdle { get; init; } = Read.Long("connections.max.idle.ms", 600_000, null,
        "Time in milliseconds after which an idle connection is closed; -1 disables the timeout.") is >= 0 and var idleMs ? ConfigTime.Milliseconds(idleMs) : null;

    /// <summary>The values of <see cref="MaxConnections"/> for single listeners.</summary>
    public IReadOnlyDictionary<string, int> MaxConnectionsByListener { get; init; } = new Dictionary<string, int>();

    /// <summary>The values of <see cref="MaxConnectionRate"/> for single listeners.</summary>
    public IReadOnlyDictionary<string, int> MaxConnectionRateByListener { get; init; } = new Dictionary<string, int>();

    /// <summary>
    /// The number of connections that leaves enough file handles for the logs and the runtime. At this limit, a new connection replaces an idle one.
    /// </summary>
    public int MaxOpenFiles { get; init; } = int.MaxValue;

    /// <summary>
    /// The inter-broker listener. It is exempt from max.connections, so that clients cannot lock other brokers out. Null if clients use the same listener.
    /// </summary>
    public string? ProtectedListener { get; init; }

    private static Dictionary<IPAddress, int> ParseOverrides(string text)
    {
        Dictionary<IPAddress, int> limits = [];
        foreach (string entry in ConfigText.SplitLoosely(text))
        {
            int colon = entry.LastIndexOf(':');
            if (colon <= 0
                || !IPAddress.TryParse(entry[..colon].Trim() is ['[', .. var inner, ']'] ? inner : entry[..colon].Trim(), out IPAddress? address)
                || !int.TryParse(entry.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int limit))
            {
                throw new ConfigException(OverridesSetting, text, $"{entry} is not in the form address:count");
            }

            limits[address] = limit;
        }

        return limits;
    }
}
