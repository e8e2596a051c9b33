using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>The topic of a committed offset.</summary>
/// <param name="Name">The topic's name.</param>
/// <param name="TopicId">Its id, which distinguishes topics with the same name; zero in records from before Kafka 4.</param>
internal readonly record struct CommittedTopic(string Name, Uuid TopicId)
{
    /// <summary>Whether the cluster still has the topic.</summary>
    public bool ExistsIn(TopicsImage topics) => TopicId == Uuid.Zero ? topics.TryGet(Name, out _) : topics.TryGet(TopicId, out _);
}
