using Compat.Brokers.Transport;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Cluster;

/// <summary>Finds the local partitions that requests name, or returns the error for the client.</summary>
internal sealed class PartitionLookup(PartitionRegistry partitions, Func<MetadataImage> image, NodeAddress addressOf)
{
    /// <summary>The current metadata.</summary>
    public MetadataImage Image => image();

    /// <summary>Finds a partition that this broker leads by its topic's name.</summary>
    public ErrorCode Find(string topic, int index, out Partition? partition) => Lead(FindReplica(topic, index, out partition), ref partition);

    /// <summary>Finds a partition that this broker leads by its topic's id.</summary>
    public ErrorCode Find(Uuid topicId, int index, out Partition? partition) => Lead(FindReplica(topicId, index, out partition), ref partition);

    /// <summary>
    /// Finds a partition for a request that names a leader epoch. The epoch is checked before the role: a follower may have been elected
    /// without knowing it yet.
    /// </summary>
    public ErrorCode FindInEpoch(string topic, int index, int leaderEpoch, bool needsLeader, out Partition? partition)
    {
        ErrorCode code = FindReplica(topic, index, out partition);
        code = partition?.CheckLeaderEpoch(leaderEpoch) ?? code;
        return code == ErrorCode.None && needsLeader ? Lead(code, ref partition) : code;
    }

    /// <summary>Finds a local leader or follower replica by topic name.</summary>
    public ErrorCode FindReplica(string topic, int index, out Partition? partition)
    {
        if (partitions.TryGet(topic, index, out partition))
        {
            return ErrorCode.None;
        }

        // If the partition exists only on other brokers, the client's metadata is stale, or ours is about to change.
        bool exists = Image.Topics.TryGet(topic, out TopicImage? found) && found.Partition(index) is not null;
        return exists ? ErrorCode.NotLeaderOrFollower : ErrorCode.UnknownTopicOrPartition;
    }

    /// <summary>Finds a local leader or follower replica by topic id.</summary>
    public ErrorCode FindReplica(Uuid topicId, int index, out Partition? partition)
    {
        if (partitions.TryGet(topicId, index, out partition))
        {
            return ErrorCode.None;
        }

        return Image.Topics.TryGet(topicId, out TopicImage? topic)
            ? topic.Partition(index) is null ? ErrorCode.UnknownTopicOrPartition : ErrorCode.NotLeaderOrFollower
            : ErrorCode.UnknownTopicId;
    }

    /// <summary>The leader of a partition and its epoch, as far as this broker knows (KIP-951); null when there is none.</summary>
    public (int Id, int Epoch)? FindLeader(string topic, Uuid topicId, int index)
    {
        Partition? replica = Replica(topic, topicId, index);
        if (replica is { IsSuspended: true })
        {
            return null;
        }

        // A local replica learns of an election before the image is published.
        PartitionRegistration? partition = replica?.Registration ?? Registration(topic, topicId, index);

        // Kafka sends an epoch without a leader. librdkafka then reads uninitialized memory and may crash.
        return partition is null or { Leader: PartitionRegistration.NoLeader } ? null : (partition.Leader, partition.LeaderEpoch);
    }

    /// <summary>
    /// The address of a new leader for the client of a connection (KIP-951); null if the broker is unknown, fenced or lacks that
    /// listener.
    /// </summary>
    public (string Host, int Port, string? Rack)? FindNode(int brokerId, ConnectionInfo connection) =>
        Image.Cluster.TryGetBroker(brokerId, out BrokerRegistration? broker) && !broker.Fenced
        && addressOf(brokerId, connection) is { } address
            ? (address.Host, address.Port, broker.Rack)
            : null;

    /// <summary>Records that a client's batch was refused before it reached its partition.</summary>
    public void NoteRefused(string topic, Uuid topicId, int index, ReadOnlySpan<byte> batch, ErrorCode reason)
    {
        if (topicId != Uuid.Zero)
        {
            partitions.NoteRefused(Image.Topics.TryGet(topicId, out TopicImage? known) ? known.Name : null, index, batch, reason);
        }
        else if (topic.Length <= TopicName.MaxLength)
        {
            partitions.NoteRefused(topic, index, batch, reason);
        }
    }

    private Partition? Replica(string topic, Uuid topicId, int index) =>
        (topicId == Uuid.Zero ? partitions.TryGet(topic, index, out Partition? found) : partitions.TryGet(topicId, index, out found)) ? found : null;

    private PartitionRegistration? Registration(string topic, Uuid topicId, int index)
    {
        TopicsImage topics = Image.Topics;
        TopicImage? found = topicId == Uuid.Zero
            ? topics.TryGet(topic, out TopicImage? byName) ? byName : null
            : topics.TryGet(topicId, out TopicImage? byId) ? byId : null;
        return found?.Partition(index);
    }

    private static ErrorCode Lead(ErrorCode found, ref Partition? partition)
    {
        if (partition is null || partition.IsLeader)
        {
            return found;
        }

        partition = null;
        return ErrorCode.NotLeaderOrFollower;
    }
}
