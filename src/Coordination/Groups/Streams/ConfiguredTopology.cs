using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Streams;

/// <summary>A topology resolved against the cluster's topics: its task counts and its missing internal topics.</summary>
/// <param name="Subtopologies">The subtopologies, sorted by id; empty if the topics do not match the topology.</param>
/// <param name="MissingTopics">Internal topics that do not exist yet.</param>
/// <param name="Problem">The reason why no tasks can be assigned; null if the topology is ready.</param>
internal sealed record ConfiguredTopology(
    IReadOnlyList<ConfiguredSubtopology> Subtopologies, IReadOnlyList<CreateTopicsRequest.CreatableTopic> MissingTopics, TopologyProblem? Problem)
{
    /// <summary>True when tasks can be assigned.</summary>
    public bool IsReady => Problem is null;

    /// <summary>The subtopology with an id.</summary>
    public ConfiguredSubtopology? Find(string subtopologyId) => Subtopologies.FirstOrDefault(subtopology => subtopology.Id == subtopologyId);
}

/// <summary>A subtopology. Each of its tasks reads the partitions with the task's number.</summary>
/// <param name="Id">Its id.</param>
/// <param name="TaskCount">The number of tasks.</param>
/// <param name="IsStateful">Whether its tasks have state stores with changelogs.</param>
/// <param name="Topics">The topics that it reads.</param>
/// <param name="InternalTopics">The partition count of each of its repartition and changelog topics.</param>
internal sealed record ConfiguredSubtopology(
    string Id, int TaskCount, bool IsStateful, IReadOnlyList<string> Topics, IReadOnlyDictionary<string, int> InternalTopics);

/// <summary>A status that members receive in a successful heartbeat response.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Detail">The explanation.</param>
internal sealed record TopologyProblem(StreamsStatus Status, string Detail);

/// <summary>The status codes of StreamsGroupHeartbeat, numbered as in the protocol.</summary>
public enum StreamsStatus : sbyte
{
    /// <summary>The member has an older topology than the group.</summary>
    StaleTopology = 0,

    /// <summary>Source topics of the application do not exist.</summary>
    MissingSourceTopics = 1,

    /// <summary>Copartitioned topics have different partition counts.</summary>
    IncorrectlyPartitionedTopics = 2,

    /// <summary>Internal topics do not exist yet.</summary>
    MissingInternalTopics = 3,

    /// <summary>A member has requested the shutdown of the whole application.</summary>
    ShutdownApplication = 4,

    /// <summary>The assignment is delayed.</summary>
    AssignmentDelayed = 5,

    /// <summary>The member lacks a client tag that standby placement needs.</summary>
    MissingClientTags = 6,
}
