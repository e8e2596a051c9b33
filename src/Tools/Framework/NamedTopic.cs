using Compat.Client.Cluster;
using Compat.Wire;

namespace Compat.Tools.Framework;

/// <summary>Finds the topic and the partition that a short command names.</summary>
internal static class NamedTopic
{
    public static async Task<TopicMetadata> RequireAsync(KafkaClient client, string name, CancellationToken cancellation) =>
        await client.FindTopicAsync(name, cancellation)
        ?? throw new ToolException($"topic {name} does not exist") { Advice = "compat look lists the topics." };

    public static List<TopicPartition> PartitionsOf(TopicMetadata topic, int? partition)
    {
        if (partition is not { } only)
        {
            return topic.TopicPartitions();
        }

        return topic.Has(only)
            ? [new TopicPartition(topic.Name, only)]
            : throw new ToolException($"topic {topic.Name} has no partition {only}; its last one is {topic.Partitions.Count - 1}");
    }
}
