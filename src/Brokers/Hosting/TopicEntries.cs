using System.Globalization;
using Compat.Replication.Metadata;

namespace Compat.Brokers.Hosting;

/// <summary>Reads the entries of <c>create.topics</c>, which have the form <c>name:partitions:replicas:cleanup.policy</c>.</summary>
public static class TopicEntries
{
    /// <summary>How to correct an invalid entry.</summary>
    public const string Advice = "write name:partitions:replicas with a valid topic name and positive numbers";

    /// <summary>The topics of the valid entries.</summary>
    /// <param name="text">The entries.</param>
    /// <param name="separators">The characters between entries.</param>
    /// <param name="onInvalid">Gets each invalid entry.</param>
    public static List<DeclaredTopic> Parse(string text, char[] separators, Action<string> onInvalid)
    {
        List<DeclaredTopic> topics = [];
        foreach (string entry in text.Trim().Trim('"', '\'').Split(separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            string[] parts = [.. entry.Split(':', StringSplitOptions.TrimEntries), "", "", ""];
            if (TopicName.IsValid(parts[0]) && TryCount(parts[1], out short partitions) && TryCount(parts[2], out short replicas))
            {
                topics.Add(new DeclaredTopic(parts[0], partitions, replicas, parts[3].Length > 0 ? new() { ["cleanup.policy"] = parts[3] } : new Dictionary<string, string>()));
            }
            else
            {
                onInvalid(entry);
            }
        }

        return topics;
    }

    private static bool TryCount(string text, out short count)
    {
        count = -1;
        return text.Length == 0 || (short.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count) && count > 0);
    }
}
