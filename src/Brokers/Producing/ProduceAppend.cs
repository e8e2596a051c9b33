using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log;
using Compat.Platform.Processes;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Producing;

/// <summary>
/// A Produce response under construction, and the appends that it waits for. With acks=all they must be committed. With acks=1
/// they must be flushed, if <c>flush.messages</c> requires that.
/// </summary>
internal sealed class ProduceAppend(short requiredAcks, PartitionLookup partitions, RequestContext context)
{
    private const short AllInSync = -1;
    private const short FirstWithStorageError = 4;
    private const short FirstWithLeader = 10;

    private List<Unacknowledged>? _waiting;

    /// <summary>The response.</summary>
    public ProduceResponse Response { get; } = new();

    /// <summary>The result for a partition that this broker does not lead. It names the current leader if the version supports that (KIP-951).</summary>
    public ProduceResponse.PartitionProduceResponse NotLeader(string topic, Uuid topicId, int index)
    {
        var response = new ProduceResponse.PartitionProduceResponse { Index = index, BaseOffset = -1 };
        Fail(response, ErrorCode.NotLeaderOrFollower);
        NameLeader(response, topic, topicId);
        return response;
    }

    /// <summary>The error code for the request's version. Old clients do not know the storage error and would not retry it.</summary>
    public ErrorCode ForClient(ErrorCode code) =>
        code == ErrorCode.KafkaStorageError && context.ApiVersion < FirstWithStorageError ? ErrorCode.NotLeaderOrFollower : code;

    /// <summary>Delays the response until an append may be acknowledged.</summary>
    public void Add(Partition partition, in AppendResult result, ProduceResponse.PartitionProduceResponse response)
    {
        if (Reached(partition, result.LeaderEpoch) <= result.LastOffset)
        {
            (_waiting ??= []).Add(new(partition, result.LastOffset + 1, result.LeaderEpoch, response));
        }
    }

    /// <summary>The first partition whose append cannot be acknowledged yet, and the offset that it must reach; null if there is none.</summary>
    public Partition? FindAwaited(out long offset)
    {
        foreach (Unacknowledged append in _waiting ?? [])
        {
            offset = append.Offset;
            if (Reached(append.Partition, append.LeaderEpoch) < offset)
            {
                return append.Partition;
            }
        }

        offset = 0;
        return null;
    }

    /// <summary>Returns the response once every append can be acknowledged, has failed or has timed out.</summary>
    public ValueTask<ProduceResponse?> WaitAsync(TimeSpan timeout, BurstWork deferred, CancellationToken cancellationToken) =>
        _waiting is null ? ValueTask.FromResult<ProduceResponse?>(Response) : WaitAsync(_waiting, timeout, deferred, cancellationToken);

    private async ValueTask<ProduceResponse?> WaitAsync(
        List<Unacknowledged> waiting,
        TimeSpan timeout,
        BurstWork deferred,
        CancellationToken cancellationToken)
    {
        context.Work = this;

        // The waits run concurrently, because the timeout applies to the request and not to each partition.
        Task<ErrorCode>[] waits = [.. waiting.Select(each => WaitAsync(each, timeout, deferred, cancellationToken).AsTask())];
        for (int i = 0; i < waits.Length; i++)
        {
            ErrorCode code = await waits[i];
            if (code != ErrorCode.None)
            {
                Fail(waiting[i].Response, ForClient(code));
                if (code == ErrorCode.NotLeaderOrFollower)
                {
                    NameLeader(waiting[i].Response, waiting[i].Partition.TopicPartition.Topic, waiting[i].Partition.TopicId);
                }
            }
        }

        return Response;
    }

    // Uses the append's leader epoch: after a leader change, other records may be committed at the same offsets.
    private long Reached(Partition partition, int leaderEpoch) => requiredAcks == AllInSync ? partition.HighWatermarkIn(leaderEpoch) : partition.Log.AcknowledgeableOffset;

    private static void Fail(ProduceResponse.PartitionProduceResponse response, ErrorCode code)
    {
        response.ErrorCode = code;
        response.ErrorMessage = ErrorCodes.Message(code);
    }

    private void NameLeader(ProduceResponse.PartitionProduceResponse response, string topic, Uuid topicId)
    {
        if (context.ApiVersion < FirstWithLeader || partitions.FindLeader(topic, topicId, response.Index) is not (int leader, int epoch))
        {
            return;
        }

        response.CurrentLeader = new() { LeaderId = leader, LeaderEpoch = epoch };
        if (Response.NodeEndpoints.TrueForAll(node => node.NodeId != leader) && partitions.FindNode(leader, context.Connection) is { } node)
        {
            Response.NodeEndpoints.Add(new() { NodeId = leader, Host = node.Host, Port = node.Port, Rack = node.Rack });
        }
    }

    private ValueTask<ErrorCode> WaitAsync(Unacknowledged append, TimeSpan timeout, BurstWork deferred, CancellationToken cancellationToken) =>
        append.Partition.WaitUntilAcknowledgeableAsync(append.Offset, append.LeaderEpoch, requiredAcks == AllInSync, timeout, deferred, cancellationToken);

    private readonly record struct Unacknowledged(
        Partition Partition, long Offset, int LeaderEpoch, ProduceResponse.PartitionProduceResponse Response);
}
