using Compat.Coordination.Runtime;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Coordination;

/// <summary>The coordinators of a broker. Whatever finds, loads or releases a coordinator goes by this list.</summary>
/// <param name="coordinators">The coordinators, one of a type and one of a topic.</param>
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
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        // Partitions come by way of IPartitionListener.
    }

    /// <inheritdoc/>
    public void OnMetadataVisible(MetadataDelta delta)
    {
        // Not before: requests are checked by the image, and what one writes for a deleted topic would stay.
        if (delta.Topics is { Deleted.Count: > 0 } topics)
        {
            foreach (Coordinator coordinator in coordinators)
            {
                coordinator.StateTopic.OnTopicsDeleted(topics.Deleted);
                _ = coordinator.RemoveTopicsAsync(topics.Deleted);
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
