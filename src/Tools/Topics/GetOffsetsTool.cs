using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Topics;

/// <summary>kafka-get-offsets.</summary>
internal static class GetOffsetsTool
{
    /// <summary>The names of the timestamps -1, -2 and so on.</summary>
    private static string[] SpecialTimes => ["latest", "earliest", "max-timestamp", "earliest-local", "latest-tiered", "earliest-pending-upload"];

    public static Command Declare() => new(Dialect.Jopt, "Prints the offsets of partitions: the first, the end, or the first after a time.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer().Required(),
            Connection.CommandConfig(),
            Option.Value("topic", "TOPIC", "a regular expression that must match the whole name; default: all topics"),
            Option.Value("partitions", "LIST", "partition numbers, separated by commas; default: all"),
            Option.Value("topic-partitions", "LIST", "rules such as orders:0,pay.*:1-3,carts:5-, where a range excludes its upper end"),
            Option.Value("time", "TIME", $"milliseconds since 1970, or -1 to -6 for {string.Join(", ", SpecialTimes)}, or one of these names").Default("latest").Suggests(SpecialTimes),
            Option.Flag("exclude-internal-topics", "leave out internal topics such as __consumer_offsets"),
            Option.Output(),
            Connection.BrokerList(),
        ],
        DescribeParseError = error => $"Error occurred: {error.Message}",
        OnFailure = (run, error) => run.Fail($"Error occurred: {error.Summary()}"),
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Has("topic-partitions") && arguments.Count("topic", "partitions") > 0)
        {
            throw new ToolException("--topic-partitions cannot be used with --topic or --partitions", ToolException.Terse);
        }

        long timestamp = ParseTime(arguments.Text("time")!);
        Predicate<TopicPartition>[] rules = arguments.Text("topic-partitions") is { } list
            ? Array.ConvertAll(list.TrimEnd(',').Split(','), ParseRule)
            : [RuleOf(arguments.Text("topic") ?? ".*", arguments.Text("partitions") ?? "")];
        KafkaClient client = await run.ConnectAsync();
        run.Call = "listTopics";
        List<TopicPartition> partitions = [];
        foreach (TopicMetadata topic in (await client.DescribeTopicsAsync(null)).Where(topic => !topic.IsInternal || !arguments.Has("exclude-internal-topics")))
        {
            partitions.AddRange(topic.TopicPartitions().FindAll(partition => Array.Exists(rules, rule => rule(partition))));
        }

        if (partitions.Count == 0)
        {
            throw new ToolException("Could not match any topic-partitions with the specified filters", ToolException.Terse);
        }

        run.Call = "listOffsets";
        int exitCode = 0;
        foreach (var result in (await client.ListOffsetsAsync(partitions, timestamp)).Values.OrderBy(result => result.Partition.ToString(), StringComparer.Ordinal))
        {
            (string topic, int partition) = (result.Partition.Topic, result.Partition.Partition);
            if (result.Error != ErrorCode.None)
            {
                run.Error.WriteLine($"Skip getting offsets for topic-partition {result.Partition} due to error: {ToolException.Of(result.Error).WithClass}");
                exitCode = run.LenientExitCode;
            }
            else if (result.Value!.Offset is >= 0 and var offset)
            {
                run.Print($"{topic}:{partition}:{offset}", new() { ["topic"] = topic, ["partition"] = partition, ["offset"] = offset });
            }
        }

        return exitCode;
    }

    private static long ParseTime(string text) => Array.IndexOf(SpecialTimes, text) is >= 0 and var index ? -1 - index : JavaText.TryParse(text) ?? throw new ToolException(
        $"Malformed time argument {text}. Please use {string.Join(" / ", SpecialTimes.Select((name, i) => $"{-1 - i} or {name}"))}, or a specified long format timestamp", ToolException.Terse);

    private static Predicate<TopicPartition> RuleOf(string topics, string partitions)
    {
        Func<string, bool> isMatch = JavaText.TopicFilter(topics);
        int[] indexes = partitions.Length == 0 ? [] : Array.ConvertAll(partitions.TrimEnd(',').Split(','), text => (int?)JavaText.TryParse(text, int.MinValue, int.MaxValue)
            ?? throw new ToolException($"--partitions expects a comma separated list of numeric partition ids, but received: {partitions}", ToolException.Terse));
        return partition => isMatch(partition.Topic) && (indexes.Length == 0 || indexes.Contains(partition.Partition));
    }

    /// <summary>TOPIC, TOPIC:N or TOPIC:FROM-UNTIL, where each part may be empty.</summary>
    private static Predicate<TopicPartition> ParseRule(string rule)
    {
        string[] parts = rule.Split(':');
        string[] ends = parts[1..] is [var range] ? range.Split('-') : [""];
        if (parts.Length > 2 || ends.Length > 2 || Array.Exists(ends, end => !end.All(char.IsAsciiDigit)))
        {
            throw new ToolException($"{ToolException.Terse}: Invalid rule specification: {rule}", "java.lang.RuntimeException");
        }

        Func<string, bool> isMatch = JavaText.TopicFilter(parts[0].Length == 0 ? ".*" : parts[0]);
        int first = ends[0].Length == 0 ? 0 : JavaText.ParseInt(ends[0]);
        int last = ends[^1].Length == 0 ? int.MaxValue : JavaText.ParseInt(ends[^1]) - (ends.Length - 1);
        return partition => isMatch(partition.Topic) && partition.Partition >= first && partition.Partition <= last;
    }
}
