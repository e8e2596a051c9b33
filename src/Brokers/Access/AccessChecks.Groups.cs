using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Classic groups and committed offsets.</content>
internal sealed partial class AccessChecks
{
    private const short FirstOffsetFetchOfGroups = 8;

    private void AddGroups()
    {
        AddByNames(ApiKey.JoinGroup, ApiKey.Heartbeat, ApiKey.LeaveGroup, ApiKey.SyncGroup);
        Add<DescribeGroupsRequest, DescribeGroupsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.Groups, group => rights.CheckGroup(AclOperation.Describe, group), response =>
                response.Groups.ForEach(group => group.AuthorizedOperations = rights.Limit(group.AuthorizedOperations, AclResourceType.Group, group.GroupId))));
        Add<ListGroupsRequest, ListGroupsResponse>(async (request, rights, handler) =>
        {
            ListGroupsResponse response = (await handler.HandleAsync(request, rights.Context))!;
            if (!rights.Sees(AclOperation.Describe, AclResourceType.Cluster, Permission.ClusterName))
            {
                response.Groups.RemoveAll(group => !rights.Sees(AclOperation.Describe, AclResourceType.Group, group.GroupId));
            }

            return response;
        });
        Add<DeleteGroupsRequest, DeleteGroupsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.GroupsNames, group => rights.CheckGroup(AclOperation.Delete, group)));
        Add<OffsetCommitRequest, OffsetCommitResponse>((request, rights, handler) => rights.May(AclOperation.Read, AclResourceType.Group, request.GroupId)
            ? SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopicByNameOrId(AclOperation.Read, topic.Name, topic.TopicId))
            : Deny(request, rights, OfGroup));
        Add<OffsetDeleteRequest, OffsetDeleteResponse>((request, rights, handler) =>
            rights.May(AclOperation.Delete, AclResourceType.Group, request.GroupId) ? DeleteOffsetsAsync(request, rights, handler) : Deny(request, rights, OfGroup));
        Add<OffsetFetchRequest, OffsetFetchResponse>((request, rights, handler) =>
            rights.Context.ApiVersion >= FirstOffsetFetchOfGroups ? FetchOffsetsOfGroupsAsync(request, rights, handler) : FetchOffsetsAsync(request, rights, handler));
    }

    /// <summary>The handler runs even if all topics are denied, because an error of the group takes precedence.</summary>
    private static async ValueTask<OffsetDeleteResponse?> DeleteOffsetsAsync(OffsetDeleteRequest request, Rights rights, ApiHandler<OffsetDeleteRequest, OffsetDeleteResponse> handler)
    {
        var denied = RemoveDenied(request.Topics, topic => rights.CheckTopic(AclOperation.Read, topic.Name));
        OffsetDeleteResponse response = (await handler.HandleAsync(request, rights.Context))!;
        if (response.ErrorCode == ErrorCode.None)
        {
            denied.ForEach((entry, denial) => response.AddError(entry, denial));
        }

        return response;
    }

    private static async ValueTask<OffsetFetchResponse?> FetchOffsetsAsync(OffsetFetchRequest request, Rights rights, ApiHandler<OffsetFetchRequest, OffsetFetchResponse> handler)
    {
        if (!rights.May(AclOperation.Describe, AclResourceType.Group, request.GroupId))
        {
            return request.AddErrors(new() { ErrorCode = OfGroup }, OfGroup);
        }

        var denied = RemoveDenied(request.Topics ?? [], topic => rights.CheckTopic(AclOperation.Describe, topic.Name));
        OffsetFetchResponse? response = await handler.HandleAsync(request, rights.Context);
        response?.Topics.RemoveAll(topic => request.Topics is null && !rights.Sees(AclOperation.Describe, AclResourceType.Topic, topic.Name));
        denied.ForEach((entry, denial) => response?.AddError(entry, denial));
        return response;
    }

    private static ValueTask<OffsetFetchResponse?> FetchOffsetsOfGroupsAsync(OffsetFetchRequest request, Rights rights, ApiHandler<OffsetFetchRequest, OffsetFetchResponse> handler)
    {
        HashSet<string> asksForAll = [.. request.Groups.Where(group => group.Topics is null).Select(group => group.GroupId)];
        Dictionary<string, Denials<OffsetFetchRequest.OffsetFetchRequestTopics>> denied = [];
        return SplitAsync(request, rights, handler, request.Groups, Check, response => response.Groups.ForEach(group =>
        {
            group.Topics.RemoveAll(topic => asksForAll.Contains(group.GroupId) && !MaySee(rights, topic.Name, topic.TopicId));
            denied.GetValueOrDefault(group.GroupId)?.ForEach((entry, denial) => group.AddError(entry, denial));
        }));

        ErrorCode Check(OffsetFetchRequest.OffsetFetchRequestGroup group)
        {
            ErrorCode error = rights.CheckGroup(AclOperation.Describe, group.GroupId);
            if (error == ErrorCode.None && group.Topics is not null)
            {
                denied[group.GroupId] = RemoveDenied(group.Topics, topic => rights.CheckTopicByNameOrId(AclOperation.Describe, topic.Name, topic.TopicId));
            }

            return error;
        }
    }

    private static bool MaySee(Rights rights, string? name, Uuid id)
    {
        if (id != Uuid.Zero)
        {
            name = rights.Image.Topics.TryGet(id, out TopicImage? topic) ? topic.Name : null;
        }

        return name is null || rights.Sees(AclOperation.Describe, AclResourceType.Topic, name);
    }
}
