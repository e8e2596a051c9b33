using System.Globalization;

namespace Compat.Client.Cluster;

/// <summary>Kafka's client settings by name. Each accessor throws <see cref="FormatException"/> for a value that it cannot read.</summary>
public sealed class ClientSettings(IReadOnlyDictionary<string, string> values)
{
    /// <summary>All settings.</summary>
    public IReadOnlyDictionary<string, string> Values => values;

    /// <summary>Reads an environment variable, for a login that takes its credentials from there. By default, none is set.</summary>
    public Func<string, string?> Variable { get; init; } = static _ => null;

    /// <summary>The trimmed value; null if it is not set.</summary>
    public string? Text(string name) => values.GetValueOrDefault(name)?.Trim();

    /// <summary>A whole number within bounds.</summary>
    public long Number(string name, long fallback, long min = 0, long max = int.MaxValue) =>
        Text(name) is not { } text ? fallback
            : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) && number >= min && number <= max ? number
            : throw Invalid(name, text, $"use a whole number from {min} to {max}");

    /// <summary>A duration in milliseconds.</summary>
    public TimeSpan Duration(string name, TimeSpan fallback) => TimeSpan.FromMilliseconds(Number(name, (long)fallback.TotalMilliseconds));

    /// <summary>The index of the value among the choices, ignoring case; null if it is not set.</summary>
    public int? Choice(string name, params string[] choices) =>
        Text(name) is not { } text ? null
            : Array.FindIndex(choices, choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase)) is >= 0 and var index ? index
            : throw Invalid(name, text, $"use one of {string.Join(", ", choices)}");

    /// <summary>A list of <c>host:port</c>. As in Java, a listener name may precede each, and an IPv6 address is in brackets.</summary>
    public IReadOnlyList<(string Host, int Port)>? Addresses(string name) =>
        Text(name) is { } text ? [.. text.TrimEnd(',').Split(',', StringSplitOptions.TrimEntries).Select(address => AddressOf(name, address))] : null;

    /// <summary>One address of <see cref="Addresses"/>; null if it is none. An empty host means localhost.</summary>
    public static (string Host, int Port)? ParseAddress(string text)
    {
        string address = text.Trim().Split("://")[^1];
        int colon = address.LastIndexOf(':');
        if (colon < 0 || text.Trim().Any(char.IsWhiteSpace)
            || !ushort.TryParse(address.AsSpan(colon + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out ushort port))
        {
            return null;
        }

        string host = address[..colon].Trim('[', ']');
        return (host.Length == 0 ? "localhost" : host, port);
    }

    /// <summary>Puts <c>localhost:</c> before each bare port in a list of addresses.</summary>
    public static string WithDefaultHost(string addresses)
    {
        return string.Join(',', addresses.Split(',').Select(Complete));

        static string Complete(string address) =>
            ushort.TryParse(address.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out _) ? $"localhost:{address.Trim()}" : address;
    }

    private static FormatException Invalid(string name, string value, string advice) => new($"Invalid value {value} for configuration {name}: {advice}");

    private static (string Host, int Port) AddressOf(string name, string text) =>
        ParseAddress(text) ?? throw Invalid(name, text, "use HOST:PORT, such as localhost:9092");
}
