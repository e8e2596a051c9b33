using System.Text.RegularExpressions;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>Records where each setting was given, so that the reader of an error message can find it.</summary>
/// <param name="origins">The origin of each effective setting, worded for a message.</param>
internal sealed class SettingOrigins(IReadOnlyDictionary<string, string> origins)
{
    private const string Default = "default";

    /// <summary>Combines the origins of the given settings with a marker for this broker's own defaults.</summary>
    public static SettingOrigins Of(IEnumerable<ConfigAssignment> given, IEnumerable<string> defaults)
    {
        Dictionary<string, string> origins = new(StringComparer.Ordinal);
        foreach (string name in defaults)
        {
            origins[name] = Default;
        }

        foreach (ConfigAssignment assignment in given)
        {
            origins[assignment.Name] = assignment.Origin;
        }

        return new SettingOrigins(origins);
    }

    /// <summary>The origin of a setting; null if the user did not set it.</summary>
    public string? Find(string name) => origins.GetValueOrDefault(name) is { } origin && origin != Default ? origin : null;

    /// <summary>Adds the origins of the settings that a message names: after the name for its subject, and at the end for the others.</summary>
    public string AddTo(string message)
    {
        List<string> others = [];
        foreach ((int end, string name) in NamedIn(message).OrderByDescending(named => named.End))
        {
            if (end < message.Length && message[end] == ':')
            {
                message = message.Insert(end, $" ({origins[name]})");
            }
            else if (Find(name) is { } origin)
            {
                others.Insert(0, $"{name}: {origin}");
            }
        }

        return others.Count == 0 ? message : $"{message.TrimEnd('.')} ({string.Join(", ", others)})";
    }

    private IEnumerable<Mention> NamedIn(string message)
    {
        foreach (string name in origins.Keys)
        {
            // A name is part of others, as node.id is of controller.node.id, and may end a sentence.
            Match match = Regex.Match(message, $@"(?<![\w.-]){Regex.Escape(name)}(?![\w-]|\.\w)", RegexOptions.CultureInvariant);
            if (match.Success)
            {
                yield return new Mention(match.Index + match.Length, name);
            }
        }
    }

    private sealed record Mention(int End, string Name);
}
