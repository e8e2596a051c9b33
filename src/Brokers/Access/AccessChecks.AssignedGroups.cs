using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>
/// Groups whose broker assigns. Their members name topics, and their descriptions do, so that both need the right to see these as well.
/// </content>
internal sealed partial class AccessChecks
{
    private const string HidesTopics = "The group has described topic(s) that the client is not authorized to describe.";

    private static bool MayDescribeAll(Rights rights, IEnumerable<string?> topics) => topics.All(topic => rights.MayToTopic(AclOperation.Describe, topic));

    private void AddAssignedGroups()
    {
        Add<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>((request, rights, handler) =>
        {
            if (!rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId))
            {
                return new(new ConsumerGroupHeartbeatResponse { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) });
            }

            if (!MayDescribeAll(rights, request.SubscribedTopicNames ?? []))
            {
                return new(new ConsumerGroupHeartbeatResponse { ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) });
            }

            // The group finds the topics of a regular expression by itself, later as well.
            rights.Context.SeesTopic = rights.SeesLater(AclOperation.Describe, AclResourceType.Topic);
            return handler.HandleAsync(request, rights.Context);
        });
        Add<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>((request, rights, handler) =>
            !rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId) ? new(new ShareGroupHeartbeatResponse { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) })
            : !MayDescribeAll(rights, request.SubscribedTopicNames ?? []) ? new(new ShareGroupHeartbeatResponse { ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) })
            : handler.HandleAsync(request, rights.Context));
        Add<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>((request, rights, handler) =>
        {
            // The group finds out which internal topics are missing, also at heartbeats without a topology.
            rights.Context.MayCreateTopic = topic => MayCreate(rights, topic);
            return !rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId) ? new(new StreamsGroupHeartbeatResponse { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) })
                : !MayDescribeAll(rights, TopicsOf(request)) ? new(new StreamsGroupHeartbeatResponse { ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) })
                : handler.HandleAsync(request, rights.Context);
        });
        Add<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>(async (request, rights, handler) =>
        {
            List<string> denied = TakeOut(request.GroupIds, group => rights.May(AclOperation.Describe, AclResourceType.Group, group));
            ConsumerGroupDescribeResponse response = (await handler.HandleAsync(request, rights.Context))!;
            for (int i = 0; i < response.Groups.Count; i++)
            {
                ConsumerGroupDescribeResponse.DescribedGroup group = response.Groups[i];
                group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId);
                if (!MayDescribeAll(rights, group.Members.SelectMany(member => member.SubscribedTopicNames
                    .Concat(member.Assignment.TopicPartitions.Concat(member.TargetAssignment.TopicPartitions).Select(topic => topic.TopicName)))))
                {
                    response.Groups[i] = new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HidesTopics };
                }
            }

            denied.ForEach(group => response.Groups.Add(new() { GroupId = group, ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) }));
            return response;
        });
        Add<ShareGroupDescribeRequest, ShareGroupDescribeResponse>(async (request, rights, handler) =>
        {
            List<string> denied = TakeOut(request.GroupIds, group => rights.May(AclOperation.Describe, AclResourceType.Group, group));
            ShareGroupDescribeResponse response = (await handler.HandleAsync(request, rights.Context))!;
            for (int i = 0; i < response.Groups.Count; i++)
            {
                ShareGroupDescribeResponse.DescribedGroup group = response.Groups[i];
                group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId);
                if (!MayDescribeAll(rights, group.Members.SelectMany(member => member.SubscribedTopicNames.Concat(member.Assignment.TopicPartitions.Select(topic => topic.TopicName)))))
                {
                    response.Groups[i] = new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HidesTopics };
                }
            }

            denied.ForEach(group => response.Groups.Add(new() { GroupId = group, ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) }));
            return response;
        });
        Add<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>((request, rights, handler) =>
            rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId)
                ? handler.HandleAsync(request, rights.Context)
                : new(new StreamsGroupTopologyDescriptionUpdateResponse { ErrorCode = OfGroup }));
        Add<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>(async (request, rights, handler) =>
        {
            List<string> denied = TakeOut(request.GroupIds, group => rights.May(AclOperation.Describe, AclResourceType.Group, group));
            StreamsGroupDescribeResponse response = (await handler.HandleAsync(request, rights.Context))!;
            for (int i = 0; i < response.Groups.Count; i++)
            {
                StreamsGroupDescribeResponse.DescribedGroup group = response.Groups[i];
                group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId);
                if (!MayDescribeAll(rights, (group.Topology?.Subtopologies ?? []).SelectMany(part => part.SourceTopics.Concat(part.RepartitionSinkTopics)
                    .Concat(part.StateChangelogTopics.Select(topic => topic.Name)).Concat(part.RepartitionSourceTopics.Select(topic => topic.Name)))))
                {
                    response.Groups[i] = new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HidesTopics };
                }
            }

            denied.ForEach(group => response.Groups.Add(new() { GroupId = group, ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) }));
            return response;
        });
    }

    private static IEnumerable<string> TopicsOf(StreamsGroupHeartbeatRequest request) => (request.Topology?.Subtopologies ?? []).SelectMany(part =>
        part.SourceTopics.Concat(part.RepartitionSinkTopics).Concat(part.StateChangelogTopics.Select(topic => topic.Name)).Concat(part.RepartitionSourceTopics.Select(topic => topic.Name)));
}
