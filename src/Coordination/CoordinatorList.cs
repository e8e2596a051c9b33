using Compat.Coordination.Runtime;
using Compat.Platform.Background;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Coordination;

/// <summary>The coordinators of a broker. Coordinator lookup, loading and unloading all use this list.</summary>
/// <param name="coordinators">The coordinators; each has its own type and topic.</param>
public sealed class CoordinatorList(params IReadOnlyList<Coordinator> coordinators) : IPartitionListener, IMetadataPublisher, IDisposable
{
    /// <summary>The coordinator of a type; null when this broker has none.</summary>
    public Coordinator? Find(CoordinatorType type) => coordinators.FirstOrDefault(coordinator => coordinator.Type == type);

    /// <summary>The coordinator that writes to a topic; null for topics of clients.</summary>
    public Coordinator? OwnerOf(string topic) => coordinators.FirstOrDefault(coordinator => coordinator.Topic == topic);

    /// <inheritdoc/>
    public void OnLeading(Partition partition) =>
        OwnerOf(partition.TopicPartition.Topic)?.Runtime.StartServing(partition.TopicPartition.Partition, new PartitionCoordinatorLog(partition));

    /// <inheritdoc/>
    public void OnNotLeading(Partition partition) => OwnerOf(partition.TopicPartition.Topic)?.Runtime.StopServing(partition.TopicPartition.Partition);

    /// <inheritdoc/>
    public void OnSuspensionChanged(Partition partition)
    {
        if (partition.IsSuspended)
        {
            OnNotLeading(partition);
        }
        else
        {
            OnLeading(partition);
        }
    }

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        // Partition changes arrive through IPartitionListener.
    }

    /// <inheritdoc/>
    public void OnMetadataVisible(MetadataDelta delta)
    {
        // This must wait for the visible image. Requests are validated against it, so an earlier removal could miss their writes for a deleted topic.
        if (delta.Topics is { Deleted.Count: > 0 } topics)
        {
            foreach (Coordinator coordinator in coordinators)
            {
                coordinator.StateTopic.OnTopicsDeleted(topics.Deleted);
                coordinator.Time.StartWork("removal of deleted topics", OnFailure.Continue, () => coordinator.RemoveTopicsAsync(topics.Deleted));
            }
        }
    }

    /// <summary>Stops serving all partitions.</summary>
    public void Dispose()
    {
        foreach (Coordinator coordinator in coordinators)
        {
            coordinator.Dispose();
        }
    }
}
