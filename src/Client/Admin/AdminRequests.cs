using Compat.Client.Cluster;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Client.Admin;

/// <summary>Admin calls that several callers share. Any other call is one <c>SendAsync</c> with its request.</summary>
public static class AdminRequests
{
    /// <summary>Creates a topic. A count of -1 takes the broker's default, from Kafka 2.4 on.</summary>
    public static async Task CreateTopicAsync(
        this KafkaClient client,
        string name,
        int partitions = -1,
        short replicationFactor = -1,
        IReadOnlyDictionary<string, string>? settings = null,
        CancellationToken cancellation = default)
    {
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = replicationFactor,
            Configs = [.. settings?.Select(setting => new CreateTopicsRequest.CreatableTopicConfig { Name = setting.Key, Value = setting.Value }) ?? []],
        };
        CreateTopicsResponse response = await client.SendAsync(Destination.Controller, new CreateTopicsRequest { Topics = [topic], TimeoutMs = client.RequestTimeoutMs }, cancellation);
        client.Metadata.Invalidate(name);
        response.Topics.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, $"Topic {name} cannot be created", result.ErrorMessage));
    }

    /// <summary>Deletes topics, and returns the result for each.</summary>
    public static async Task<List<DeleteTopicsResponse.DeletableTopicResult>> DeleteTopicsAsync(
        this KafkaClient client, IReadOnlyCollection<string> names, CancellationToken cancellation = default)
    {
        // Version 6 only adds deletion by id.
        var request = new DeleteTopicsRequest { TopicNames = [.. names], TimeoutMs = client.RequestTimeoutMs };
        DeleteTopicsResponse response = await client.SendAsync(Destination.Controller, client.Request(request, maxVersion: 5), errorOf: null, cancellation);
        request.TopicNames.ForEach(client.Metadata.Invalidate);
        return response.Responses;
    }

    /// <summary>The groups of all brokers. State and type are empty before Kafka 2.6 and 3.8.</summary>
    public static Task<List<ListGroupsResponse.ListedGroup>> ListGroupsAsync(
        this KafkaClient client, CancellationToken cancellation = default) => ListGroupsAsync(client, onFailure: null, cancellation);

    /// <summary>With <paramref name="onFailure"/>, a broker that fails is reported there and left out.</summary>
    internal static async Task<List<ListGroupsResponse.ListedGroup>> ListGroupsAsync(
        KafkaClient client, Action<int, KafkaException>? onFailure, CancellationToken cancellation)
    {
        await client.DescribeTopicsAsync([], cancellation);
        Dictionary<int, Task<ListGroupsResponse>> calls = client.Metadata.Brokers.Keys.Order()
            .ToDictionary(id => id, id => client.SendAsync(new Destination.Broker(id), new ListGroupsRequest(), cancellation));
        List<ListGroupsResponse.ListedGroup> groups = [];
        foreach ((int broker, Task<ListGroupsResponse> call) in calls)
        {
            ListGroupsResponse response;
            try
            {
                response = await call;
                KafkaException.ThrowIfError(response.ErrorCode, $"the groups of broker {broker}");
            }
            catch (KafkaException e) when (onFailure is not null)
            {
                onFailure(broker, e);
                continue;
            }

            groups.AddRange(response.Groups);

            // A later request for one of these groups needs no FindCoordinator.
            if (client.Metadata.Brokers.GetValueOrDefault(broker) is { } endpoint)
            {
                response.Groups.ForEach(group => client.Metadata.Update(Destination.Group(group.GroupId), broker, endpoint));
            }
        }

        // Two brokers may list a group that is moving.
        return [.. groups.DistinctBy(group => group.GroupId)];
    }

    /// <summary>Deletes the records of each partition before an offset. The offset -1 means the high watermark.</summary>
    public static Task<Dictionary<TopicPartition, PartitionResult<DeleteRecordsResponse.DeleteRecordsPartitionResult>>> DeleteRecordsAsync(
        this KafkaClient client, IEnumerable<TopicPartition> partitions, Func<TopicPartition, long> offsetOf, CancellationToken cancellation = default)
    {
        return client.SendToLeadersAsync(partitions, topics => client.Request(Build(topics)), Split, cancellation);

        DeleteRecordsRequest Build(ILookup<string, TopicPartition> topics)
        {
            // The broker may wait for a stopped replica. Its error must arrive before this client gives up on the connection.
            var request = new DeleteRecordsRequest { TimeoutMs = client.RequestTimeoutMs / 2 };
            request.Topics.AddRange(topics.Select(topic => new DeleteRecordsRequest.DeleteRecordsTopic
            {
                Name = topic.Key,
                Partitions = [.. topic.Select(each => new DeleteRecordsRequest.DeleteRecordsPartition { PartitionIndex = each.Partition, Offset = offsetOf(each) })],
            }));
            return request;
        }

        static IEnumerable<PartitionResult<DeleteRecordsResponse.DeleteRecordsPartitionResult>> Split(DeleteRecordsResponse response) =>
            from topic in response.Topics
            from partition in topic.Partitions
            select new PartitionResult<DeleteRecordsResponse.DeleteRecordsPartitionResult>(new(topic.Name, partition.PartitionIndex), partition.ErrorCode, partition);
    }

    /// <summary>The active producers of partitions, according to their leaders or to one broker.</summary>
    public static async Task<Dictionary<TopicPartition, PartitionResult<DescribeProducersResponse.PartitionResponse>>> DescribeProducersAsync(
        this KafkaClient client, List<TopicPartition> partitions, int? broker = null, CancellationToken cancellation = default)
    {
        return broker is { } id && partitions.Count > 0
            ? Split(await client.SendAsync(new Destination.Broker(id), Build(partitions.ToLookup(each => each.Topic)), cancellation)).ToDictionary(result => result.Partition)
            : await client.SendToLeadersAsync(partitions, topics => client.Request(Build(topics)), Split, cancellation);

        static DescribeProducersRequest Build(ILookup<string, TopicPartition> topics) =>
            new() { Topics = [.. topics.Select(topic => new DescribeProducersRequest.TopicRequest { Name = topic.Key, PartitionIndexes = [.. topic.Select(each => each.Partition)] })] };

        static IEnumerable<PartitionResult<DescribeProducersResponse.PartitionResponse>> Split(DescribeProducersResponse response) => response.Topics.SelectMany(
            topic => topic.Partitions.Select(each => new PartitionResult<DescribeProducersResponse.PartitionResponse>(new(topic.Name, each.PartitionIndex), each.ErrorCode, each)));
    }
}
