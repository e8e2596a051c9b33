using System.Globalization;
using Compat.Log.Configuration;
using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Brokers.Hosting;

/// <summary>An entry of <c>create.topics</c>.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="Partitions">The number of partitions; -1 for the default.</param>
/// <param name="ReplicationFactor">The number of replicas; -1 for the default.</param>
/// <param name="Configs">Its settings, all valid.</param>
public sealed record TopicEntry(string Name, int Partitions, short ReplicationFactor, IReadOnlyDictionary<string, string> Configs);

/// <summary>Reads the entries of <c>create.topics</c>, which have the form <c>name:partitions:replicas:cleanup.policy</c>.</summary>
public static class TopicEntries
{
    /// <summary>How to correct an invalid entry.</summary>
    public const string Advice = "write name:partitions:replicas with a valid topic name and positive numbers, and optionally :compact or :delete";

    /// <summary>The topics of the valid entries.</summary>
    /// <param name="text">The entries.</param>
    /// <param name="separators">The characters between entries.</param>
    /// <param name="onInvalid">Called for each invalid entry.</param>
    public static List<TopicEntry> Parse(string text, char[] separators, Action<string> onInvalid)
    {
        List<TopicEntry> topics = [];
        foreach (string entry in text.Trim().Trim('"', '\'').Split(separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            string[] parts = [.. entry.Split(':', StringSplitOptions.TrimEntries), "", "", ""];
            if (TopicName.IsValid(parts[0]) && TryCount(parts[1], out short partitions) && TryCount(parts[2], out short replicas) && ConfigsOf(parts[3]) is { } configs)
            {
                topics.Add(new TopicEntry(parts[0], partitions, replicas, configs));
            }
            else
            {
                onInvalid(entry);
            }
        }

        return topics;
    }

    /// <summary>
    /// The settings in an entry's last part; null if one is invalid. wurstmeister's image appends that part to a command line, so compose files put
    /// <c>--config name=value</c> after the policy.
    /// </summary>
    private static Dictionary<string, string>? ConfigsOf(string text)
    {
        Dictionary<string, string> configs = [];
        string[] parts = text.Split("--config", StringSplitOptions.TrimEntries);
        for (int i = parts[0].Length > 0 ? 0 : 1; i < parts.Length; i++)
        {
            string[] pair = i == 0 ? ["cleanup.policy", parts[0]] : parts[i].TrimStart('=').Split('=', 2);
            if (pair.Length < 2 || !TopicConfigs.Catalog.TryGet(pair[0], out ConfigDefinition? definition) || definition.ProblemWith(pair[1]) is not null)
            {
                return null;
            }

            configs[pair[0]] = pair[1];
        }

        return configs;
    }

    private static bool TryCount(string text, out short count)
    {
        count = -1;
        return text.Length == 0 || (short.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0);
    }
}
