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
/// Metadata: returns the brokers, and the topics with their partitions and leaders. An empty list requests all topics in v0, and
/// null does from v1. From v4 the client can forbid automatic creation. A topic that the request creates is returned with its
/// leaders instead of a retriable error. v10 adds topic ids, and v12 can request topics by id. v8-10 have the cluster's
/// authorized operations. v13 adds a top-level error for clients that reached the wrong cluster. If a broker has disappeared and
/// the metadata does not show that yet, responses wait for up to a second, unless they are for topics that it does not lead.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="creator">Creates missing topics; null if automatic creation is disabled.</param>
/// <param name="vanished">Tracks brokers that have disappeared before the image shows it; null disables the wait.</param>
/// <param name="quotas">Limits the topics that a client creates; null for no limit.</param>
/// <param name="suspended">Disconnects the clients of suspended leaders; null keeps them.</param>
/// <param name="deleted">Logs the automatic creation of deleted topics; null logs nothing.</param>
internal sealed class MetadataHandler(
    ClusterView cluster,
    AutoTopicCreator? creator,
    VanishedBrokers? vanished = null,
    ClientQuotas? quotas = null,
    SuspendedLeaders? suspended = null,
    DeletedTopics? deleted = null)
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
        await vanished.WhenKnownAsync(LeadersOf(request)).WaitAsync(context.ConnectionClosed);
        return await AnswerAsync(request, context);
    }

    /// <summary>The leaders of the requested topics; null if the request is about the whole cluster or has an unknown topic, which any broker may come to lead.</summary>
    private HashSet<int>? LeadersOf(MetadataRequest request)
    {
        if (request.Topics is not { Count: > 0 } requested)
        {
            return null;
        }

        TopicsImage topics = cluster.Image.Topics;
        HashSet<int> leaders = [];
        foreach (var wanted in requested.DistinctBy(topic => (topic.TopicId, topic.Name)))
        {
            if (!topics.TryGet(wanted.TopicId, out TopicImage? found) && !topics.TryGet(wanted.Name ?? "", out found))
            {
                return null;
            }

            leaders.UnionWith(found.Partitions.Select(partition => partition.Leader));
        }

        return leaders;
    }

    private ValueTask<MetadataResponse?> AnswerAsync(MetadataRequest request, RequestContext context)
    {
        string[] missing = MissingTopics(request, context.ApiVersion);
        if (missing.Length > 0 && quotas?.TopicChanges(context, firstStrictVersion: 0) is { } mayCreate)
        {
            // The controller chooses the partition count, so each topic counts as one here. A client over its quota is throttled and retries.
            missing = [.. missing.Where(_ => mayCreate(1))];
        }

        return missing.Length == 0
            ? new ValueTask<MetadataResponse?>(Describe(request, context, failures: null))
            : CreateAndDescribeAsync(missing, request, context);
    }

    private async ValueTask<MetadataResponse?> CreateAndDescribeAsync(
        string[] missing, MetadataRequest request, RequestContext context)
    {
        deleted?.OnAutoCreating(missing, context.ClientId, context.Connection.RemoteEndPoint);
        IReadOnlyDictionary<string, ErrorCode> failures = await creator!.CreateAsync(missing, context.ConnectionClosed);
        return Describe(request, context, failures);
    }

    private static bool AsksForAll(MetadataRequest request, short version) =>
        request.Topics is null || (version == 0 && request.Topics.Count == 0);

    // The request has topic ids from v10, but brokers support them only from v12.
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
        if (description.HasSuspendedLeader)
        {
            suspended?.Disconnect(context);
        }

        return response;
    }

    /// <summary>
    /// Adds the unfenced brokers. If all are fenced, as when the controller is cut off, it adds all of them: after an empty list,
    /// librdkafka forgets the brokers it knows and never asks again.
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

    /// <summary>Describes the topics of one response.</summary>
    private sealed class Description(
        ClusterView cluster,
        MetadataImage image,
        MetadataRequest request,
        RequestContext context,
        IReadOnlyDictionary<string, ErrorCode>? failures)
    {
        private readonly PartitionView _view = new(image, cluster, context.Connection);

        public bool HasSuspendedLeader => _view.HasFoundSuspended;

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
                described.Partitions.Add(Partition(topic.Name, i, topic.Partitions[i]));
            }

            return WithOperations(described);
        }

        private MetadataResponse.MetadataResponsePartition Partition(string topic, int index, PartitionRegistration partition)
        {
            ErrorCode error = _view.IsSuspended(topic, index)
                ? ErrorCode.LeaderNotAvailable
                : _view.LeaderError(partition, context.ApiVersion >= FirstWithListenerNotFound);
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

        /// <summary>Clients of v0 look up every replica among the brokers of the response.</summary>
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
