using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Brokers.Sharing;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// The APIs that describe groups, one for each protocol. A group of another protocol gets GROUP_ID_NOT_FOUND, after which tools try the next API.
/// </summary>
internal static class GroupDescriptionApis
{
    private const sbyte TopologyDescriptionNotStored = 1;

    /// <summary>Creates the handlers, in the order of their keys.</summary>
    public static ApiHandler[] Create(GroupCoordinator groups, Func<MetadataImage> image, GroupProtocolSwitch consumer, GroupProtocolSwitch streams) =>
    [
        // Classic groups. v3 has the authorized operations, v4 static members. Before v6, a missing group is shown as dead (KIP-1043).
        DescribeGroupsRequest.UpToV6.Serve(async (request, context) =>
        {
            var described = await groups.DescribeGroupsAsync(request.Groups, context.ForGroups());
            described.ForEach(group => group.AuthorizedOperations = Operations(request.IncludeAuthorizedOperations, group.ErrorCode));
            return new() { Groups = described };
        }),

        // v1 distinguishes members of the classic protocol (KIP-848).
        ConsumerGroupDescribeRequest.UpToV1.Serve(async (request, context) =>
        {
            ConsumerGroupDescribeResponse response = consumer.DisabledReason is null
                ? new() { Groups = await groups.DescribeConsumerGroupsAsync(request.GroupIds) }
                : request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion);
            response.Groups.ForEach(group => group.AuthorizedOperations = Operations(request.IncludeAuthorizedOperations, group.ErrorCode));
            return response;
        }),
        ShareGroupDescribeRequest.UpToV1.Serve(async (request, context) =>
        {
            ShareGroupDescribeResponse response = ShareSupport.IsEnabled(image())
                ? new() { Groups = await groups.DescribeShareGroupsAsync(request.GroupIds) }
                : request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion, ShareSupport.DisabledMessage);
            response.Groups.ForEach(group => group.AuthorizedOperations = Operations(request.IncludeAuthorizedOperations, group.ErrorCode));
            return response;
        }),

        // v1 can ask for a description of the topology. Kafka stores that through a plugin, and this broker has none.
        StreamsGroupDescribeRequest.UpToV1.Serve(async (request, context) =>
        {
            StreamsGroupDescribeResponse response = streams.DisabledReason is null
                ? new() { Groups = await groups.DescribeStreamsGroupsAsync(request.GroupIds) }
                : request.ErrorResponse(context.ApiVersion, ErrorCode.UnsupportedVersion);
            foreach (StreamsGroupDescribeResponse.DescribedGroup group in response.Groups.Where(group => group.ErrorCode == ErrorCode.None))
            {
                group.AuthorizedOperations = Operations(request.IncludeAuthorizedOperations, group.ErrorCode);
                group.TopologyDescriptionStatus = request.IncludeTopologyDescription ? TopologyDescriptionNotStored : group.TopologyDescriptionStatus;
            }

            return response;
        }),
    ];

    private static int Operations(bool isAsked, ErrorCode error) => isAsked && error == ErrorCode.None ? AuthorizedOperations.Group : AuthorizedOperations.NotRequested;
}
