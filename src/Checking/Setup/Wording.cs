namespace Compat.Checking.Setup;

/// <summary>Numbers, times and lists in messages.</summary>
internal static class Wording
{
    private const int MaxNames = 10;

    public static string Seconds(TimeSpan time) => $"{time.TotalSeconds:0.#} s";

    public static string Minutes(TimeSpan time) => Count((int)Math.Ceiling(time.TotalMinutes), "minute");

    public static string Count(int count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    public static string List(IEnumerable<string> names)
    {
        List<string> all = [.. names.Distinct().Order(StringComparer.Ordinal)];
        return all.Count switch
        {
            0 => "nothing",
            <= MaxNames => string.Join(", ", all),
            _ => $"{string.Join(", ", all.Take(MaxNames))} and {all.Count - MaxNames} more",
        };
    }

    public static string Shorten(string text, int length)
    {
        if (text.Length <= length)
        {
            return text;
        }

        return $"{text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)]}...";
    }
}
