using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Partitions;

/// <summary>kafka-leader-election.</summary>
internal static class LeaderElectionTool
{
    public static Command Declare() => new(Dialect.Jopt, "Elects the leaders of partitions.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.CommandConfig(),
            Connection.OldCommandConfig("admin.config"),
            Option.Value("election-type", "TYPE", "preferred for the first replica; unclean for any replica of a partition without a leader, which can lose records")
                .Suggests("preferred", "unclean"),
            Option.Value("topic", "TOPIC", "the topic of --partition"),
            Option.Value("partition", "N", "one partition of --topic"),
            Option.Flag("all-topic-partitions", "all partitions that need an election"),
            Option.Value("path-to-json-file", "FILE", """the partitions, as {"partitions":[{"topic":"orders","partition":0}]}"""),
            Option.Output(),
            Connection.ZooKeeper(),
        ],
        OnFailure = Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        List<TopicPartition>? partitions = Select(run);
        string text = run.Arguments.Text("election-type")!, type = text.ToUpperInvariant();
        var request = new ElectLeadersRequest
        {
            ElectionType = type switch { "PREFERRED" => 0, "UNCLEAN" => 1, _ => throw new UsageException($"Cannot parse argument '{text}' of option election-type") },
            TopicPartitions = partitions?.GroupBy(each => each.Topic)
                .Select(topic => new ElectLeadersRequest.TopicPartitionsData { Topic = topic.Key, Partitions = [.. topic.Select(each => each.Partition)] }).ToList(),
        };
        Dictionary<string, string> properties = run.ClientProperties();
        if (!properties.ContainsKey("request.timeout.ms") && properties.TryAdd("default.api.timeout.ms", "30000"))
        {
            properties["request.timeout.ms"] = "15000";
        }

        KafkaClient client = await run.ConnectAsync(properties);
        request.TimeoutMs = client.RequestTimeoutMs;
        ElectLeadersResponse response = await client.SendAsync(Destination.Controller, request);
        ToolException.ThrowIfError(response.ErrorCode);
        return Print(run, type, response);
    }

    private static int Print(ToolRun run, string type, ElectLeadersResponse response)
    {
        List<string> elected = [], unchanged = [], failures = [];
        foreach (ElectLeadersResponse.ReplicaElectionResult topic in response.ReplicaElectionResults.OrderBy(each => each.Topic, StringComparer.Ordinal))
        {
            foreach (ElectLeadersResponse.PartitionResult result in topic.PartitionResult.OrderBy(each => each.PartitionId))
            {
                string name = $"{topic.Topic}-{result.PartitionId}";
                ToolException? error = result.ErrorCode is ErrorCode.None or ErrorCode.ElectionNotNeeded ? null : ToolException.Of(result.ErrorCode, result.ErrorMessage);
                (error is not null ? failures : result.ErrorCode == ErrorCode.None ? elected : unchanged).Add(error is null ? name : $"{name}: {error.WithClass}");
                run.Print(text: null, new() { ["topic"] = topic.Topic, ["partition"] = result.PartitionId, ["elected"] = result.ErrorCode == ErrorCode.None, ["error"] = error?.Message });
            }
        }

        run.Out.Print(elected.Count == 0 ? "" : $"Successfully completed leader election ({type}) for partitions {string.Join(", ", elected)}\n");
        run.Out.Print(unchanged.Count == 0 ? "" : $"Valid replica already elected for partitions {string.Join(", ", unchanged)}\n");
        failures.ForEach(failure => run.Out.WriteLine($"Error completing leader election ({type}) for partition: {failure}"));
        return failures.Count == 0 ? 0 : throw new ToolException($"{failures.Count} replica(s) could not be elected");
    }

    /// <summary>The partitions that the options name; null for all.</summary>
    private static List<TopicPartition>? Select(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string[] required = ["bootstrap-server", "election-type"], missing = Array.FindAll(required, name => !arguments.Has(name));
        string? problem = missing.Length > 0 ? $"Missing required option(s): {string.Join(", ", missing)}"
            : arguments.Count("topic", "all-topic-partitions", "path-to-json-file") != 1
            ? "One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file"
            : arguments.Count("topic", "partition") != 1 ? null
            : arguments.Has("topic") ? "Missing required option(s): partition" : "Option partition is only allowed if topic is used";
        if (problem is not null)
        {
            throw new UsageException(problem);
        }

        if (!arguments.Has("path-to-json-file"))
        {
            return arguments.Text("topic") is { } topic ? [new(topic, arguments.Int("partition")!.Value)] : null;
        }

        List<TopicPartition> partitions = JsonFile.ReadList(run, "path-to-json-file", "partitions")?.ConvertAll(JsonFile.AsPartition)
            ?? throw new ToolException("Replica election data is missing \"partitions\" field");
        JsonFile.RefuseDuplicates(partitions.Select(partition => partition.ToString()), "Replica election data contains duplicate partitions: [{0}]");
        return partitions;
    }

    private static int Report(ToolRun run, ToolException error)
    {
        if (error.Error is ErrorCode.RequestTimedOut or ErrorCode.ClusterAuthorizationFailed)
        {
            string line = error.Error == ErrorCode.RequestTimedOut ? "Timeout waiting for election results" : "Not authorized to perform leader election";
            run.Out.WriteLine(line);
            run.Error.WriteLine(line);
        }

        return AdminCalls.Report(run, error);
    }
}
