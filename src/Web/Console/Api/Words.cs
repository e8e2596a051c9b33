using Compat.Wire;

namespace Compat.Web.Console.Api;

/// <summary>Durations and names in sentences.</summary>
internal static class Words
{
    private const int MaxNameLength = 300;

    /// <summary>A duration, rounded up so that a countdown never shows 0 before its end.</summary>
    public static string Duration(long ms)
    {
        long seconds = (Math.Clamp(ms, 0, long.MaxValue - 999) + 999) / 1000;
        return seconds < 120 ? $"{seconds} s" : seconds < 7200 ? $"{seconds / 60} min" : seconds < 172_800 ? $"{seconds / 3600} h" : $"{seconds / 86_400} days";
    }

    /// <summary>A client's text, cut if it is long.</summary>
    public static string Clip(string text) => text.Length <= MaxNameLength ? text : $"{text[..(char.IsHighSurrogate(text[MaxNameLength - 1]) ? MaxNameLength - 1 : MaxNameLength)]}...";

    /// <summary>The first three names, and how many others there are.</summary>
    public static string List(List<string> names) =>
        names.Count <= 3 ? string.Join(", ", names) : $"{string.Join(", ", names.GetRange(0, 3))} and {names.Count - 3} more";

    /// <summary>A record's place, as in the page and in <c>compat read</c>: "orders 0@5".</summary>
    public static string Place(TopicPartition partition, long offset) => $"{partition.Topic} {partition.Partition}@{offset}";
}
