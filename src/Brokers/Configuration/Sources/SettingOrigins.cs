using System.Text.RegularExpressions;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>Where settings were given: what a message names, its reader has to find.</summary>
/// <param name="origins">The settings in force with their origins, in words for a message.</param>
internal sealed class SettingOrigins(IReadOnlyDictionary<string, string> origins)
{
    private const string Default = "default";

    /// <summary>The origins of what was given and, for this broker's own defaults, that they are such.</summary>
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

    /// <summary>Where a setting was given; null if nowhere.</summary>
    public string? Find(string name) => origins.GetValueOrDefault(name) is { } origin && origin != Default ? origin : null;

    /// <summary>The message with the origin of every setting that it names: of its subject behind the name, and of the others at the end.</summary>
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
