using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>The offsets of the partitions that are available now, for callers that go on without the others.</summary>
public sealed class AvailableOffsets
{
    private const int ConsumerReplicaId = -1;
    private const int DebuggingReplicaId = -2;

    /// <summary>This covers a change of the leader, but not the session timeout of a dead broker.</summary>
    private const int SecondsToRetry = 2;

    private AvailableOffsets()
    {
    }

    /// <summary>The offsets that were found.</summary>
    public Dictionary<TopicPartition, long> Offsets { get; } = [];

    /// <summary>The cause for each other partition.</summary>
    public Dictionary<TopicPartition, KafkaException> Failures { get; } = [];

    /// <summary>Asks each leader for the offsets at a timestamp.</summary>
    public static async Task<AvailableOffsets> ReadAsync(
        KafkaClient client, IEnumerable<TopicPartition> partitions, long timestamp, CancellationToken cancellation)
    {
        var result = new AvailableOffsets();
        List<TopicPartition> open = [.. partitions.Distinct()];
        long start = client.Time.GetTimestamp();
        for (int attempt = 1; ; attempt++)
        {
            await result.AskLeadersAsync(client, open, timestamp, ConsumerReplicaId, cancellation);
            open = open.FindAll(result.MayRecover);
            if (open.Count == 0 || client.Time.GetElapsedTime(start).TotalSeconds >= SecondsToRetry)
            {
                return result;
            }

            open.ForEach(partition => client.Metadata.Invalidate(partition.Topic));
            await Task.Delay(client.Options.Backoff.After(attempt), client.Time, cancellation);
        }
    }

    /// <summary>Asks once for the log end offsets, which include the records that consumers cannot see yet.</summary>
    public static async Task<AvailableOffsets> ReadLogEndsAsync(
        KafkaClient client, IEnumerable<TopicPartition> partitions, CancellationToken cancellation)
    {
        var result = new AvailableOffsets();
        await result.AskLeadersAsync(client, [.. partitions], OffsetRequests.Latest, DebuggingReplicaId, cancellation);
        return result;
    }

    private bool MayRecover(TopicPartition partition) =>
        Failures.GetValueOrDefault(partition)?.Error is { } error && error.IsRetriable() && error != ErrorCode.UnknownTopicOrPartition;

    private async Task AskLeadersAsync(
        KafkaClient client, List<TopicPartition> partitions, long timestamp, int replicaId, CancellationToken cancellation)
    {
        var topics = await client.RetryAsync(() => client.TopicsOnceAsync(partitions, cancellation), cancellation);
        List<(List<TopicPartition> Asked, Task<ListOffsetsResponse> Response)> calls = [];
        foreach (IGrouping<int, TopicPartition> leader in partitions.GroupBy(each => topics[each.Topic].LeaderOf(each.Partition) ?? -1))
        {
            List<TopicPartition> asked = [.. leader];
            if (leader.Key < 0)
            {
                asked.ForEach(each => Failures[each] = KafkaException.Of(each, topics[each.Topic].ErrorOf(each.Partition)));
                continue;
            }

            var request = client.Request(new ListOffsetsRequest
            {
                ReplicaId = replicaId,
                TimeoutMs = client.RequestTimeoutMs,
                Topics = OffsetRequests.ListOffsetsTopics(asked, timestamp, each => each),
            });
            calls.Add((asked, client.SendOnceAsync(new Destination.Broker(leader.Key), request, errorOf: null, cancellation)));
        }

        foreach ((List<TopicPartition> asked, Task<ListOffsetsResponse> response) in calls)
        {
            try
            {
                (await response).Topics.ForEach(Keep);
            }
            catch (KafkaException e)
            {
                asked.ForEach(each => Failures[each] = e);
            }
        }
    }

    private void Keep(ListOffsetsResponse.ListOffsetsTopicResponse topic)
    {
        foreach (ListOffsetsResponse.ListOffsetsPartitionResponse result in topic.Partitions)
        {
            var partition = new TopicPartition(topic.Name, result.PartitionIndex);
            if (result.ErrorCode == ErrorCode.None)
            {
                Offsets[partition] = result.Offset;
                Failures.Remove(partition);
            }
            else
            {
                Failures[partition] = KafkaException.Of(partition, result.ErrorCode);
            }
        }
    }
}
