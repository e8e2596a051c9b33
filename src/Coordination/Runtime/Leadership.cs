using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>The leadership of one partition of an internal topic, from one election to the next.</summary>
/// <param name="TopicId">The topic.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Epoch">The leader epoch. Other brokers use it to order successive coordinators.</param>
internal readonly record struct Leadership(Uuid TopicId, int Partition, int Epoch)
{
    /// <summary>Whether an image includes this election, and therefore all metadata that earlier leaders used.</summary>
    public bool IsKnownTo(MetadataImage image) =>
        image.Topics.TryGet(TopicId, out TopicImage? topic) && topic.Partition(Partition)?.LeaderEpoch >= Epoch;
}
