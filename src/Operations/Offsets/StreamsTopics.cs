using System.Text.RegularExpressions;
using Compat.Client.Admin;

namespace Compat.Operations.Offsets;

/// <summary>Recognizes the topics that Kafka Streams creates for an application.</summary>
public static partial class StreamsTopics
{
    /// <summary>Whether a name has the application's prefix and one of the suffixes of Kafka Streams.</summary>
    public static bool IsInternal(string application, string topic) =>
        topic.StartsWith($"{application}-", StringComparison.Ordinal) && InternalSuffix().IsMatch(topic);

    /// <summary>The changelog and repartition topics in the topology of a streams group, ordered.</summary>
    public static List<string> InternalOf(GroupView group)
    {
        if (group.StreamsDetails?.Topology?.Subtopologies is not { } parts)
        {
            return [];
        }

        // A source topic that also serves as a changelog belongs to the user.
        IEnumerable<string> topics = parts
            .SelectMany(part => part.StateChangelogTopics.Concat(part.RepartitionSourceTopics))
            .Select(topic => topic.Name)
            .Except(parts.SelectMany(part => part.SourceTopics));
        return [.. topics.Where(topic => IsInternal(group.Id, topic)).Order(StringComparer.Ordinal)];
    }

    /// <summary>The partitions with offsets of the group, without those of its internal topics.</summary>
    public static List<OffsetView> InputOffsetsOf(GroupView group)
    {
        HashSet<string> internals = [.. InternalOf(group)];
        return [.. group.Offsets.Where(offset => !internals.Contains(offset.Partition.Topic))];
    }

    [GeneratedRegex("-(changelog|repartition|subscription-(registration|response)-topic"
        + "|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-[0-9]+-topic)$")]
    private static partial Regex InternalSuffix();
}
