using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// ConsumerGroupDescribe: state, epochs and members of groups whose partitions the broker assigns (KIP-848). Of any other group it says
/// GROUP_ID_NOT_FOUND, and tools ask DescribeGroups. v1 tells members of the classic protocol from the others.
/// </summary>
internal sealed class ConsumerGroupDescribeHandler(GroupCoordinator groups, GroupProtocolSwitch protocol)
    : ApiHandler<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(ConsumerGroupDescribeRequest.UpToV1)
{
    /// <inheritdoc/>
    public override async ValueTask<ConsumerGroupDescribeResponse?> HandleAsync(ConsumerGroupDescribeRequest request, RequestContext context)
    {
        if (protocol.Obstacle is not null)
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion);
        }

        List<ConsumerGroupDescribeResponse.DescribedGroup> described = await groups.DescribeConsumerGroupsAsync(request.GroupIds);
        if (request.IncludeAuthorizedOperations)
        {
            foreach (ConsumerGroupDescribeResponse.DescribedGroup group in described.Where(group => group.ErrorCode == ErrorCode.None))
            {
                group.AuthorizedOperations = AuthorizedOperations.Group;
            }
        }

        return new ConsumerGroupDescribeResponse { Groups = described };
    }
}
