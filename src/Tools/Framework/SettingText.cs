namespace Compat.Tools.Framework;

/// <summary>Properties and lists as Kafka's tools read them.</summary>
internal static class SettingText
{
    /// <summary>Adds properties, which override those with the same names.</summary>
    public static void SetAll(this Dictionary<string, string> properties, IReadOnlyDictionary<string, string> overrides)
    {
        foreach ((string name, string value) in overrides)
        {
            properties[name] = value;
        }
    }

    /// <summary>As in Java's <c>Boolean.parseBoolean</c>, any other value is false.</summary>
    public static bool IsTrue(this IReadOnlyDictionary<string, string> properties, string name) =>
        "true".Equals(properties.GetValueOrDefault(name)?.Trim(), StringComparison.OrdinalIgnoreCase);

    /// <summary>The trimmed entries between commas, without empty ones.</summary>
    public static string[] ListOf(string? text) => text?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
}
