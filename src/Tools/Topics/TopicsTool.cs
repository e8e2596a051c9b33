using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Topics;

/// <summary>kafka-topics.</summary>
internal static class TopicsTool
{
    public static Command Declare() => new(Dialect.Jopt, "Creates, lists, describes, extends and deletes topics.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.CommandConfig(),
            Option.Flag("create", "create a topic"),
            Option.Flag("list", "print the names of topics"),
            Option.Flag("describe", "print the settings and partitions of topics"),
            Option.Flag("alter", "add partitions to topics"),
            Option.Flag("delete", "delete topics"),
            Option.Value("topic", "TOPIC", "the topic; except with --create, a regular expression that must match the whole name"),
            Option.Value("topic-id", "ID", "with --describe, the topic with this id"),
            Option.Value("partitions", "N", "the number of partitions; default: the broker's num.partitions"),
            Option.Value("replication-factor", "N", "the number of replicas of each partition; default: the broker's default.replication.factor"),
            Option.Value("replica-assignment", "LIST", "the brokers of each partition, such as 1:2,2:3 for two partitions with two replicas"),
            Option.Value("config", "NAME=VALUE", "a setting of the new topic").Repeated(),
            Option.Value("delete-config", "NAME", "has no effect; use kafka-configs"),
            Option.Flag("if-exists", "with --alter, --delete or --describe, succeed if the topic does not exist"),
            Option.Flag("if-not-exists", "with --create, succeed if the topic exists"),
            Option.Flag("exclude-internal", "leave out internal topics such as __consumer_offsets"),
            Option.Flag("under-replicated-partitions", "describe only partitions with a replica that is out of sync"),
            Option.Flag("unavailable-partitions", "describe only partitions without a leader"),
            Option.Flag("under-min-isr-partitions", "describe only partitions with fewer in-sync replicas than min.insync.replicas"),
            Option.Flag("at-min-isr-partitions", "describe only partitions with exactly min.insync.replicas in-sync replicas"),
            Option.Flag("topics-with-overrides", "describe only topics with settings that are not defaults, without their partitions"),
            Option.Value("partition-size-limit-per-response", "N", "the most partitions to request at once").Default("2000"),
            Option.Output(),
            Connection.ZooKeeper(),
            Option.Removed("force", "leave it out"),
            Option.Removed("disable-rack-aware", "leave it out"),
        ],
        OnFailure = Report,
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(run);
        KafkaClient client = await run.ConnectAsync();
        run.Call = arguments.Has("create") ? "createTopics" : "listTopics";
        await (arguments.Has("create") ? CreateAsync(run, client)
            : arguments.Has("list") ? ListAsync(run, client)
            : arguments.Has("describe") ? TopicDescriptions.PrintAsync(run, client, await SelectAsync(run, client))
            : arguments.Has("alter") ? AlterAsync(run, client)
            : DeleteAsync(run, client));
        return 0;
    }

    private static int Report(ToolRun run, ToolException failure)
    {
        // Kafka prints its line on stdout only once it has a client.
        if (run.Call is null)
        {
            return run.Fail(failure);
        }

        run.Out.WriteLine($"Error while executing topic command : {failure.Message}");
        run.LogError(failure.WithClass);
        return 1;
    }

    private static void Check(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string[] actions = ["create", "list", "describe", "alter", "delete"];
        if (arguments.Count(actions) != 1)
        {
            throw new UsageException("Command must include exactly one action: --list, --describe, --create, --alter or --delete");
        }

        if (arguments.Has("delete-config"))
        {
            run.Error.WriteLine("delete-config option is no longer supported and deprecated since version 4.0. The config will be fully removed in future releases.");
        }

        if (!arguments.Has("bootstrap-server"))
        {
            throw new UsageException("--bootstrap-server must be specified");
        }

        if (arguments.Count("describe", "if-exists") == 2 && arguments.Count("topic", "topic-id") == 0)
        {
            throw new UsageException("--topic or --topic-id is required to describe a topic");
        }

        arguments.Require(arguments.Count("list", "describe") == 0 ? ["topic"] : []);
        if (arguments.Count("alter", "config") == 2)
        {
            throw new UsageException(
                "Option combination \"[[config], [bootstrap-server]]\" can't be used with option \"[alter]\" (To alter topic configurations, the kafka-configs tool can be used.)");
        }

        arguments.Require(arguments.Has("alter") ? ["partitions"] : []);
        OnlyWith("config", "create");
        OnlyWith("partitions", "create", "alter");
        OnlyWith("replication-factor", "create");
        OnlyWith("replica-assignment", "create", "alter");
        arguments.Exclude("replica-assignment", arguments.Has("create") ? ["partitions", "replication-factor"] : []);
        foreach (string filter in TopicDescriptions.PartitionFilters)
        {
            OnlyWith(filter, "describe");
            arguments.Exclude(filter, "topics-with-overrides");
        }

        OnlyWith("topics-with-overrides", "describe");
        OnlyWith("if-exists", "alter", "delete", "describe");
        OnlyWith("if-not-exists", "create");
        OnlyWith("exclude-internal", "list", "describe");

        void OnlyWith(string option, params string[] allowed) => arguments.Exclude(option, [.. actions.Except(allowed)]);
    }

    private static async Task CreateAsync(ToolRun run, KafkaClient client)
    {
        ParsedArguments arguments = run.Arguments;
        string name = arguments.Text("topic")!;
        (int? partitions, int? replicas) = (arguments.Int("partitions"), arguments.Int("replication-factor"));
        List<List<int>> assignment = ParseAssignment(arguments.Text("replica-assignment"));
        Dictionary<string, string> settings = [];
        foreach (string[] parts in arguments.All("config").Select(text => text.TrimEnd('=').Split('=', StringSplitOptions.TrimEntries)))
        {
            settings[parts[0]] = parts.Length == 2
                ? parts[1]
                : throw new ToolException("requirement failed: Invalid topic config: all configs to be added must be in the format \"key=val\".");
        }

        if (name.AsSpan().ContainsAny('.', '_'))
        {
            run.Out.WriteLine("WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. "
                + "To avoid issues it is best to use either, but not both.");
        }

        if (replicas is < 1 or > short.MaxValue || partitions < 1)
        {
            throw new ToolException(replicas is < 1 or > short.MaxValue
                ? "The replication factor must be between 1 and 32767 inclusive"
                : "The partitions must be greater than 0");
        }

        ToolException.ThrowIfError(name.Length == 0 ? ErrorCode.InvalidTopicException : ErrorCode.None, "The given topic name '' cannot be represented in a request.");
        var topic = new CreateTopicsRequest.CreatableTopic
        {
            Name = name,
            NumPartitions = partitions ?? -1,
            ReplicationFactor = (short)(replicas ?? -1),
            Assignments = [.. assignment.Select((brokers, index) => new CreateTopicsRequest.CreatableReplicaAssignment { PartitionIndex = index, BrokerIds = brokers })],
            Configs = [.. settings.Select(setting => new CreateTopicsRequest.CreatableTopicConfig { Name = setting.Key, Value = setting.Value })],
        };
        CreateTopicsResponse response = await SendCreationAsync(client, topic);
        foreach (CreateTopicsResponse.CreatableTopicResult result in response.Topics.Where(each => each.ErrorCode != ErrorCode.TopicAlreadyExists || !arguments.Has("if-not-exists")))
        {
            ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage);
            await WaitUntilVisibleAsync(client, [name], created => created.Error != ErrorCode.UnknownTopicOrPartition);
            run.Print($"Created topic {name}.", new() { ["topic"] = name });
        }
    }

    internal static async Task<CreateTopicsResponse> SendCreationAsync(KafkaClient client, CreateTopicsRequest.CreatableTopic topic)
    {
        const short FirstWithDefaults = 4;
        var request = new CreateTopicsRequest { Topics = [topic], TimeoutMs = client.RequestTimeoutMs };
        bool needsDefaults = topic.Assignments.Count == 0 && (topic.NumPartitions < 0 || topic.ReplicationFactor < 0);
        if (!needsDefaults)
        {
            return await client.SendAsync(Destination.Controller, request);
        }

        try
        {
            return await client.SendAsync(Destination.Controller, client.Request(request, minVersion: FirstWithDefaults));
        }
        catch (KafkaException e) when (e.Error == ErrorCode.UnsupportedVersion)
        {
            throw new ToolException("Brokers before Kafka 2.4 apply no default counts. Add --partitions and --replication-factor.");
        }
    }

    private static async Task ListAsync(ToolRun run, KafkaClient client)
    {
        var table = new Table(TableLayout.List, new Column("topic"), new Column("partitionCount"), new Column("internal"));
        (await SelectAsync(run, client)).ForEach(topic => table.Add(topic.Name, topic.Partitions.Count, topic.IsInternal));
        run.Print(table);
        if (table.Count == 0 && !run.IsJson)
        {
            run.Out.WriteLine();
        }
    }

    private static async Task AlterAsync(ToolRun run, KafkaClient client)
    {
        int count = run.Arguments.Int("partitions")!.Value;
        List<List<int>> assignment = ParseAssignment(run.Arguments.Text("replica-assignment"));
        var request = new CreatePartitionsRequest { TimeoutMs = client.RequestTimeoutMs };
        foreach (TopicMetadata topic in await SelectAsync(run, client))
        {
            request.Topics.Add(new()
            {
                Name = topic.Name,
                Count = count,
                Assignments = assignment.Count == 0
                    ? null
                    : [.. assignment.Skip(topic.Partitions.Count).Select(brokers => new CreatePartitionsRequest.CreatePartitionsAssignment { BrokerIds = brokers })],
            });
        }

        run.Call = "createPartitions";
        if (request.Topics.Count > 0)
        {
            (await client.SendAsync(Destination.Controller, request)).Results.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
            await WaitUntilVisibleAsync(client, request.Topics.ConvertAll(topic => topic.Name), topic => topic.Partitions.Count >= count);
        }
    }

    private static async Task DeleteAsync(ToolRun run, KafkaClient client)
    {
        List<string> names = (await SelectAsync(run, client)).ConvertAll(topic => topic.Name);
        run.Call = "deleteTopics";
        if (names.Count > 0)
        {
            (await client.DeleteTopicsAsync(names)).ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
            await WaitUntilVisibleAsync(client, names, topic => topic.Error != ErrorCode.None);
        }
    }

    /// <summary>Brokers learn of a change after the controller. A script's next command starts within milliseconds, and should see the change.</summary>
    private static async Task WaitUntilVisibleAsync(KafkaClient client, List<string> names, Predicate<TopicMetadata> isChanged)
    {
        const int Attempts = 50, PauseMs = 10;
        try
        {
            for (int attempt = 0; attempt < Attempts && !(await client.RefreshOnceAsync(names, create: false)).TrueForAll(isChanged); attempt++)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(PauseMs), client.Time);
            }
        }
        catch (KafkaException)
        {
            // The change itself has succeeded.
        }
    }

    /// <summary>The topics that the options name, sorted.</summary>
    private static async Task<List<TopicMetadata>> SelectAsync(ToolRun run, KafkaClient client)
    {
        ParsedArguments arguments = run.Arguments;
        Uuid id = arguments.Has("describe") && arguments.Text("topic-id") is { } text ? ParseId(text) : Uuid.Zero;
        string? name = id == Uuid.Zero ? arguments.Text("topic") : null;
        Func<string, bool> isMatch = name is null ? _ => true : JavaText.TopicFilter(name);
        List<TopicMetadata> topics = await client.DescribeTopicsAsync(null);
        topics.RemoveAll(topic => (id != Uuid.Zero && topic.Id != id) || !isMatch(topic.Name) || (topic.IsInternal && arguments.Has("exclude-internal")));
        topics.Sort((one, other) => string.CompareOrdinal(one.Name, other.Name));
        return topics.Count > 0 || arguments.Count("list", "if-exists") > 0 || (id == Uuid.Zero && string.IsNullOrEmpty(name))
            ? topics
            : throw new ToolException($"{(name is null ? $"TopicId '{id}'" : $"Topic '{name}'")} does not exist as expected");
    }

    private static Uuid ParseId(string text) => Uuid.TryParse(text, out Uuid id) ? id : throw new ToolException(text.Length > 24
        ? $"Input string with prefix `{text[..24]}` is too long to be decoded as a base64 UUID"
        : $"Input string `{text}` decoded as {text.Length * 3 / 4} bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID");

    private static List<List<int>> ParseAssignment(string? text)
    {
        List<List<int>> partitions = [];
        foreach (string partition in string.IsNullOrEmpty(text) ? [] : text.TrimEnd(',').Split(','))
        {
            List<int> brokers = [.. partition.Split(':', StringSplitOptions.TrimEntries).Select(JavaText.ParseInt)];
            if (brokers.Where((broker, index) => brokers.IndexOf(broker) < index).Distinct().ToList() is [_, ..] repeated)
            {
                throw new ToolException($"Partition replica lists may not contain duplicate entries: {string.Join(',', repeated)}", "org.apache.kafka.tools.AdminCommandFailedException");
            }

            partitions.Add(partitions.Count == 0 || brokers.Count == partitions[0].Count ? brokers : throw new ToolException(
                $"Partition {partitions.Count} has different replication factor: [{string.Join(", ", brokers)}]", "org.apache.kafka.tools.AdminOperationException"));
        }

        return partitions;
    }
}
