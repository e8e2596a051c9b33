using System.Globalization;

namespace Compat.Web.Console.Settings;

/// <summary>Numbers of settings in the units that people think in.</summary>
internal static class SettingText
{
    /// <summary>"7 days" for <c>retention.ms=604800000</c>; null if the value is as readable as it gets. The name says what the unit is.</summary>
    public static string? Readable(string name, string? value)
    {
        if (!long.TryParse(value, NumberStyles.Integer, CultureInfo.InvariantCulture, out long number))
        {
            return null;
        }

        if (number == long.MaxValue || (number == -1 && name.Contains("retention.", StringComparison.Ordinal) && !name.Contains("local.", StringComparison.Ordinal)))
        {
            return "no limit";
        }

        long unitMs = name[(name.LastIndexOf('.') + 1)..] switch { "ms" => 1, "seconds" => 1000, "minutes" => 60_000, "hours" => 3_600_000, _ => 0 };
        return unitMs > 0 ? InUnits((decimal)number * unitMs, [1000, 60, 60, 24, 365], ["second", "minute", "hour", "day", "year"], "s")
            : name.EndsWith(".bytes", StringComparison.Ordinal) || name.EndsWith("buffer.size", StringComparison.Ordinal)
                ? InUnits(number, [1024, 1024, 1024, 1024], ["KiB", "MiB", "GiB", "TiB"], "")
                : null;
    }

    /// <summary>A value for a sentence: <c>604800000 (7 days)</c>.</summary>
    public static string Phrase(string name, string? value) => Readable(name, value) is { } readable ? $"{value} ({readable})" : value is null or "" ? "empty" : value;

    private static string? InUnits(decimal amount, ReadOnlySpan<int> factors, ReadOnlySpan<string> units, string plural)
    {
        int unit = -1;
        while (unit + 1 < factors.Length && amount >= factors[unit + 1])
        {
            amount /= factors[++unit];
        }

        decimal shown = Math.Round(amount, 1);
        return unit < 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{(shown == amount ? "" : "about ")}{shown:#,0.#} {units[unit]}{(shown == 1 ? "" : plural)}");
    }
}
