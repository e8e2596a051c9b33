using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Fetches, acknowledgements and offsets of share groups.</content>
internal sealed partial class AccessChecks
{
    /// <summary>Checks the group and logs the denied topics. The handler refuses those, because a session also reads topics that the request does not name.</summary>
    private static bool MayReadShared(Rights rights, string? groupId, IEnumerable<Uuid> topicIds)
    {
        if (!rights.May(AclOperation.Read, AclResourceType.Group, groupId ?? ""))
        {
            return false;
        }

        rights.Context.SeesTopic = rights.SeesLater(AclOperation.Read, AclResourceType.Topic);
        foreach (Uuid topicId in topicIds)
        {
            _ = rights.MayToTopic(AclOperation.Read, null, topicId);
        }

        return true;
    }

    private void AddShares()
    {
        Add<ShareFetchRequest, ShareFetchResponse>((request, rights, handler) =>
        {
            // A session belongs to its client and survives changes of the ACLs, because the handler checks each topic at each use.
            rights.Context.Grant = (rights.Context.Connection.Principal, rights.Context.Connection.RemoteEndPoint.Address);
            return MayReadShared(rights, request.GroupId, request.Topics.Select(topic => topic.TopicId))
                ? handler.HandleAsync(request, rights.Context)
                : Deny(request, rights, OfGroup);
        });
        Add<ShareAcknowledgeRequest, ShareAcknowledgeResponse>((request, rights, handler) =>
            MayReadShared(rights, request.GroupId, request.Topics.Select(topic => topic.TopicId))
                ? handler.HandleAsync(request, rights.Context)
                : Deny(request, rights, OfGroup));
        Add<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>(DescribeShareOffsetsAsync);
        Add<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>((request, rights, handler) =>
            rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId)
                ? SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Read, topic.TopicName))
                : Deny(request, rights, OfGroup));
        Add<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>((request, rights, handler) =>
            rights.May(AclOperation.Delete, AclResourceType.Group, request.GroupId)
                ? SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Read, topic.TopicName))
                : Deny(request, rights, OfGroup));
    }

    private static ValueTask<DescribeShareGroupOffsetsResponse?> DescribeShareOffsetsAsync(
        DescribeShareGroupOffsetsRequest request, Rights rights, ApiHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse> handler)
    {
        Dictionary<string, Denials<DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestTopic>> denied = [];
        return SplitAsync(request, rights, handler, request.Groups, Check, response => response.Groups.ForEach(group =>
        {
            group.Topics.RemoveAll(topic => !rights.Sees(AclOperation.Describe, AclResourceType.Topic, topic.TopicName));
            denied.GetValueOrDefault(group.GroupId)?.ForEach((entry, denial) => group.AddError(entry, denial, denial.Message()));
        }));

        ErrorCode Check(DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup group)
        {
            ErrorCode error = rights.CheckGroup(AclOperation.Describe, group.GroupId);
            if (error == ErrorCode.None && group.Topics is not null)
            {
                denied[group.GroupId] = RemoveDenied(group.Topics, topic => rights.CheckTopic(AclOperation.Describe, topic.TopicName));
            }

            return error;
        }
    }
}
