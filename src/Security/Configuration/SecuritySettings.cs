using Compat.Platform;
using Compat.Text.Settings;

namespace Compat.Security.Configuration;

/// <summary>Conversions and rules that several security settings share.</summary>
public static class SecuritySettings
{
    // A retry loop without a pause would spin.
    private const long MinBackoffMs = 10;

    /// <summary>An empty value counts as not set.</summary>
    internal static string? OrNull(this string? text) => string.IsNullOrEmpty(text) ? null : text;

    internal static Backoff BackoffOf(long firstMs, long maxMs) =>
        Backoff.FromMilliseconds(Math.Max(MinBackoffMs, ConfigTime.TimerMs(firstMs)), Math.Max(MinBackoffMs, ConfigTime.TimerMs(maxMs)));

    /// <summary>The rule for a setting that names one of Kafka's classes that are built in.</summary>
    public static ConfigRule OneClass(params string[] known) => new(
        string.Join(", ", Array.ConvertAll(known, SimpleName)),
        value => string.IsNullOrEmpty(value as string) || known.Contains(value) ? null : $"it must be one of {string.Join(", ", known)}, which are built in; Java classes are not loaded");

    internal static string SimpleName(string className) => className[(className.LastIndexOf('.') + 1)..];
}
