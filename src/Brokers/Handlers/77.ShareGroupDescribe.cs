using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>ShareGroupDescribe, v1: share groups with their members.</summary>
public sealed class ShareGroupDescribeHandler(GroupCoordinator groups, Func<MetadataImage> image) : ApiHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>
{
    /// <inheritdoc/>
    public override async ValueTask<ShareGroupDescribeResponse?> HandleAsync(ShareGroupDescribeRequest request, RequestContext context)
    {
        List<ShareGroupDescribeResponse.DescribedGroup> described = ShareSupport.IsEnabled(image())
            ? await groups.DescribeShareGroupsAsync(request.GroupIds).ConfigureAwait(false)
            : request.GroupIds.ConvertAll(groupId => new ShareGroupDescribeResponse.DescribedGroup { GroupId = groupId, ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = ShareSupport.DisabledMessage });
        if (request.IncludeAuthorizedOperations)
        {
            foreach (ShareGroupDescribeResponse.DescribedGroup group in described.Where(group => group.ErrorCode == ErrorCode.None))
            {
                group.AuthorizedOperations = AuthorizedOperations.Group;
            }
        }

        return new ShareGroupDescribeResponse { Groups = described };
    }
}
