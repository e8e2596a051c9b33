using System.Globalization;

namespace Compat.Brokers.Configuration;

/// <summary>Reads and writes addresses such as <c>localhost:9093</c> and <c>[::1]:9093</c>.</summary>
public static class HostAndPort
{
    /// <summary>The host, without brackets, and the port; null if the text is malformed.</summary>
    public static (string Host, int Port)? Parse(string text)
    {
        int colon = text.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ushort port)
            && WithoutBrackets(text[..colon]) is { Length: > 0 } host && IsHost(host)
                ? (host, port)
                : null;
    }

    /// <summary>The parts of <c>id@host:port</c>; null if the text is malformed.</summary>
    public static (int NodeId, string Host, int Port)? ParseVoter(string text) =>
        text.Split('@', 2) is [var number, var address] && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int id) && Parse(address) is var (host, port)
            ? (id, host, port)
            : null;

    /// <summary>An IPv6 address gets brackets, which separate its colons from the port's.</summary>
    public static string WithBrackets(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    /// <summary>Removes the brackets of an IPv6 address.</summary>
    public static string WithoutBrackets(string host) => host.StartsWith('[') && host.EndsWith(']') ? host[1..^1] : host;

    /// <summary>Whether a text has only the characters of a host name or address: letters, digits and <c>- . _ % :</c>.</summary>
    public static bool IsHost(string host) => host.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_' or '%' or ':');
}
