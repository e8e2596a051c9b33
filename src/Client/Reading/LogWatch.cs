using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Reading;

/// <summary>Detects that a log was replaced or truncated while it was read. A fetch by topic name does not show that.</summary>
public sealed class LogWatch(KafkaClient client, CancellationToken cancellation)
{
    private readonly Dictionary<string, Uuid> _topicIds = [];
    private readonly Dictionary<TopicPartition, ListOffsetsResponse.ListOffsetsPartitionResponse> _ends = [];
    private readonly HashSet<TopicPartition> _withNewerEpoch = [];

    /// <summary>Notes a topic's id.</summary>
    public void NoteTopic(TopicMetadata topic) => _topicIds[topic.Name] = topic.Id;

    /// <summary>Returns the end offsets, and notes them with their leader epochs.</summary>
    public async Task<Dictionary<TopicPartition, long>> ReadEndsAsync(IEnumerable<TopicPartition> partitions, bool readCommitted)
    {
        var results = await client.ListOffsetsAsync(partitions, OffsetRequests.Latest, readCommitted, cancellation);
        foreach (var result in results.Values)
        {
            _ends[result.Partition] = result.OrThrow();
        }

        return results.Keys.ToDictionary(partition => partition, partition => _ends[partition].Offset);
    }

    /// <summary>Notes the leader epochs of records. Their partition's end must have been read.</summary>
    public void NoteRecords(FetchedRecords fetched)
    {
        ListOffsetsResponse.ListOffsetsPartitionResponse end = _ends[fetched.Partition];
        if (fetched.Batches.Any(batch => batch.BaseOffset < end.Offset && batch.PartitionLeaderEpoch > end.LeaderEpoch))
        {
            _withNewerEpoch.Add(fetched.Partition);
        }
    }

    /// <summary>Describes a change since the notes; null if there is none.</summary>
    public async Task<string?> FindChangeAsync()
    {
        foreach (TopicMetadata topic in await client.DescribeTopicsAsync(_topicIds.Keys, cancellation))
        {
            if (topic.Error == ErrorCode.UnknownTopicOrPartition)
            {
                return $"topic {topic.Name} was deleted while it was read";
            }

            Uuid formerId = _topicIds.GetValueOrDefault(topic.Name);
            if (topic.Id != formerId && topic.Id != Uuid.Zero && formerId != Uuid.Zero)
            {
                return $"topic {topic.Name} was deleted and created again while it was read";
            }
        }

        foreach (var result in (await client.ListOffsetsAsync(_ends.Keys, OffsetRequests.Latest, cancellation: cancellation)).Values)
        {
            if (WasTruncated(result.Partition, result.OrThrow()))
            {
                return $"the log of {result.Partition} was truncated or replaced while it was read";
            }
        }

        return null;
    }

    private bool WasTruncated(TopicPartition partition, ListOffsetsResponse.ListOffsetsPartitionResponse now)
    {
        ListOffsetsResponse.ListOffsetsPartitionResponse before = _ends[partition];
        if (now.Offset < before.Offset)
        {
            return true;
        }

        if (before.LeaderEpoch < 0 || now.LeaderEpoch < 0 || now.LeaderEpoch == before.LeaderEpoch)
        {
            return false;
        }

        // Only a new topic has a lower epoch. A later leader writes below the former end only after a truncation.
        return now.LeaderEpoch < before.LeaderEpoch || _withNewerEpoch.Contains(partition);
    }
}
