using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>What members of share groups ask, and who looks after their offsets.</content>
internal sealed partial class AccessChecks
{
    /// <summary>Logs the denied topics of a request. The handler refuses them, because a session also reads topics that the request does not name.</summary>
    private static void CheckSharedTopics(Rights rights, IEnumerable<Uuid> topicIds)
    {
        rights.Context.SeesTopic = rights.SeesLater(AclOperation.Read, AclResourceType.Topic);
        foreach (Uuid topicId in topicIds)
        {
            _ = rights.MayToTopic(AclOperation.Read, null, topicId);
        }
    }

    private void AddShares()
    {
        Add<ShareFetchRequest, ShareFetchResponse>(async (request, rights, handler) =>
        {
            if (!rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId ?? ""))
            {
                return new() { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) };
            }

            // A session belongs to its client and survives changes of the rules, because the handler checks each topic at each use.
            rights.Context.Grant = (rights.Context.Connection.Principal, rights.Context.Connection.RemoteEndPoint.Address);
            CheckSharedTopics(rights, request.Topics.Select(topic => topic.TopicId));
            return await handler.HandleAsync(request, rights.Context);
        });
        Add<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(async (request, rights, handler) =>
        {
            if (!rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId ?? ""))
            {
                return new() { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) };
            }

            CheckSharedTopics(rights, request.Topics.Select(topic => topic.TopicId));
            return await handler.HandleAsync(request, rights.Context);
        });
        Add<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(async (request, rights, handler) =>
        {
            List<DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup> hidden = TakeOut(request.Groups, group => rights.May(AclOperation.Describe, AclResourceType.Group, group.GroupId));
            Dictionary<string, List<DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic>> denied = [];
            foreach (DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup group in request.Groups.Where(group => group.Topics is not null))
            {
                denied[group.GroupId] = TakeOut(group.Topics!, topic => rights.MayToTopic(AclOperation.Describe, topic.TopicName));
            }

            DescribeShareGroupOffsetsResponse response = (await handler.HandleAsync(request, rights.Context))!;
            foreach (DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup group in response.Groups)
            {
                group.Topics.RemoveAll(topic => !rights.Sees(AclOperation.Describe, AclResourceType.Topic, topic.TopicName));
                denied.GetValueOrDefault(group.GroupId)?.ForEach(topic => group.Topics.Add(new() { TopicName = topic.TopicName, Partitions = topic.Partitions.ConvertAll(index => new DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition { PartitionIndex = index, StartOffset = -1, ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) }) }));
            }

            hidden.ForEach(group => response.Groups.Add(new() { GroupId = group.GroupId, ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) }));
            return response;
        });
        Add<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>(async (request, rights, handler) =>
        {
            if (!rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId))
            {
                return new() { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) };
            }

            List<AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic> denied = TakeOut(request.Topics, topic => rights.MayToTopic(AclOperation.Read, topic.TopicName));
            AlterShareGroupOffsetsResponse response = request.Topics.Count == 0 && denied.Count > 0 ? new() : (await handler.HandleAsync(request, rights.Context))!;
            denied.ForEach(topic => response.Responses.Add(new() { TopicName = topic.TopicName, Partitions = topic.Partitions.ConvertAll(partition => new AlterShareGroupOffsetsResponse.AlterShareGroupOffsetsResponsePartition { PartitionIndex = partition.PartitionIndex, ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) }) }));
            return response;
        });
        Add<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>(async (request, rights, handler) =>
        {
            if (!rights.May(AclOperation.Delete, AclResourceType.Group, request.GroupId))
            {
                return new() { ErrorCode = OfGroup, ErrorMessage = Text(OfGroup) };
            }

            List<DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic> denied = TakeOut(request.Topics, topic => rights.MayToTopic(AclOperation.Read, topic.TopicName));
            DeleteShareGroupOffsetsResponse response = request.Topics.Count == 0 && denied.Count > 0 ? new() : (await handler.HandleAsync(request, rights.Context))!;
            denied.ForEach(topic => response.Responses.Add(new() { TopicName = topic.TopicName, ErrorCode = OfTopic, ErrorMessage = Text(OfTopic) }));
            return response;
        });
    }
}
