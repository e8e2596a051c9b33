using Compat.Wire;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>The topic metadata that an assignor needs.</summary>
internal interface ITopicDescriptions
{
    /// <summary>The partition count of a topic; 0 if the topic does not exist.</summary>
    int PartitionCount(Uuid topicId);

    /// <summary>The racks in which the partition has replicas, in any order; empty when none is known.</summary>
    IReadOnlyList<string> Racks(Uuid topicId, int partition);
}
