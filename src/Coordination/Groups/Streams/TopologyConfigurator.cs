using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using Subtopology = Compat.Wire.Messages.StreamsGroupTopologyValue.Subtopology;
using TopicInfo = Compat.Wire.Messages.StreamsGroupTopologyValue.TopicInfo;

namespace Compat.Coordination.Groups.Streams;

/// <summary>
/// Derives the partition counts of internal topics. A repartition topic follows the sources of the subtopology that writes it, or its copartitioned topics. A changelog
/// topic has one partition per task.
/// </summary>
internal sealed class TopologyConfigurator(Topology topology, TopicsImage topics)
{
    private const int MaxNamedTopics = 3;

    // The partition counts of internal topics that are decided so far.
    private readonly Dictionary<string, int> _decided = [];

    /// <summary>Resolves a topology against the existing topics.</summary>
    /// <exception cref="InvalidTopologyException">No set of topics could satisfy the topology.</exception>
    public static ConfiguredTopology Configure(Topology topology, TopicsImage topics)
    {
        var configurator = new TopologyConfigurator(topology, topics);
        return configurator.FindMissingSources() is { } missing ? new ConfiguredTopology([], [], missing) : configurator.Configure();
    }

    private TopologyProblem? FindMissingSources()
    {
        string[] missing = [.. topology.Subtopologies
            .SelectMany(subtopology => subtopology.SourceTopics)
            .Where(topic => !topics.ByName.ContainsKey(topic))
            .Distinct()
            .Order(StringComparer.Ordinal)];
        return missing.Length == 0 ? null : new TopologyProblem(StreamsStatus.MissingSourceTopics, $"Source topics {Some(missing)} are missing.");
    }

    private ConfiguredTopology Configure()
    {
        DecideRepartitionTopics();
        foreach (Subtopology subtopology in topology.Subtopologies)
        {
            foreach (StreamsGroupTopologyValue.CopartitionGroup group in subtopology.CopartitionGroups)
            {
                if (Align(subtopology, group) is { } problem)
                {
                    return new ConfiguredTopology([], [], problem);
                }
            }
        }

        foreach (Subtopology subtopology in topology.Subtopologies)
        {
            int tasks = TasksOf(subtopology);
            foreach (TopicInfo changelog in subtopology.StateChangelogTopics)
            {
                _decided[changelog.Name] = tasks;
            }
        }

        ConfiguredSubtopology[] configured = [.. topology.Subtopologies.Select(ToConfigured)];
        return Compare(configured);
    }

    private void DecideRepartitionTopics()
    {
        foreach (TopicInfo topic in topology.Subtopologies.SelectMany(subtopology => subtopology.RepartitionSourceTopics).Where(topic => topic.Partitions != 0))
        {
            _decided[topic.Name] = topic.Partitions;
        }

        // Subtopologies can form a cycle. The sources with a known partition count then decide.
        while (TryDecideNext(isWhole: true) || TryDecideNext(isWhole: false))
        {
        }

        if (topology.Subtopologies.SelectMany(subtopology => subtopology.RepartitionSinkTopics).Any(sink => !_decided.ContainsKey(sink)))
        {
            throw new InvalidTopologyException(
                "Failed to compute number of partitions for all repartition topics. There may be loops in the topology that cannot be resolved.");
        }

        if (topology.Subtopologies.SelectMany(subtopology => subtopology.RepartitionSourceTopics).Any(topic => !_decided.ContainsKey(topic.Name)))
        {
            throw new InvalidTopologyException(
                "Failed to compute number of partitions for all repartition topics, because a repartition source topic is never used as a sink topic.");
        }
    }

    private bool TryDecideNext(bool isWhole)
    {
        foreach (Subtopology subtopology in topology.Subtopologies)
        {
            if (subtopology.RepartitionSinkTopics.Find(sink => !_decided.ContainsKey(sink)) is not { } next)
            {
                continue;
            }

            int[] sources =
            [
                .. subtopology.SourceTopics.Select(ExistingPartitions),
                .. subtopology.RepartitionSourceTopics.Select(topic => _decided.GetValueOrDefault(topic.Name)),
            ];
            int partitions = sources.DefaultIfEmpty(0).Max();
            if (partitions > 0 && (!isWhole || Array.TrueForAll(sources, source => source > 0)))
            {
                _decided.Add(next, partitions);
                return true;
            }
        }

        return false;
    }

