using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Faults;

/// <summary>Splits requests by partition, and merges their responses.</summary>
internal static class PartitionErrors
{
    /// <summary>The APIs whose requests can fail for single partitions.</summary>
    public static IReadOnlyList<ApiKey> Apis { get; } = [ApiKey.Produce, ApiKey.Fetch, ApiKey.ListOffsets, ApiKey.OffsetCommit, ApiKey.TxnOffsetCommit];

    /// <summary>Whether requests of an API can fail for single partitions.</summary>
    public static bool Exist(ApiKey? api) => api is { } key && Apis.Contains(key);

    /// <summary>Removes the unwanted partitions from a request. Returns whether any partition remains.</summary>
    /// <param name="request">The request, which is changed.</param>
    /// <param name="nameOf">Finds a topic's name by its id; null if it is unknown.</param>
    /// <param name="isWanted">Selects the partitions to keep.</param>
    public static bool Keep(object request, Func<Uuid, string?> nameOf, Func<TopicPartition, bool> isWanted)
    {
        return request switch
        {
            ProduceRequest produce => Each(produce.TopicData, topic => Keep(topic.PartitionData, topic.Name, topic.TopicId, partition => partition.Index)),
            FetchRequest fetch => Each(fetch.Topics, topic => Keep(topic.Partitions, topic.Topic, topic.TopicId, partition => partition.Partition)),
            ListOffsetsRequest list => Each(list.Topics, topic => Keep(topic.Partitions, topic.Name, Uuid.Zero, partition => partition.PartitionIndex)),
            OffsetCommitRequest commit => Each(commit.Topics, topic => Keep(topic.Partitions, topic.Name, topic.TopicId, partition => partition.PartitionIndex)),
            TxnOffsetCommitRequest commit => Each(commit.Topics, topic => Keep(topic.Partitions, topic.Name, topic.TopicId, partition => partition.PartitionIndex)),
            _ => false,
        };

        bool Keep<T>(List<T> partitions, string? name, Uuid id, Func<T, int> indexOf)
        {
            string topic = string.IsNullOrEmpty(name) ? nameOf(id) ?? "" : name;
            partitions.RemoveAll(partition => !isWanted(new TopicPartition(topic, indexOf(partition))));
            return partitions.Count > 0;
        }

        static bool Each<T>(List<T> topics, Predicate<T> keep)
        {
            topics.RemoveAll(topic => !keep(topic));
            return topics.Count > 0;
        }
    }

    /// <summary>Adds the partitions of one response to another of the same API.</summary>
    public static void Add(object errors, object answer)
    {
        switch (errors, answer)
        {
            case (ProduceResponse from, ProduceResponse to):
                Add(from.Responses, to.Responses, topic => (topic.Name, topic.TopicId), topic => topic.PartitionResponses);
                break;
            case (FetchResponse from, FetchResponse to):
                Add(from.Responses, to.Responses, topic => (topic.Topic, topic.TopicId), topic => topic.Partitions);
                break;
            case (ListOffsetsResponse from, ListOffsetsResponse to):
                Add(from.Topics, to.Topics, topic => (topic.Name, Uuid.Zero), topic => topic.Partitions);
                break;
            case (OffsetCommitResponse from, OffsetCommitResponse to):
                Add(from.Topics, to.Topics, topic => (topic.Name, topic.TopicId), topic => topic.Partitions);
                break;
            case (TxnOffsetCommitResponse from, TxnOffsetCommitResponse to):
                Add(from.Topics, to.Topics, topic => (topic.Name, topic.TopicId), topic => topic.Partitions);
                break;
        }
    }

    // Entries are merged, because a client may not expect a topic twice.
    private static void Add<TTopic, TPartition>(
        List<TTopic> from, List<TTopic> to, Func<TTopic, (string? Name, Uuid Id)> nameOf, Func<TTopic, List<TPartition>> partitionsOf)
    {
        foreach (TTopic topic in from)
        {
            if (to.Find(other => IsSame(nameOf(other), nameOf(topic))) is { } same)
            {
                partitionsOf(same).AddRange(partitionsOf(topic));
            }
            else
            {
                to.Add(topic);
            }
        }
    }

    // A handler may have set both name and id, although a version encodes only one.
    private static bool IsSame((string? Name, Uuid Id) one, (string? Name, Uuid Id) other) =>
        one.Id != Uuid.Zero && other.Id != Uuid.Zero ? one.Id == other.Id : one.Name == other.Name;
}
