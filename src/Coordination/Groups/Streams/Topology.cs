using Compat.Coordination.Groups.Records;
using Compat.Wire.Messages;
using Subtopology = Compat.Wire.Messages.StreamsGroupTopologyValue.Subtopology;
using TopicInfo = Compat.Wire.Messages.StreamsGroupTopologyValue.TopicInfo;

namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// The topology of a Kafka Streams application, as members send it and the log stores it. Its subtopologies read topics, write repartition topics, and log their state to
/// changelog topics.
/// </summary>
internal sealed class Topology(StreamsGroupTopologyValue value)
{
    /// <summary>The record's value.</summary>
    public StreamsGroupTopologyValue Value => value;

    /// <summary>The version that the application gives its topology.</summary>
    public int Epoch => Value.Epoch;

    /// <summary>The subtopologies, sorted by id.</summary>
    public IReadOnlyList<Subtopology> Subtopologies { get; } = [.. value.Subtopologies.OrderBy(subtopology => subtopology.SubtopologyId, StringComparer.Ordinal)];

    /// <summary>All topics that members read, in order.</summary>
    public IEnumerable<string> Topics => Subtopologies
        .SelectMany(subtopology => InputsOf(subtopology).Concat(subtopology.StateChangelogTopics.Select(topic => topic.Name)))
        .Distinct()
        .Order(StringComparer.Ordinal);

    /// <summary>The source and repartition topics that a subtopology reads.</summary>
    public static IEnumerable<string> InputsOf(Subtopology subtopology) => subtopology.SourceTopics.Concat(subtopology.RepartitionSourceTopics.Select(topic => topic.Name));

    /// <summary>The ids of the subtopologies that read a topic.</summary>
    public IEnumerable<string> ReadersOf(string topic) => Subtopologies
        .Where(subtopology => subtopology.SourceTopics.Contains(topic) || subtopology.RepartitionSourceTopics.Exists(source => source.Name == topic))
        .Select(subtopology => subtopology.SubtopologyId);

    /// <summary>The topology that a member has sent.</summary>
    public static Topology From(StreamsGroupHeartbeatRequest.TopologyData sent) => new(new StreamsGroupTopologyValue
    {
        Epoch = sent.Epoch,
        Subtopologies = sent.Subtopologies.ConvertAll(subtopology => new Subtopology
        {
            SubtopologyId = subtopology.SubtopologyId,
            SourceTopics = subtopology.SourceTopics,
            SourceTopicRegex = subtopology.SourceTopicRegex,
            StateChangelogTopics = subtopology.StateChangelogTopics.ConvertAll(From),
            RepartitionSinkTopics = subtopology.RepartitionSinkTopics,
            RepartitionSourceTopics = subtopology.RepartitionSourceTopics.ConvertAll(From),
            CopartitionGroups = subtopology.CopartitionGroups.ConvertAll(group => new StreamsGroupTopologyValue.CopartitionGroup
            {
                SourceTopics = group.SourceTopics,
                SourceTopicRegex = group.SourceTopicRegex,
                RepartitionSourceTopics = group.RepartitionSourceTopics,
            }),
        }),
    });

    /// <summary>Whether two topologies are equal.</summary>
    public bool IsSameAs(Topology other) => MessageBytes.AreEqual(Sorted(), other.Sorted());

    private StreamsGroupTopologyValue Sorted() => new() { Epoch = Epoch, Subtopologies = [.. Subtopologies] };

    private static TopicInfo From(StreamsGroupHeartbeatRequest.TopicInfo topic) => new()
    {
        Name = topic.Name,
        Partitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor,
        TopicConfigs = topic.TopicConfigs.ConvertAll(config => new StreamsGroupTopologyValue.TopicConfig { Key = config.Key, Value = config.Value }),
    };
}
