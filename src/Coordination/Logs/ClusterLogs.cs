using System.Collections.Concurrent;
using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Logs;

/// <summary>
/// Finds out what the cluster's logs contain, so that coordinators can compare their state with it. It sends only Kafka's requests, and only
/// the leader of the current epoch may answer. A partition without an answer is missing from a result.
/// </summary>
/// <param name="nodeId">node.id of this broker.</param>
/// <param name="replicas">This broker's replicas.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="brokers">The other brokers.</param>
/// <param name="time">The clock.</param>
public sealed class ClusterLogs(int nodeId, PartitionRegistry replicas, MetadataLoader metadata, BrokerChannels brokers, TimeProvider time)
{
    private const short ListOffsetsWithEpoch = 4;
    private const int Consumer = -1;

    // Clients wait for these requests. A broker that hangs is therefore given up soon, and skipped for a while.
    private const int TimeoutMs = 1_000;
    private const int SkipMs = 3_000;

    private ConcurrentDictionary<int, long>? _timedOutAt;

    internal int NodeId => nodeId;

    internal PartitionRegistry Replicas => replicas;

    internal TopicsImage Topics => metadata.Image.Topics;

    /// <summary>Whether this broker still leads a partition in an epoch, so that no record of that epoch is lost.</summary>
    internal bool LeadsIn(Uuid topicId, int partition, int epoch) =>
        replicas.TryGet(topicId, partition, out Partition? local) && local.HighWatermarkIn(epoch) >= 0;

    /// <summary>The committed ends of partitions that other brokers lead.</summary>
    internal async Task<Dictionary<TopicPartition, LogPosition>> FindRemoteEndsAsync(IEnumerable<TopicPartition> partitions)
    {
        TopicsImage topics = Topics;
        Task<ListOffsetsResponse?>[] requests =
        [
            .. from partition in partitions.Distinct()
               group partition by topics.Partition(partition)?.Leader ?? PartitionRegistration.NoLeader into led
               where led.Key >= 0 && led.Key != nodeId
               let wanted = OffsetRequests.ListOffsetsTopics(led, OffsetRequests.Latest, partition => partition, EpochOf)
               select AskAsync(led.Key, new ListOffsetsRequest { ReplicaId = Consumer, Topics = wanted }, ListOffsetsWithEpoch),
        ];
        Dictionary<TopicPartition, LogPosition> ends = [];
        foreach (var topic in (await Task.WhenAll(requests).ConfigureAwait(false)).SelectMany(response => response?.Topics ?? []))
        {
            foreach (var end in topic.Partitions.Where(end => end.ErrorCode == ErrorCode.None))
            {
                var partition = new TopicPartition(topic.Name, end.PartitionIndex);
                ends[partition] = new LogPosition(EpochOf(partition), end.Offset);
            }
        }

        return ends;

        int EpochOf(TopicPartition partition) => topics.Partition(partition)!.LeaderEpoch;
    }

    /// <summary>The offsets at which leader epochs end in their leaders' logs. The current epoch ends at <see cref="long.MaxValue"/>.</summary>
    internal async ValueTask<Dictionary<PartitionEpoch, long>> FindEpochEndsAsync(IEnumerable<PartitionEpoch> epochs)
    {
        TopicsImage topics = Topics;
        Dictionary<PartitionEpoch, long> ends = [];
        List<EpochQuery> remote = [];
        foreach (PartitionEpoch epoch in epochs)
        {
            if (!topics.TryGet(epoch.TopicId, out TopicImage? topic) || topic.Partition(epoch.Partition.Partition) is not { Leader: >= 0 } current)
            {
                continue;
            }

            var query = new EpochQuery(epoch, current);
            if (current.Leader != nodeId)
            {
                remote.Add(query);
            }
            else if (replicas.TryGet(epoch.TopicId, epoch.Partition.Partition, out Partition? local) && local.HighWatermarkIn(current.LeaderEpoch) >= 0)
            {
                long end = local.Log.EndOffsetForEpoch(epoch.Epoch).EndOffset;

                // A replica that has become a follower meanwhile may have truncated its log.
                if (local.HighWatermarkIn(current.LeaderEpoch) >= 0)
                {
                    query.AddEnd(end, ends);
                }
            }
        }

        if (remote.Count > 0)
        {
            await AddRemoteEndsAsync(remote, ends).ConfigureAwait(false);
        }

        return ends;
    }

    /// <summary>Another broker's response, which must have no byte fields; null if there is none.</summary>
    internal async Task<TResponse?> AskAsync<TResponse>(int brokerId, IRequest<TResponse> request, short minVersion = 0)
        where TResponse : class, IWireMessage<TResponse>
    {
        ConcurrentDictionary<int, long> timedOutAt = LazyInitializer.EnsureInitialized(ref _timedOutAt, static () => []);
        if (timedOutAt.TryGetValue(brokerId, out long timestamp) && time.GetElapsedTime(timestamp).TotalMilliseconds < SkipMs)
        {
            return null;
        }

        long start = time.GetTimestamp();
        using PeerResult<TResponse> result = await brokers.SendAsync(
            brokerId, PeerRequest.From(request.RequestKey, minVersion, TimeSpan.FromMilliseconds(TimeoutMs), _ => request)).ConfigureAwait(false);
        if (result.IsAnswered)
        {
            return result.Response;
        }

        if (result.Failure == PeerFailure.TimedOut || time.GetElapsedTime(start).TotalMilliseconds >= TimeoutMs)
        {
            timedOutAt[brokerId] = time.GetTimestamp();
        }

        return null;
    }

    private async Task AddRemoteEndsAsync(List<EpochQuery> queries, Dictionary<PartitionEpoch, long> ends)
    {
        // A request can name a partition only once.
        var requests = queries
            .GroupBy(query => (query.Current.Leader, query.Wanted.Epoch))
            .Select(batch => (Queries: batch.ToDictionary(query => query.Wanted.Partition), Response: AskAsync(batch.Key.Leader, ToRequest(batch))))
            .ToList();
        foreach (var request in requests)
        {
            foreach (var topic in (await request.Response.ConfigureAwait(false))?.Topics ?? [])
            {
                foreach (var end in topic.Partitions.Where(end => end.ErrorCode == ErrorCode.None))
                {
                    request.Queries.GetValueOrDefault(new TopicPartition(topic.Topic, end.Partition))?.AddEnd(end.EndOffset, ends);
                }
            }
        }
    }

    private static OffsetForLeaderEpochRequest ToRequest(IEnumerable<EpochQuery> queries) => new()
    {
        ReplicaId = Consumer,
        Topics =
        [
            .. queries.GroupBy(query => query.Wanted.Partition.Topic).Select(topic => new OffsetForLeaderEpochRequest.OffsetForLeaderTopic
            {
                Topic = topic.Key,
                Partitions = [.. topic.Select(query => query.ToWire())],
            }),
        ],
    };

    private sealed record EpochQuery(PartitionEpoch Wanted, PartitionRegistration Current)
    {
        public OffsetForLeaderEpochRequest.OffsetForLeaderPartition ToWire() =>
            new() { Partition = Wanted.Partition.Partition, CurrentLeaderEpoch = Current.LeaderEpoch, LeaderEpoch = Wanted.Epoch };

        public void AddEnd(long endOffset, Dictionary<PartitionEpoch, long> ends)
        {
            if (endOffset >= 0)
            {
                ends[Wanted] = Wanted.Epoch < Current.LeaderEpoch ? endOffset : long.MaxValue;
            }
        }
    }
}
