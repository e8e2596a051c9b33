using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Groups;

/// <summary>The partitions that arguments such as "orders" and "orders:0,1" name.</summary>
/// <param name="Partitions">The partitions, ordered. Those that were named by number may not exist.</param>
/// <param name="Failed">The whole topics whose partitions are unknown.</param>
internal sealed record TopicSelection(List<TopicPartition> Partitions, List<TopicMetadata> Failed)
{
    public static async Task<TopicSelection> ReadAsync(KafkaClient client, IReadOnlyList<string> arguments)
    {
        List<TopicPartition> partitions = [.. arguments.Where(HasNumbers).SelectMany(Parse)];
        List<string> names = [.. arguments.Where(argument => !HasNumbers(argument)).Distinct()];
        List<TopicMetadata> topics = names.Count == 0 ? [] : await client.DescribeTopicsAsync(names);
        partitions.AddRange(topics.SelectMany(topic => topic.TopicPartitions()));
        return new TopicSelection(partitions.Sorted(), topics.FindAll(topic => topic.Error != ErrorCode.None));
    }

    /// <summary>Throws unless every partition exists and has a leader.</summary>
    public async Task CheckAsync(KafkaClient client)
    {
        List<TopicMetadata> topics = [.. Failed, .. Partitions.Count == 0 ? [] : await client.DescribeTopicsAsync([.. Partitions.Select(each => each.Topic).Distinct()])];
        if (topics.Find(topic => topic.Error != ErrorCode.None) is { } failed)
        {
            throw new ToolException(JavaText.MessageOf(failed.Error), JavaText.ExceptionOf(failed.Error)) { Advice = $"The error concerns the topic {failed.Name}." };
        }

        Dictionary<string, TopicMetadata> byName = topics.ToDictionary(topic => topic.Name);
        Refuse(Partitions.FindAll(each => !byName[each.Topic].Has(each.Partition)), "do not exist", ErrorCode.UnknownTopicOrPartition);
        Refuse(Partitions.FindAll(each => byName[each.Topic].LeaderOf(each.Partition) is null), "have no leader", ErrorCode.LeaderNotAvailable);
    }

    private static void Refuse(List<TopicPartition> partitions, string problem, ErrorCode error)
    {
        if (partitions.Count > 0)
        {
            throw new ToolException($"The partitions \"{string.Join(',', partitions)}\" {problem}", JavaText.ExceptionOf(error));
        }
    }

    private static bool HasNumbers(string argument) => argument.Contains(':', StringComparison.Ordinal);

    private static IEnumerable<TopicPartition> Parse(string argument) => argument.TrimEnd(':').Split(':') is [var topic, var numbers]
        ? numbers.TrimEnd(',').Split(',').Select(number => new TopicPartition(
            topic, (int)(JavaText.TryParse(number, int.MinValue, int.MaxValue) ?? throw new UsageException($"Invalid partition '{number}' specified in topic arg '{argument}''"))))
        : throw new UsageException($"Invalid topic arg '{argument}', expected topic name and partitions");
}
