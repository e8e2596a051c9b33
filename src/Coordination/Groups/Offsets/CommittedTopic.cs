using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>A topic as committed offsets name it.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="TopicId">Its id, which tells it from another topic of the same name; zero in records older than Kafka 4.</param>
internal readonly record struct CommittedTopic(string Name, Uuid TopicId)
{
    /// <summary>Whether the cluster still has the topic.</summary>
    public bool ExistsIn(TopicsImage topics) => TopicId == Uuid.Zero ? topics.TryGet(Name, out _) : topics.TryGet(TopicId, out _);
}
