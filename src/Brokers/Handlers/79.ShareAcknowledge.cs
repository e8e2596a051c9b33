using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Shares.Delivery;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>ShareAcknowledge: applies a share group member's acknowledgements without fetching. v2 renews locks (KIP-1222).</summary>
internal sealed class ShareAcknowledgeHandler(PartitionLookup lookup, ShareSupport support)
    : ApiHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(ShareAcknowledgeRequest.UpToV2)
{
    internal override bool WaitsForOthers => true;

    public override async ValueTask<ShareAcknowledgeResponse?> HandleAsync(ShareAcknowledgeRequest request, RequestContext context)
    {
        ErrorCode error = support.Check(request.GroupId, request.MemberId);
        ShareSession? session = null;
        if (error == ErrorCode.None)
        {
            error = request.ShareSessionEpoch == ShareSessions.InitialEpoch
                ? ErrorCode.InvalidShareSessionEpoch
                : support.Sessions.TryContinue(request.GroupId!, request.MemberId!, request.ShareSessionEpoch, reader: null, out session);
        }

        if (error != ErrorCode.None)
        {
            return request.ErrorResponse(context.ApiVersion, error, error.Message());
        }

        List<AcknowledgedPartition> results = [.. Acknowledgements(request)];
        await support.AcknowledgeAsync(session!, results, request.IsRenewAck, context.SeesTopic);
        if (request.ShareSessionEpoch == ShareSessions.FinalEpoch)
        {
            support.Sessions.End(session!);
        }

        return Answer(request, results, context);
    }

    private ShareAcknowledgeResponse Answer(ShareAcknowledgeRequest request, List<AcknowledgedPartition> results, RequestContext context)
    {
        var response = new ShareAcknowledgeResponse { AcquisitionLockTimeoutMs = support.Partitions.LimitsOf(request.GroupId!).LockMs };
        var leaders = new HashSet<int>();
        foreach (IGrouping<Uuid, AcknowledgedPartition> topic in results.GroupBy(result => result.Target.TopicId))
        {
            var answered = new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse { TopicId = topic.Key };
            foreach (AcknowledgedPartition each in topic)
            {
                (ShareTarget target, ErrorCode error) = (each.Target, each.Error);
                (int leader, int epoch) = support.LeaderAfter(target, error);
                leaders.Add(leader);
                answered.Partitions.Add(new()
                {
                    PartitionIndex = target.Partition,
                    ErrorCode = error,
                    ErrorMessage = error == ErrorCode.None ? null : error.Message(),
                    CurrentLeader = new() { LeaderId = leader, LeaderEpoch = epoch },
                });
            }

            response.Responses.Add(answered);
        }

        foreach (int leader in leaders.Where(leader => leader >= 0))
        {
            if (lookup.FindNode(leader, context.Connection) is { } node)
            {
                response.NodeEndpoints.Add(new() { NodeId = leader, Host = node.Host, Port = node.Port, Rack = node.Rack });
            }
        }

        return response;
    }

    private static IEnumerable<AcknowledgedPartition> Acknowledgements(ShareAcknowledgeRequest request) =>
        from topic in request.Topics
        from partition in topic.Partitions
        select new AcknowledgedPartition(new ShareTarget(topic.TopicId, partition.PartitionIndex),
            partition.AcknowledgementBatches.ConvertAll(batch => new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)));
}
