using Compat.Client.Cluster;
using Compat.Tools.Configs;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using Move = Compat.Wire.Messages.ListPartitionReassignmentsResponse.OngoingPartitionReassignment;
using Partition = Compat.Wire.Messages.DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponsePartition;

namespace Compat.Tools.Topics;

/// <summary><c>kafka-topics --describe</c>.</summary>
internal static class TopicDescriptions
{
    private const sbyte DefaultSource = 5;

    // The settings of a topic take about 2 kB in a response.
    private const int TopicsPerRequest = 500;

    public static string[] PartitionFilters => ["under-replicated-partitions", "under-min-isr-partitions", "at-min-isr-partitions", "unavailable-partitions"];

    public static async Task PrintAsync(ToolRun run, KafkaClient client, List<TopicMetadata> topics)
    {
        if (topics.Count == 0)
        {
            return;
        }

        run.Call = "describeTopics";
        Dictionary<string, List<Partition>> partitions = await PartitionsAsync(run, client, topics);
        Dictionary<string, Move> moves = await MovesAsync(client);
        foreach (TopicMetadata[] chunk in topics.Where(topic => partitions.ContainsKey(topic.Name)).Chunk(TopicsPerRequest))
        {
            DescribeConfigsResponse response = await client.SendAsync(Destination.Any, ConfigRequests.OfTopics(chunk.Select(topic => topic.Name)));
            var settings = response.Results.ToDictionary(result => result.ResourceName);
            foreach (TopicMetadata topic in chunk)
            {
                DescribeConfigsResponse.DescribeConfigsResult result = settings[topic.Name];
                ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage);
                Print(run, client, topic, result.Configs, [.. partitions[topic.Name].OrderBy(partition => partition.PartitionIndex)], moves);
            }
        }
    }

    private static void Print(
        ToolRun run, KafkaClient client, TopicMetadata topic, List<DescribeConfigsResponse.DescribeConfigsResourceResult> settings, List<Partition> partitions, Dictionary<string, Move> moves)
    {
        ParsedArguments arguments = run.Arguments;
        var overrides = settings.Where(setting => setting.ConfigSource != DefaultSource).OrderBy(setting => setting.Name, StringComparer.Ordinal)
            .ToDictionary(setting => setting.Name, setting => setting.Value);
        int minIsr = JavaText.ParseInt(settings.Find(setting => setting.Name == "min.insync.replicas")?.Value ?? "1");
        bool isFiltered = arguments.Count(PartitionFilters) > 0, onlyOverrides = arguments.Has("topics-with-overrides");
        List<Partition> shown = onlyOverrides ? [] : partitions.FindAll(partition => !isFiltered || IsSelected(partition));
        if (isFiltered ? shown.Count == 0 : onlyOverrides && overrides.Count == 0)
        {
            return;
        }

        int replicationFactor = partitions.Count == 0 ? 0 : ReplicationFactorOf(partitions[0]);
        string heading = $"Topic: {topic.Name}{(topic.Id == Uuid.Zero ? "" : $"\tTopicId: {topic.Id}")}\tPartitionCount: {partitions.Count}\tReplicationFactor: {replicationFactor}"
            + $"\tConfigs: {string.Join(',', overrides.Select(setting => $"{setting.Key}={setting.Value}"))}";
        run.Print(string.Join('\n', shown.Select(LineOf).Prepend(heading).Skip(isFiltered ? 1 : 0)), new()
        {
            ["topic"] = topic.Name,
            ["topicId"] = topic.Id == Uuid.Zero ? null : topic.Id.ToString(),
            ["partitionCount"] = partitions.Count,
            ["replicationFactor"] = replicationFactor,
            ["configs"] = overrides,
            ["partitions"] = shown.Select(JsonOf),
        });

        Move? MoveOf(Partition partition) => moves.GetValueOrDefault($"{topic.Name}-{partition.PartitionIndex}");

        // Replicas that a reassignment is adding do not count, unless it has ended in the meantime.
        int ReplicationFactorOf(Partition partition) => MoveOf(partition) is { } move && partition.ReplicaNodes.Exists(move.AddingReplicas.Concat(move.RemovingReplicas).Contains)
            ? move.Replicas.Count - move.AddingReplicas.Count
            : partition.ReplicaNodes.Count;

        bool IsSelected(Partition partition) =>
            (arguments.Has("under-replicated-partitions") && partition.IsrNodes.Count < ReplicationFactorOf(partition))
            || (arguments.Has("under-min-isr-partitions") && (partition.LeaderId < 0 || partition.IsrNodes.Count < minIsr))
            || (arguments.Has("at-min-isr-partitions") && partition.IsrNodes.Count == minIsr)
            || (arguments.Has("unavailable-partitions") && !client.Metadata.Brokers.ContainsKey(partition.LeaderId));

        string LineOf(Partition partition) =>
            $"\tTopic: {topic.Name}\tPartition: {partition.PartitionIndex}\tLeader: {(partition.LeaderId < 0 ? "none" : partition.LeaderId)}"
            + $"\tReplicas: {TextOf(partition.ReplicaNodes)}\tIsr: {TextOf(partition.IsrNodes)}"
            + (MoveOf(partition) is { } move ? $"\tAdding Replicas: {TextOf(move.AddingReplicas)}\tRemoving Replicas: {TextOf(move.RemovingReplicas)}" : "")
            + $"\tElr: {TextOf(partition.EligibleLeaderReplicas)}\tLastKnownElr: {TextOf(partition.LastKnownElr)}";

        Dictionary<string, object?> JsonOf(Partition partition) => new()
        {
            ["partition"] = partition.PartitionIndex,
            ["leader"] = partition.LeaderId < 0 ? null : partition.LeaderId,
            ["replicas"] = partition.ReplicaNodes,
            ["isr"] = partition.IsrNodes,
            ["addingReplicas"] = MoveOf(partition)?.AddingReplicas ?? [],
            ["removingReplicas"] = MoveOf(partition)?.RemovingReplicas ?? [],
            ["elr"] = partition.EligibleLeaderReplicas,
            ["lastKnownElr"] = partition.LastKnownElr,
        };
    }

    private static string TextOf(List<int>? brokers) => brokers is null ? "N/A" : string.Join(',', brokers);

    /// <summary>Only DescribeTopicPartitions has the eligible leaders. Kafka's tool does without them for an id and for brokers that lack the request.</summary>
    private static async Task<Dictionary<string, List<Partition>>> PartitionsAsync(ToolRun run, KafkaClient client, List<TopicMetadata> topics)
    {
        try
        {
            if (!run.Arguments.Has("topic-id"))
            {
                return await PagesAsync(client, topics, run.Arguments.Int("partition-size-limit-per-response")!.Value);
            }
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            // The metadata has everything else.
        }

        return topics.ToDictionary(topic => topic.Name, topic => topic.Partitions
            .Select(each => new Partition { PartitionIndex = each.PartitionIndex, LeaderId = each.LeaderId, ReplicaNodes = each.ReplicaNodes, IsrNodes = each.IsrNodes }).ToList());
    }

    private static async Task<Dictionary<string, List<Partition>>> PagesAsync(KafkaClient client, List<TopicMetadata> topics, int limit)
    {
        Dictionary<string, List<Partition>> partitions = [];
        var request = new DescribeTopicPartitionsRequest
        {
            Topics = topics.ConvertAll(topic => new DescribeTopicPartitionsRequest.TopicRequest { Name = topic.Name }),
            ResponsePartitionLimit = Math.Max(limit, 1),
        };
        while (true)
        {
            DescribeTopicPartitionsResponse response = await client.SendAsync(Destination.Any, request);

            // A topic may have been deleted since it was listed.
            foreach (DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic topic in response.Topics.Where(each => each.ErrorCode != ErrorCode.UnknownTopicOrPartition))
            {
                ToolException.ThrowIfError(topic.ErrorCode);
                partitions.TryAdd(topic.Name!, []);
                partitions[topic.Name!].AddRange(topic.Partitions);
            }

            if (response.NextCursor is not { } next)
            {
                return partitions;
            }

            request.Cursor = new() { TopicName = next.TopicName, PartitionIndex = next.PartitionIndex };
            request.Topics.RemoveAll(topic => string.CompareOrdinal(topic.Name, next.TopicName) < 0);
        }
    }

    /// <summary>The running reassignments by partition; none if the broker is too old or the user may not see them.</summary>
    private static async Task<Dictionary<string, Move>> MovesAsync(KafkaClient client)
    {
        Dictionary<string, Move> moves = [];
        try
        {
            ListPartitionReassignmentsResponse response = await client.SendAsync(Destination.Controller, new ListPartitionReassignmentsRequest());
            response.Topics.ForEach(topic => topic.Partitions.ForEach(move => moves[$"{topic.Name}-{move.PartitionIndex}"] = move));
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            // Kafka has this request from 2.4 on.
        }

        return moves;
    }
}
