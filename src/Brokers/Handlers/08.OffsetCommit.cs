using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire.Messages;
using PartitionResult = Compat.Wire.Messages.OffsetCommitResponse.OffsetCommitResponsePartition;

namespace Compat.Brokers.Handlers;

/// <summary>
/// OffsetCommit: stores a group's offsets. Unknown partitions fail individually. v2-4 carry a retention time, and from v5 the
/// broker's setting applies (KIP-211). v7 adds static members. v10 names topics by id, and an unknown id gets UNKNOWN_TOPIC_ID.
/// </summary>
internal sealed class OffsetCommitHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : ApiHandler<OffsetCommitRequest, OffsetCommitResponse>(OffsetCommitRequest.UpToV10)
{
    private const short TopicIdVersion = 10;

    public override async ValueTask<OffsetCommitResponse?> HandleAsync(OffsetCommitRequest request, RequestContext context)
    {
        var response = new OffsetCommitResponse();
        List<PartitionResult> pending = CommittedTopics.Sort(request, response, image().Topics, context.ApiVersion >= TopicIdVersion);
        if (pending.Count == 0)
        {
            return response;
        }

        OffsetCommitResponse committed = await groups.CommitOffsetsAsync(request, context.ForGroups()).ConfigureAwait(false);
        CommittedTopics.Fill(pending, committed);
        return response;
    }
}
