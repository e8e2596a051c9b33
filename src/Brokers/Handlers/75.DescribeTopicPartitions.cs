using Compat.Brokers.Cluster;
using Compat.Brokers.Requests;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Handlers;

/// <summary>
/// DescribeTopicPartitions: returns pages of partitions, ordered by topic name (KIP-966). A full page has a cursor for the next
/// one. It creates no topics.
/// </summary>
/// <param name="cluster">The cluster.</param>
/// <param name="maxPartitions">max.request.partition.size.limit: the maximum number of partitions per response, at least 1.</param>
internal sealed class DescribeTopicPartitionsHandler(ClusterView cluster, int maxPartitions)
    : ApiHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>(DescribeTopicPartitionsRequest.UpToV0)
{
    public override ValueTask<DescribeTopicPartitionsResponse?> HandleAsync(
        DescribeTopicPartitionsRequest request, RequestContext context)
    {
        DescribeTopicPartitionsRequest.CursorData? cursor = request.Cursor;
        bool isInvalid = cursor is not null && (cursor.PartitionIndex < 0
            || (request.Topics.Count > 0 && request.Topics.All(topic => topic.Name != cursor.TopicName)));
        return new(isInvalid ? request.ErrorResponse(context.ApiVersion, ErrorCode.InvalidRequest) : Describe(request, context));
    }

    private DescribeTopicPartitionsResponse Describe(DescribeTopicPartitionsRequest request, RequestContext context)
    {
        MetadataImage image = cluster.Image;
        var page = new Page(
            image,
            new PartitionView(image, cluster, context.Connection),
            Math.Max(Math.Min(maxPartitions, request.ResponsePartitionLimit), 1));
        string from = request.Cursor?.TopicName ?? string.Empty;
        bool isForAll = request.Topics.Count == 0;

        // Topics that the client may not see must affect neither the pages nor the cursor.
        IEnumerable<string> names = isForAll
            ? image.Topics.ByName.Keys.Where(name => context.SeesTopic?.Invoke(name) != false)
            : request.Topics.Select(topic => topic.Name).Distinct();
        foreach (string name in names.Where(name => string.CompareOrdinal(name, from) >= 0).Order(StringComparer.Ordinal))
        {
            int firstPartition = name == from && request.Cursor is { } cursor ? cursor.PartitionIndex : 0;
            if (!page.TryAdd(name, firstPartition))
            {
                break;
            }
        }

        return page.Response;
    }

    /// <summary>Builds one response, up to the partition limit.</summary>
    private sealed class Page(MetadataImage image, PartitionView view, int limit)
    {
        private int _left = limit;

        public DescribeTopicPartitionsResponse Response { get; } = new();

        /// <summary>Adds the partitions that fit. Returns false if some are left for the next page.</summary>
        public bool TryAdd(string name, int firstPartition)
        {
            if (_left == 0)
            {
                return ContinueAt(name, 0);
            }

            if (!image.Topics.TryGet(name, out TopicImage? topic))
            {
                Response.Topics.Add(Unknown(name));
                return true;
            }

            int end = (int)Math.Min(topic.Partitions.Length, (long)firstPartition + _left);
            var described = new DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic
            {
                Name = name,
                TopicId = topic.Id,
                IsInternal = topic.IsInternal,
                TopicAuthorizedOperations = AuthorizedOperations.Topic,
            };
            for (int i = firstPartition; i < end; i++)
            {
                described.Partitions.Add(Describe(name, i, topic.Partitions[i]));
                _left--;
            }

            Response.Topics.Add(described);
            return end >= topic.Partitions.Length || ContinueAt(name, end);
        }

        private static DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic Unknown(string name) => new()
        {
            ErrorCode = TopicName.IsValid(name) ? ErrorCode.UnknownTopicOrPartition : ErrorCode.InvalidTopicException,
            Name = name,
            IsInternal = TopicName.IsInternal(name),
            TopicAuthorizedOperations = AuthorizedOperations.Topic,
        };

        private bool ContinueAt(string topic, int partition)
        {
            Response.NextCursor = new DescribeTopicPartitionsResponse.Cursor { TopicName = topic, PartitionIndex = partition };
            return false;
        }

        private DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition Describe(
            string topic, int index, PartitionRegistration partition) => new()
            {
                PartitionIndex = index,
                LeaderId = view.IsReachable(partition.Leader) && !view.IsSuspended(topic, index)
                    ? partition.Leader
                    : PartitionRegistration.NoLeader,
                LeaderEpoch = partition.LeaderEpoch,
                ReplicaNodes = view.Share(partition.Replicas),
                IsrNodes = view.Share(partition.Isr),
                EligibleLeaderReplicas = view.Share(partition.EligibleLeaderReplicas),
                LastKnownElr = view.Share(partition.LastKnownElr),
                OfflineReplicas = view.OfflineReplicas(partition),
            };
    }
}
