using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Replication.Controller;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ListOffsets: finds offsets by timestamp. v2 adds the isolation level, v4 leader epochs (KIP-320), v7 the maximum timestamp
/// (KIP-734), v8 the earliest local offset (KIP-405), v9 the latest tiered offset (KIP-1005), v10 a timeout, and v11 the earliest
/// offset pending upload (KIP-1023). This broker has no remote storage. v0 lists the first offsets of segments instead.
/// </summary>
internal sealed class ListOffsetsHandler(PartitionLookup partitions) : ApiHandler<ListOffsetsRequest, ListOffsetsResponse>(ListOffsetsRequest.UpToV11)
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;
    private const long EarliestPendingUpload = -6;

    /// <summary>The replica id of debugging tools, which also see uncommitted records.</summary>
    private const int DebuggingReplicaId = -2;
    private const int ConsumerReplicaId = -1;
    private const short FirstWithLeaderEpoch = 4;
    private const short FirstWithOffsetNotAvailable = 5;

    public override ValueTask<ListOffsetsResponse?> HandleAsync(ListOffsetsRequest request, RequestContext context)
    {
        var response = new ListOffsetsResponse();
        HashSet<TopicPartition> duplicates = Duplicates.Of(
            request.Topics.SelectMany(topic => topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.PartitionIndex))));
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in request.Topics)
        {
            var results = new ListOffsetsResponse.ListOffsetsTopicResponse { Name = topic.Name };
            response.Topics.Add(results);
            foreach (ListOffsetsRequest.ListOffsetsPartition partition in topic.Partitions)
            {
                Result result = duplicates.Contains(new TopicPartition(topic.Name, partition.PartitionIndex))
                    ? new(ErrorCode.InvalidRequest)
                    : Find(request, topic.Name, partition, context);
                results.Partitions.Add(Describe(partition.PartitionIndex, result, context.ApiVersion));
            }
        }

        return new(response);
    }

    private Result Find(ListOffsetsRequest request, string topic, ListOffsetsRequest.ListOffsetsPartition wanted, RequestContext context)
    {
        short version = context.ApiVersion;
        if (wanted.Timestamp < 0 && version < FirstVersionOf(wanted.Timestamp))
        {
            return new(ErrorCode.UnsupportedVersion);
        }

        // Debugging tools may query any replica. All other clients must query the leader.
        ErrorCode code = partitions.FindInEpoch(
            topic, wanted.PartitionIndex, wanted.CurrentLeaderEpoch, needsLeader: request.ReplicaId != DebuggingReplicaId, out Partition? partition);
        if (code != ErrorCode.None)
        {
            return new(code);
        }

        // Consumers see only committed records. Older brokers and debugging tools see the whole log.
        PartitionLog log = partition!.Log;
        bool isConsumer = request.ReplicaId == ConsumerReplicaId;
        if (isConsumer && partition.IsSuspended)
        {
            return new(ErrorCode.NotLeaderOrFollower);
        }

        bool isStale = isConsumer && partition.IsHighWatermarkStale;
        long bound = log.EndFor(!isConsumer ? FetchIsolation.LogEnd : request.IsolationLevel == 1 ? FetchIsolation.TransactionCommitted : FetchIsolation.HighWatermark);
        if (version == 0)
        {
            return isStale && wanted.Timestamp != Earliest
                ? new(ErrorCode.LeaderNotAvailable)
                : new(ErrorCode.None, Listed: [.. ListSegments(log, wanted.Timestamp, bound).Take(wanted.MaxNumOffsets)]);
        }

        OffsetByTimestamp? found;
        try
        {
            found = Find(log, wanted.Timestamp, bound, partition.LeaderEpoch);
        }
        catch (LogDamagedException)
        {
            // The client retries, and a whole replica takes over meanwhile.
            return new(ErrorCode.NotLeaderOrFollower);
        }

        if (isConsumer && context.ClientGets(Departures.ShortFirstWaits))
        {
            context.Connection.Listed ??= new();
            context.Connection.Listed.Add(partition.TopicPartition, hasRecords: found is { Offset: >= 0 } start && start.Offset < bound);
        }

        // A new leader's high watermark may be stale. An error is better than an end offset that moves backward (KIP-207).
        bool isBeyond = wanted.Timestamp == Latest || (found is null && wanted.Timestamp is >= 0 or MaxTimestamp);
        return isStale && isBeyond
            ? new(version >= FirstWithOffsetNotAvailable ? ErrorCode.OffsetNotAvailable : ErrorCode.LeaderNotAvailable)
            : new(ErrorCode.None, found);
    }

    private static IEnumerable<long> ListSegments(PartitionLog log, long timestamp, long bound)
    {
        if (timestamp == Earliest)
        {
            return [log.LogStartOffset];
        }

        return log.SegmentOffsetsBefore(timestamp == Latest ? long.MaxValue : timestamp).Select(offset => Math.Min(offset, bound)).Distinct();
    }

    private static OffsetByTimestamp? Find(PartitionLog log, long timestamp, long bound, int leaderEpoch)
    {
        switch (timestamp)
        {
            case Latest:
                return new OffsetByTimestamp(-1, bound, leaderEpoch);
            case Earliest or EarliestLocal:
                return log.EarliestOffset();
            case LatestTiered or EarliestPendingUpload:
                return new OffsetByTimestamp(-1, -1, -1);
            default:
                OffsetByTimestamp? found = timestamp == MaxTimestamp ? log.OffsetOfMaxTimestamp() : log.OffsetForTimestamp(timestamp);
                return found is { } each && each.Offset < bound ? each : null;
        }
    }

    private static int FirstVersionOf(long timestamp) => timestamp switch
    {
        Latest or Earliest => 0,
        MaxTimestamp => 7,
        EarliestLocal => 8,
        LatestTiered => 9,
        EarliestPendingUpload => 11,
        _ => int.MaxValue,
    };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Describe(int index, Result result, short version) => new()
    {
        PartitionIndex = index,
        ErrorCode = result.Code,
        OldStyleOffsets = result.Listed ?? [],
        Timestamp = result.Found?.Timestamp ?? -1,
        Offset = result.Found?.Offset ?? -1,
        LeaderEpoch = version >= FirstWithLeaderEpoch ? result.Found?.LeaderEpoch ?? -1 : -1,
    };

    private readonly record struct Result(ErrorCode Code, OffsetByTimestamp? Found = null, List<long>? Listed = null);
}