    /// <summary>Gives copartitioned repartition topics the same partition count, or reports a mismatch.</summary>
    private TopologyProblem? Align(Subtopology subtopology, StreamsGroupTopologyValue.CopartitionGroup group)
    {
        string[] external = [.. group.SourceTopics.Select(index => At(subtopology.SourceTopics, index))];
        TopicInfo[] repartition = [.. group.RepartitionSourceTopics.Select(index => At(subtopology.RepartitionSourceTopics, index))];
        string[] given = external.Length > 0 ? external : [.. repartition.Where(topic => topic.Partitions != 0).Select(topic => topic.Name)];
        if (given.Select(PartitionsOf).Distinct().Count() > 1)
        {
            string counts = string.Join(", ", given.Order(StringComparer.Ordinal).Select(topic => $"{topic}={PartitionsOf(topic)}"));
            return new TopologyProblem(
                StreamsStatus.IncorrectlyPartitionedTopics, $"Following topics do not have the same number of partitions: [{{{counts}}}]");
        }

        int partitions = given.Length > 0 ? PartitionsOf(given[0]) : repartition.Select(topic => PartitionsOf(topic.Name)).DefaultIfEmpty(0).Max();
        foreach (TopicInfo topic in repartition)
        {
            if (topic.Partitions != 0 && topic.Partitions != partitions)
            {
                return new TopologyProblem(
                    StreamsStatus.IncorrectlyPartitionedTopics,
                    $"Number of partitions [{topic.Partitions}] of repartition topic [{topic.Name}] doesn't match number of partitions [{partitions}] of the source topic.");
            }

            _decided[topic.Name] = partitions;
        }

        return null;
    }

    private static T At<T>(List<T> topics, short index) =>
        index >= 0 && index < topics.Count ? topics[index] : throw new InvalidTopologyException($"A group of copartitioned topics names topic {index} of {topics.Count}.");

    private int TasksOf(Subtopology subtopology)
    {
        int tasks = Topology.InputsOf(subtopology).Select(PartitionsOf).DefaultIfEmpty(0).Max();
        return tasks > 0 ? tasks : throw new InvalidTopologyException($"No source topics found for subtopology {subtopology.SubtopologyId}");
    }

    private ConfiguredSubtopology ToConfigured(Subtopology subtopology) => new(
        subtopology.SubtopologyId,
        TasksOf(subtopology),
        subtopology.StateChangelogTopics.Count > 0,
        [.. Topology.InputsOf(subtopology)],
        InternalTopicsOf(subtopology).DistinctBy(topic => topic.Name).ToDictionary(topic => topic.Name, topic => _decided[topic.Name]));

    private ConfiguredTopology Compare(ConfiguredSubtopology[] configured)
    {
        var missing = new List<CreateTopicsRequest.CreatableTopic>();
        foreach (TopicInfo topic in topology.Subtopologies.SelectMany(InternalTopicsOf).DistinctBy(topic => topic.Name).OrderBy(topic => topic.Name, StringComparer.Ordinal))
        {
            int expected = _decided[topic.Name];
            int found = ExistingPartitions(topic.Name);
            if (found == 0)
            {
                missing.Add(Describe(topic, expected));
            }
            else if (found != expected)
            {
                return new ConfiguredTopology([], [], new TopologyProblem(
                    StreamsStatus.IncorrectlyPartitionedTopics,
                    $"Existing topic {topic.Name} has different number of partitions: expected {expected}, found {found}"));
            }
        }

        return new ConfiguredTopology(configured, missing, missing.Count == 0 ? null : new TopologyProblem(
            StreamsStatus.MissingInternalTopics, $"Internal topics are missing: {Some([.. missing.Select(topic => topic.Name)])}"));
    }

    private static CreateTopicsRequest.CreatableTopic Describe(TopicInfo topic, int partitions) => new()
    {
        Name = topic.Name,
        NumPartitions = partitions,
        ReplicationFactor = topic.ReplicationFactor == 0 ? (short)-1 : topic.ReplicationFactor,
        Configs = topic.TopicConfigs.ConvertAll(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Key, Value = config.Value }),
    };

    private static string Some(string[] topics) =>
        string.Join(", ", topics.Take(MaxNamedTopics)) + (topics.Length > MaxNamedTopics ? $" and {topics.Length - MaxNamedTopics} additional topics" : "");

    private static IEnumerable<TopicInfo> InternalTopicsOf(Subtopology subtopology) => subtopology.RepartitionSourceTopics.Concat(subtopology.StateChangelogTopics);

    private int PartitionsOf(string topic) => _decided.TryGetValue(topic, out int decided) ? decided : ExistingPartitions(topic);

    private int ExistingPartitions(string topic) => topics.TryGet(topic, out TopicImage? image) ? image.Partitions.Length : 0;
}

/// <summary>A topology that cannot work. The message is for the application's author.</summary>
internal sealed class InvalidTopologyException(string message) : Exception(message);
