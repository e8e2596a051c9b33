using System.Globalization;

namespace Compat.Operations.Maintenance;

/// <summary>Sizes and lists in messages.</summary>
internal static class Amounts
{
    private const int MaxNames = 5;

    public static string Bytes(long bytes) => bytes switch
    {
        >= 1_000_000_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e9:F1} GB"),
        >= 1_000_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e6:F1} MB"),
        >= 1_000 => string.Create(CultureInfo.InvariantCulture, $"{bytes / 1e3:F1} kB"),
        _ => $"{bytes} bytes",
    };

    public static string Names<T>(IReadOnlyCollection<T> names) =>
        string.Join(", ", names.Take(MaxNames)) + (names.Count > MaxNames ? $" and {names.Count - MaxNames} more" : "");
}
