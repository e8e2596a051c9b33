using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Log.Epochs;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// OffsetForLeaderEpoch: where the records of a leader epoch end, by which a client finds out whether records it has
/// read were lost with a leader (KIP-320). v3 names the replica that asks. A client that knows a later epoch than a leader
/// which may have been replaced is sent to look for the leader, not told that its records are gone.
/// </summary>
internal sealed class OffsetForLeaderEpochHandler(PartitionLookup partitions)
    : ApiHandler<OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse>(OffsetForLeaderEpochRequest.UpToV4)
{
    public override ValueTask<OffsetForLeaderEpochResponse?> HandleAsync(OffsetForLeaderEpochRequest request, RequestContext context)
    {
        var response = new OffsetForLeaderEpochResponse();
        foreach (OffsetForLeaderEpochRequest.OffsetForLeaderTopic topic in request.Topics)
        {
            response.Topics.Add(new()
            {
                Topic = topic.Topic,
                Partitions = [.. topic.Partitions.Select(partition => Find(topic.Topic, partition, isClient: request.ReplicaId < 0))],
            });
        }

        return new(response);
    }

    private OffsetForLeaderEpochResponse.EpochEndOffset Find(
        string topic, OffsetForLeaderEpochRequest.OffsetForLeaderPartition wanted, bool isClient)
    {
        ErrorCode code = partitions.FindInEpoch(topic, wanted.Partition, wanted.CurrentLeaderEpoch, needsLeader: true, out Partition? partition);
        var result = new OffsetForLeaderEpochResponse.EpochEndOffset { Partition = wanted.Partition, ErrorCode = code };
        if (code != ErrorCode.None)
        {
            return result;
        }

        EpochEndOffset end = partition!.Log.EndOffsetForEpoch(wanted.LeaderEpoch);
        if (isClient && end == EpochEndOffset.Unknown && !partition.IsSureToLead)
        {
            result.ErrorCode = ErrorCode.NotLeaderOrFollower;
        }
        else
        {
            result.LeaderEpoch = end.Epoch;
            result.EndOffset = end.EndOffset;
        }

        return result;
    }
}
