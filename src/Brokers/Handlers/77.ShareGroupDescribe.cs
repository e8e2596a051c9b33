using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>ShareGroupDescribe: share groups with their members.</summary>
internal sealed class ShareGroupDescribeHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : ApiHandler<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(ShareGroupDescribeRequest.UpToV1)
{
    /// <inheritdoc/>
    public override async ValueTask<ShareGroupDescribeResponse?> HandleAsync(ShareGroupDescribeRequest request, RequestContext context)
    {
        if (!ShareSupport.IsEnabled(image()))
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion, ShareSupport.DisabledMessage);
        }

        List<ShareGroupDescribeResponse.DescribedGroup> described = await groups.DescribeShareGroupsAsync(request.GroupIds).ConfigureAwait(false);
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
