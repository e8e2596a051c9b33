using Compat.Log.Configuration;
using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>Matches the names that users type with the names of broker settings.</summary>
internal static class SettingNames
{
    /// <summary>The prefix of per-listener settings.</summary>
    public const string ListenerPrefix = "listener.name.";

    /// <summary>The name in lower case if that is a setting, or else as it was typed.</summary>
    public static string Canonical(string name) => name.Any(char.IsAsciiLetterUpper) && name.ToLowerInvariant() is var lower && Find(lower) is not null ? lower : name;

    /// <summary>The definition of a name, which may have a listener prefix; null if there is none.</summary>
    public static ConfigDefinition? Find(string name) =>
        BrokerConfigs.Catalog.TryGet(StaticSettings.BaseNameOf(name), out ConfigDefinition? definition) ? definition : null;

    /// <summary>The setting that an unknown name probably means; null if none is close.</summary>
    public static string? Suggest(string unknown) => Resolve(unknown, Nearest);

    /// <summary>The setting that an unknown name almost certainly means; null if there is none.</summary>
    public static string? FindNearMiss(string unknown) =>
        Resolve(unknown, typed => BrokerConfigs.Catalog.Contains(typed) ? typed : Spelling.NearMiss(typed, BrokerConfigs.Catalog.Public.Select(each => each.Name)));

    private static string? Resolve(string unknown, Func<string, string?> nearest)
    {
        string typed = unknown.ToLowerInvariant();
        if (typed.StartsWith(ListenerPrefix, StringComparison.Ordinal))
        {
            string setting = AfterPoint(typed[ListenerPrefix.Length..]);
            string? meant = nearest(setting) ?? nearest(setting = AfterPoint(setting));
            return meant is null ? null : typed[..^setting.Length] + meant;
        }

        // Users also write the name of an environment variable, or that of the topic setting.
        typed = typed.Replace('_', '.').Replace('-', '.');
        typed = typed.StartsWith("kafka.", StringComparison.Ordinal) && nearest(typed) is null ? AfterPoint(typed) : typed;
        return TopicConfigs.Catalog.TryGet(typed, out ConfigDefinition? topic) && topic.Synonyms is [var synonym, ..] ? synonym.Name : nearest(typed);
    }

    private static string? Nearest(string typed)
    {
        int mostEdits = Math.Min(typed.Length / 5, 3);
        IEnumerable<string> names = BrokerConfigs.Catalog.Public.Select(definition => definition.Name);
        return Spelling.Nearest(typed, names, mostEdits)
            ?? names.FirstOrDefault(name => name.LastIndexOf('.') == typed.Length && name.StartsWith(typed, StringComparison.Ordinal));
    }

    /// <summary>A name without its first part.</summary>
    public static string AfterPoint(string text) => text[(text.IndexOf('.', StringComparison.Ordinal) + 1)..];
}
