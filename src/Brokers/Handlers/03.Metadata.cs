using Compat.Brokers.Cluster;
using Compat.Brokers.Quotas;
using Compat.Brokers.Requests;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// Metadata: the brokers, and topics with their partitions and leaders. v0 asks for all topics by an empty list, from
/// v1 on by null. From v4 on the client says whether topics may be created; before, they may. A topic that is created is
/// answered with its leaders, not with an error and a hope. From v10 on topics have ids, from v12 on they can be asked for by
/// them. v8-10 tell what the client may do to the cluster. v13 has an error of its own for clients that reached the wrong cluster.
/// While a broker has vanished of whom the metadata does not know that yet, answers wait for it, a second at most.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="creator">Creates topics that are asked for, or null if that is switched off.</param>
/// <param name="vanished">The brokers that are gone and that the image does not know of; null for none ever.</param>
/// <param name="quotas">How many topics a client may have created; null for any number.</param>
internal sealed class MetadataHandler(ClusterView cluster, AutoTopicCreator? creator, VanishedBrokers? vanished = null, ClientQuotas? quotas = null)
    : ApiHandler<MetadataRequest, MetadataResponse>(MetadataRequest.UpToV13)
{
    private const short FirstWithTopicIds = 12;
    private const short FirstWithListenerNotFound = 6;

    public override ValueTask<MetadataResponse?> HandleAsync(MetadataRequest request, RequestContext context)
    {
        if (IsInvalid(request, context.ApiVersion))
        {
            return new ValueTask<MetadataResponse?>(request.AddErrors(new(), ErrorCode.InvalidRequest));
        }

        return vanished is { IsEmpty: false } ? WaitAndAnswerAsync(vanished, request, context) : AnswerAsync(request, context);
    }

    private async ValueTask<MetadataResponse?> WaitAndAnswerAsync(VanishedBrokers vanished, MetadataRequest request, RequestContext context)
    {
        await vanished.WhenKnownAsync().WaitAsync(context.ConnectionClosed);
        return await AnswerAsync(request, context);
    }

    private ValueTask<MetadataResponse?> AnswerAsync(MetadataRequest request, RequestContext context)
    {
        string[] missing = MissingTopics(request, context.ApiVersion);
        if (missing.Length > 0 && quotas?.TopicChanges(context, firstStrictVersion: 0) is { } mayCreate)
        {
            // The controller says how many partitions a topic gets, so here it counts as one. Whoever may not have it yet is told to wait, and asks again.
            missing = [.. missing.Where(_ => mayCreate(1))];
        }

        return missing.Length == 0
            ? new ValueTask<MetadataResponse?>(Describe(request, context, failures: null))
            : CreateAndDescribeAsync(missing, request, context);
    }

    private async ValueTask<MetadataResponse?> CreateAndDescribeAsync(
        string[] missing, MetadataRequest request, RequestContext context)
    {
        IReadOnlyDictionary<string, ErrorCode> failures = await creator!.CreateAsync(missing, context.ConnectionClosed);
        return Describe(request, context, failures);
    }

    private static bool AsksForAll(MetadataRequest request, short version) =>
        request.Topics is null || (version == 0 && request.Topics.Count == 0);

    // Topic ids are in the request from v10 on, but nobody could answer to them before v12.
    private static bool IsInvalid(MetadataRequest request, short version) => request.Topics is { } topics && topics.Any(
        topic => version < FirstWithTopicIds ? topic.Name is null || topic.TopicId != Uuid.Zero : topic.Name is null && topic.TopicId == Uuid.Zero);

    private string[] MissingTopics(MetadataRequest request, short version)
    {
        if (creator is null || !request.AllowAutoTopicCreation || AsksForAll(request, version) || AsksById(request))
        {
            return [];
        }

        TopicsImage topics = cluster.Image.Topics;
        return [.. request.Topics!.Select(topic => topic.Name!).Where(name => !topics.ByName.ContainsKey(name)).Distinct()];
    }

    private static bool AsksById(MetadataRequest request) => request.Topics!.Any(topic => topic.TopicId != Uuid.Zero);

    private MetadataResponse Describe(
        MetadataRequest request, RequestContext context, IReadOnlyDictionary<string, ErrorCode>? failures)
    {
        MetadataImage image = cluster.Image;
        var description = new Description(cluster, image, request, context, failures);
        var response = new MetadataResponse
        {
            ClusterId = cluster.ClusterId,
            ControllerId = cluster.ControllerId(image, context.Connection),
            Topics = description.Topics(),
        };
        if (request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = AuthorizedOperations.Cluster;
        }

        AddBrokers(response, image, context);
        return response;
    }

    /// <summary>
    /// The brokers that are not fenced. With all of them fenced, as after a cut around the controller, that says nothing of who is there, and all
    /// are named: librdkafka that is told of no broker forgets those it knows and never asks again.
    /// </summary>
    private void AddBrokers(MetadataResponse response, MetadataImage image, RequestContext context)
    {
        bool areAllFenced = image.Cluster.Brokers.Values.All(broker => broker.Fenced);
        foreach (BrokerRegistration broker in image.Cluster.Brokers.Values)
        {
            if ((areAllFenced || !broker.Fenced) && cluster.AddressOf(broker.Id, context.Connection) is { } address)
            {
                response.Brokers.Add(new MetadataResponse.MetadataResponseBroker
                {
                    NodeId = broker.Id,
                    Host = address.Host,
                    Port = address.Port,
                    Rack = broker.Rack,
                });
            }
        }
    }

    /// <summary>The description of the topics in one answer.</summary>
    private sealed class Description(
        ClusterView cluster,
        MetadataImage image,
        MetadataRequest request,
        RequestContext context,
        IReadOnlyDictionary<string, ErrorCode>? failures)
    {
        private readonly PartitionView _view = new(image, cluster, context.Connection);

        public List<MetadataResponse.MetadataResponseTopic> Topics()
        {
            if (AsksForAll(request, context.ApiVersion))
            {
                return [.. image.Topics.ByName.Values.Select(Topic)];
            }

            return AsksById(request)
                ? [.. request.Topics!.Select(topic => topic.TopicId).Where(id => id != Uuid.Zero).Distinct().Select(TopicOf)]
                : [.. request.Topics!.Select(topic => topic.Name!).Distinct().Select(TopicOf)];
        }

        private MetadataResponse.MetadataResponseTopic TopicOf(Uuid id) => image.Topics.TryGet(id, out TopicImage? topic)
            ? Topic(topic)
            : new() { ErrorCode = ErrorCode.UnknownTopicId, Name = null, TopicId = id };

        private MetadataResponse.MetadataResponseTopic TopicOf(string name)
        {
            if (image.Topics.TryGet(name, out TopicImage? topic))
            {
                return Topic(topic);
            }

            ErrorCode error = TopicName.IsValid(name) ? ErrorCode.UnknownTopicOrPartition : ErrorCode.InvalidTopicException;
            return WithOperations(new()
            {
                ErrorCode = failures?.GetValueOrDefault(name) is { } failure and not ErrorCode.None ? failure : error,
                Name = name,
                IsInternal = TopicName.IsInternal(name),
            });
        }

        private MetadataResponse.MetadataResponseTopic Topic(TopicImage topic)
        {
            var described = new MetadataResponse.MetadataResponseTopic
            {
                Name = topic.Name,
                TopicId = topic.Id,
                IsInternal = topic.IsInternal,
                Partitions = new List<MetadataResponse.MetadataResponsePartition>(topic.Partitions.Length),
            };
            for (int i = 0; i < topic.Partitions.Length; i++)
            {
                described.Partitions.Add(Partition(i, topic.Partitions[i]));
            }

            return WithOperations(described);
        }

        private MetadataResponse.MetadataResponsePartition Partition(int index, PartitionRegistration partition)
        {
            ErrorCode error = _view.LeaderError(partition, context.ApiVersion >= FirstWithListenerNotFound);
            var described = new MetadataResponse.MetadataResponsePartition
            {
                ErrorCode = error,
                PartitionIndex = index,
                LeaderId = error == ErrorCode.None ? partition.Leader : PartitionRegistration.NoLeader,
                LeaderEpoch = partition.LeaderEpoch,
                ReplicaNodes = _view.Share(partition.Replicas),
                IsrNodes = _view.Share(partition.Isr),
                OfflineReplicas = _view.OfflineReplicas(partition),
            };
            return context.ApiVersion == 0 ? WithoutDeadReplicas(described) : described;
        }

        /// <summary>Clients of version 0 look every replica up among the brokers of the answer.</summary>
        private MetadataResponse.MetadataResponsePartition WithoutDeadReplicas(MetadataResponse.MetadataResponsePartition partition)
        {
            List<int> alive = partition.ReplicaNodes.FindAll(_view.IsAlive);
            if (partition.ErrorCode == ErrorCode.None && alive.Count < partition.ReplicaNodes.Count)
            {
                partition.ErrorCode = ErrorCode.ReplicaNotAvailable;
            }

            partition.ReplicaNodes = alive;
            partition.IsrNodes = partition.IsrNodes.FindAll(_view.IsAlive);
            return partition;
        }

        private MetadataResponse.MetadataResponseTopic WithOperations(MetadataResponse.MetadataResponseTopic topic)
        {
            if (request.IncludeTopicAuthorizedOperations)
            {
                topic.TopicAuthorizedOperations = AuthorizedOperations.Topic;
            }

            return topic;
        }
    }
}
