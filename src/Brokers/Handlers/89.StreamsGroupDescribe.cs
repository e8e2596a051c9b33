using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// StreamsGroupDescribe: state, epochs, topology and members of applications of Kafka Streams (KIP-1071). Of any other group it says GROUP_ID_NOT_FOUND. v1
/// can ask for a description of the topology, which applications leave with a plugin; there is none here.
/// </summary>
internal sealed class StreamsGroupDescribeHandler(GroupCoordinator groups, GroupProtocolSwitch protocol)
    : ApiHandler<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(StreamsGroupDescribeRequest.UpToV1)
{
    private const sbyte NotStored = 1;

    /// <inheritdoc/>
    public override async ValueTask<StreamsGroupDescribeResponse?> HandleAsync(StreamsGroupDescribeRequest request, RequestContext context)
    {
        if (protocol.Obstacle is not null)
        {
            return request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion);
        }

        List<StreamsGroupDescribeResponse.DescribedGroup> described = await groups.DescribeStreamsGroupsAsync(request.GroupIds);
        foreach (StreamsGroupDescribeResponse.DescribedGroup group in described.Where(group => group.ErrorCode == ErrorCode.None))
        {
            group.AuthorizedOperations = request.IncludeAuthorizedOperations ? AuthorizedOperations.Group : group.AuthorizedOperations;
            group.TopologyDescriptionStatus = request.IncludeTopologyDescription ? NotStored : group.TopologyDescriptionStatus;
        }

        return new StreamsGroupDescribeResponse { Groups = described };
    }
}
