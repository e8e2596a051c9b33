using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Cluster;

/// <summary>A topic as the last Metadata response described it.</summary>
/// <param name="Name">The name.</param>
/// <param name="Id">The id; zero before Kafka 2.8.</param>
/// <param name="Error">Why the topic has no partitions here, such as UNKNOWN_TOPIC_OR_PARTITION.</param>
/// <param name="IsInternal">Whether it is one of Kafka's own topics.</param>
/// <param name="Partitions">The partitions, by index.</param>
public sealed record TopicMetadata(string Name, Uuid Id, ErrorCode Error, bool IsInternal, IReadOnlyList<MetadataResponse.MetadataResponsePartition> Partitions)
{
    internal long ReceivedAt { get; init; }

    internal bool IsStale { get; set; }

    /// <summary>Its partitions with the topic's name.</summary>
    public List<TopicPartition> TopicPartitions() => [.. Partitions.Select(partition => new TopicPartition(Name, partition.PartitionIndex))];

    /// <summary>Whether the topic has the partition.</summary>
    public bool Has(int partition) => partition >= 0 && partition < Partitions.Count;

    /// <summary>The leader of a partition; null if it has none.</summary>
    public int? LeaderOf(int partition) => Has(partition) && Partitions[partition].LeaderId is >= 0 and var leader ? leader : null;

    /// <summary>Why a partition has no leader.</summary>
    internal ErrorCode ErrorOf(int partition) => Error != ErrorCode.None ? Error : Has(partition) ? ErrorCode.LeaderNotAvailable : ErrorCode.UnknownTopicOrPartition;
}
