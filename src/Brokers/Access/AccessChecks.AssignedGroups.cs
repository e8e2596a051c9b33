using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Consumer, share and streams groups. Their heartbeats and descriptions name topics, so they also need permission to describe those.</content>
internal sealed partial class AccessChecks
{
    private const string HiddenTopicsMessage = "The group has described topic(s) that the client is not authorized to describe.";

    private static bool MayDescribeAll(Rights rights, IEnumerable<string> topics) => topics.All(topic => rights.MayToTopic(AclOperation.Describe, topic));

    // As in Kafka, only assigned topics count. A subscription may name a topic that does not exist.
    private static IEnumerable<string> TopicsOf(ConsumerGroupDescribeResponse.DescribedGroup group) => group.Members
        .SelectMany(member => member.Assignment.TopicPartitions.Concat(member.TargetAssignment.TopicPartitions))
        .Select(topic => topic.TopicName);

    private static IEnumerable<string> TopicsOf(ShareGroupDescribeResponse.DescribedGroup group) =>
        group.Members.SelectMany(member => member.Assignment.TopicPartitions).Select(topic => topic.TopicName);

    private static IEnumerable<string> TopicsOf(StreamsGroupDescribeResponse.DescribedGroup group) => (group.Topology?.Subtopologies ?? []).SelectMany(part =>
        part.SourceTopics.Concat(part.RepartitionSinkTopics).Concat(part.StateChangelogTopics.Concat(part.RepartitionSourceTopics).Select(topic => topic.Name)));

    private void AddAssignedGroups()
    {
        AddByNames(ApiKey.ShareGroupHeartbeat);
        AddWhole(ApiKey.ConsumerGroupHeartbeat, (request, rights) =>
        {
            // The group resolves a regular expression itself, also after this request has completed.
            rights.Context.SeesTopic = rights.SeesLater(AclOperation.Describe, AclResourceType.Topic);
            return CheckNamed(request, rights);
        });
        AddWhole(ApiKey.StreamsGroupHeartbeat, (request, rights) =>
        {
            // The group determines the missing internal topics, also in heartbeats without a topology.
            rights.Context.MayCreateTopic = topic => MayCreate(rights, topic);
            return CheckNamed(request, rights);
        });
        Add<StreamsGroupTopologyDescriptionUpdateRequest, StreamsGroupTopologyDescriptionUpdateResponse>((request, rights, handler) =>
            rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId)
                ? handler.HandleAsync(request, rights.Context)
                : new(request.ErrorResponse(rights.Context.ApiVersion, OfGroup)));
        Add<ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.GroupIds, group => rights.CheckGroup(AclOperation.Describe, group), response =>
            {
                response.Groups.ForEach(group => group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId));
                response.Groups = response.Groups.ConvertAll(group =>
                    MayDescribeAll(rights, TopicsOf(group)) ? group : new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HiddenTopicsMessage });
            }));
        Add<ShareGroupDescribeRequest, ShareGroupDescribeResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.GroupIds, group => rights.CheckGroup(AclOperation.Describe, group), response =>
            {
                response.Groups.ForEach(group => group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId));
                response.Groups = response.Groups.ConvertAll(group =>
                    MayDescribeAll(rights, TopicsOf(group)) ? group : new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HiddenTopicsMessage });
            }));
        Add<StreamsGroupDescribeRequest, StreamsGroupDescribeResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.GroupIds, group => rights.CheckGroup(AclOperation.Describe, group), response =>
            {
                response.Groups.ForEach(group => group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId));
                response.Groups = response.Groups.ConvertAll(group =>
                    MayDescribeAll(rights, TopicsOf(group)) ? group : new() { GroupId = group.GroupId, ErrorCode = OfTopic, ErrorMessage = HiddenTopicsMessage });
            }));
    }
}
