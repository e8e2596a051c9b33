using System.Globalization;

namespace Compat.Brokers.Clients;

/// <summary>Numbers in sentences for users.</summary>
public static class Wording
{
    /// <summary>A duration such as <c>250 ms</c>, <c>4.2 s</c> or <c>5 min</c>.</summary>
    public static string Duration(long ms) => ms switch
    {
        < 1000 => $"{ms} ms",
        < 10_000 => (ms / 1000.0).ToString("0.#", CultureInfo.InvariantCulture) + " s",
        < 120_000 => $"{ms / 1000} s",
        < 7_200_000 => $"{ms / 60_000} min",
        _ => $"{ms / 3_600_000} h",
    };

    /// <summary>A count with its noun, such as <c>1 request</c> or <c>2 requests</c>.</summary>
    public static string Count(long count, string noun) => count == 1 ? $"1 {noun}" : $"{count.ToString("N0", CultureInfo.InvariantCulture)} {noun}s";
}
