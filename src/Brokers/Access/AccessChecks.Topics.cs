using Compat.Brokers.Requests;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Access;

/// <content>Topics. A topic that the client may not see is denied whether it exists or not, and is omitted from lists.</content>
internal sealed partial class AccessChecks
{
    private const short FirstWithAllowAutoCreation = 4;
    private const short FirstWithoutName = 12;

    private void AddTopics()
    {
        Add<MetadataRequest, MetadataResponse>(DescribeAsync);
        Add<CreateTopicsRequest, CreateTopicsResponse>((request, rights, handler) => SplitAsync(
            request, rights, handler, request.Topics, topic => MayCreate(rights, topic.Name) ? ErrorCode.None : OfTopic, response => HideConfigs(response, rights)));
        Add<DeleteTopicsRequest, DeleteTopicsResponse>((request, rights, handler) => request.Topics.Count > 0
            ? SplitAsync(request, rights, handler, request.Topics, topic => CheckDeletion(rights, topic.Name, topic.TopicId))
            : SplitAsync(request, rights, handler, request.TopicNames, name => CheckDeletion(rights, name, Uuid.Zero)));
        Add<CreatePartitionsRequest, CreatePartitionsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Alter, topic.Name)));
        Add<DeleteRecordsRequest, DeleteRecordsResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Delete, topic.Name)));
        Add<DescribeProducersRequest, DescribeProducersResponse>((request, rights, handler) =>
            SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Read, topic.Name)));
        Add<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>((request, rights, handler) =>
        {
            rights.Context.SeesTopic = rights.SeesLater(AclOperation.Describe, AclResourceType.Topic);
            return SplitAsync(request, rights, handler, request.Topics, topic => rights.CheckTopic(AclOperation.Describe, topic.Name), response =>
            {
                response.Topics.RemoveAll(topic => topic.Name is { } name && !rights.Sees(AclOperation.Describe, AclResourceType.Topic, name));
                response.Topics.ForEach(topic => topic.TopicAuthorizedOperations = rights.Limit(topic.TopicAuthorizedOperations, AclResourceType.Topic, topic.Name ?? ""));
            });
        });
    }

    /// <summary>A client may be allowed to create a topic but not to see its settings.</summary>
    private static void HideConfigs(CreateTopicsResponse response, Rights rights)
    {
        foreach (CreateTopicsResponse.CreatableTopicResult created in response.Topics)
        {
            if (created.ErrorCode == ErrorCode.None && !rights.Sees(AclOperation.DescribeConfigs, AclResourceType.Topic, created.Name))
            {
                created.TopicConfigErrorCode = OfTopic;
                created.Configs = [];
                created.NumPartitions = -1;
                created.ReplicationFactor = -1;
            }
        }
    }

    /// <summary>Permission to describe a topic is enough to learn that it does not exist.</summary>
    private static ErrorCode CheckDeletion(Rights rights, string? name, Uuid id)
    {
        AclOperation needed = name is null || rights.Image.Topics.TryGet(name, out _) ? AclOperation.Delete : AclOperation.Describe;
        return rights.Sees(AclOperation.Delete, AclResourceType.Cluster, Permission.ClusterName) || rights.MayToTopic(needed, name, id) ? ErrorCode.None : OfTopic;
    }

    private static async ValueTask<MetadataResponse?> DescribeAsync(MetadataRequest request, Rights rights, ApiHandler<MetadataRequest, MetadataResponse> handler)
    {
        bool asksForAll = request.Topics is null || (rights.Context.ApiVersion == 0 && request.Topics.Count == 0);
        bool creates = rights.CreatesTopics && (rights.Context.ApiVersion < FirstWithAllowAutoCreation || request.AllowAutoTopicCreation);
        var denied = RemoveDenied(request.Topics ?? [], topic => MayAskFor(topic) ? ErrorCode.None : OfTopic);
        MetadataResponse response = (await handler.HandleAsync(request, rights.Context))!;
        if (!asksForAll && request.Topics!.Count == 0)
        {
            // In version 0, the emptied list asked for all topics.
            response.Topics.Clear();
        }

        response.Topics.RemoveAll(topic => topic.Name is { Length: > 0 } name && !rights.Sees(AclOperation.Describe, AclResourceType.Topic, name));
        response.Topics.ForEach(topic => topic.TopicAuthorizedOperations = rights.Limit(topic.TopicAuthorizedOperations, AclResourceType.Topic, topic.Name ?? ""));
        response.ClusterAuthorizedOperations = rights.Limit(response.ClusterAuthorizedOperations, AclResourceType.Cluster, Permission.ClusterName);
        denied.ForEach((entry, denial) => response.Topics.Add(new() { Name = NameOf(entry), TopicId = entry.TopicId, ErrorCode = OfTopic }));
        return response;

        bool MayAskFor(MetadataRequest.MetadataRequestTopic topic)
        {
            if (!rights.MayToTopic(AclOperation.Describe, topic.Name, topic.TopicId))
            {
                return false;
            }

            if (!creates || topic.Name is null)
            {
                return true;
            }

            return rights.Image.Topics.TryGet(topic.Name, out _) || MayCreate(rights, topic.Name);
        }

        // A denial does not reveal the name of a topic id.
        string? NameOf(MetadataRequest.MetadataRequestTopic topic)
        {
            if (topic.TopicId == Uuid.Zero)
            {
                return topic.Name ?? "";
            }

            return rights.Context.ApiVersion < FirstWithoutName ? "" : null;
        }
    }

    private static bool MayCreate(Rights rights, string topic) =>
        rights.Sees(AclOperation.Create, AclResourceType.Cluster, Permission.ClusterName) || rights.MayToTopic(AclOperation.Create, topic);
}
