namespace Compat.Web;

/// <summary>Converts the broker's numbers for JSON.</summary>
internal static class JsonNumbers
{
    /// <summary>An offset, a count or a time. Kafka marks an unknown one with a negative number, and JSON with null.</summary>
    public static long? Known(long? number) => number >= 0 ? number : null;

    /// <inheritdoc cref="Known(long?)"/>
    public static int? Known(int? number) => number >= 0 ? number : null;
}
