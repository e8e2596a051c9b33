using System.Globalization;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Client.Reading;
using Compat.Schemas.Formats;
using Compat.Tools.Formatting;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-console-consumer, and Confluent's three consumers, which only have another default formatter.</summary>
internal static class ConsoleConsumerTool
{
    private const string OldConfigName = "consumer.config";

    // A little less than the output's buffer, so that a commit follows each write.
    private const int FlushBytes = 60 * 1024;

    public static Command Declare() => Declare("Prints the records of topics.", Formatters.Default);

    public static Command DeclareFor(SchemaType type) =>
        Declare($"Prints {ConfluentClasses.TitleOf(type)} records as JSON, with the schemas of a registry.", ConfluentClasses.Formatter(type));

    private static Command Declare(string description, string formatter) => new(Dialect.Jopt, description, RunAsync)
    {
        FinishesAfterInterrupt = true,
        OnFailure = ConsolePrinter.ReportFailure,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read"),
            Option.Value("include", "REGEX", "read all topics whose whole name matches"),
            Option.Value("group", "GROUP", "join this consumer group, and commit what was printed"),
            Option.Flag("from-beginning", "start at the oldest record instead of the end, unless the group has committed an offset"),
            Option.Value("partition", "N", "read only this partition, without a group"),
            Option.Value("offset", "OFFSET", "with --partition, where to start: a number, earliest or latest (default)").Suggests("earliest", "latest"),
            Option.Value("isolation-level", "LEVEL", "read_committed hides open and aborted transactions; default: read_uncommitted").Suggests("read_committed", "read_uncommitted"),
            Option.Flag("skip-message-on-error", "continue after a record that cannot be formatted"),
            .. ConsolePrinter.Options(OldConfigName, formatter),
            Option.Removed("whitelist", "use --include with the same pattern"),
            Option.Removed("new-consumer", "leave it out"),
            Connection.ZooKeeper(),
            Connection.BrokerList(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(arguments);
        Dictionary<string, string> properties = PropertiesOf(run);
        long offset = OffsetOf(arguments);
        var printer = new ConsolePrinter(run, arguments.Has("skip-message-on-error") ? "Error processing message, skipping this message: " : null);
        ConsumerOptions options = ConsumerSetup.OptionsOf(run, properties);
        Subscription subscription = ConsumerSetup.SubscriptionOf(arguments);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        Consumer consumer = arguments.Int("partition") is { } partition
            ? new(client, options, new SoleMember(client, options, subscription, partition)) { StartOf = _ => offset }
            : new(client, options, Consumer.MemberFor(client, options, subscription, run.Context.CreateRandom()));
        return await printer.RunAsync(client, options, consumer.ReadAsync, records => Print(records, printer, consumer, run.Out), consumer.CloseAsync);
    }

    /// <summary>Advances the consumer only past records that have been written.</summary>
    private static Task Print(FetchedRecords records, ConsolePrinter printer, Consumer consumer, OutputWriter output)
    {
        var origin = new RecordOrigin(records);
        long next = records.NextOffset;
        int buffered = 0;
        foreach (Record record in records)
        {
            if (buffered >= FlushBytes && output.Flush())
            {
                consumer.Advance(records.Partition, record.Offset);
                buffered = 0;
            }

            if (printer.IsDone || (!printer.Print(record, origin) && printer.HasFailed))
            {
                next = record.Offset;
                break;
            }

            buffered += record.SizeInBytes;
        }

        if (output.Flush())
        {
            consumer.Advance(records.Partition, next);
        }

        return Task.CompletedTask;
    }

    private static void Check(ParsedArguments arguments)
    {
        arguments.RequireOneOf("topic", "include");
        string? problem = (arguments.Has("partition"), arguments.Has("offset")) switch
        {
            (true, _) when !arguments.Has("topic") => "The topic is required when partition is specified.",
            (true, true) when arguments.Has("from-beginning") => "Options from-beginning and offset cannot be specified together.",
            (false, true) => "The partition is required when offset is specified.",
            _ => null,
        };
        if (problem is not null)
        {
            throw new UsageException(problem);
        }

        arguments.Require("bootstrap-server");
    }

    private static Dictionary<string, string> PropertiesOf(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Dictionary<string, string> properties = run.ClientProperties();
        properties.TryAdd("client.id", "console-consumer");
        if (ConsolePrinter.GroupOf(run, OldConfigName) is { } group)
        {
            properties["group.id"] = arguments.Has("partition") ? throw new UsageException("Options group and partition cannot be specified together.") : group;
        }
        else if (!arguments.Has("partition") && (properties.ContainsKey("group.protocol") || properties.GetValueOrDefault("enable.auto.commit") == "true"))
        {
            // These settings ask for a real group. Otherwise a group of one would only add the rebalance delay.
            properties["group.id"] = $"console-consumer-{run.Context.CreateRandom().Next(100_000)}";
            properties.TryAdd("enable.auto.commit", "false");
        }

        if (arguments.Has("from-beginning") && !properties.TryAdd("auto.offset.reset", "earliest") && properties["auto.offset.reset"] is not "earliest" and var reset)
        {
            throw new UsageException($"Can't simultaneously specify --from-beginning and 'auto.offset.reset={reset}', please remove one option");
        }

        if (arguments.Text("isolation-level") is { } level)
        {
            properties["isolation.level"] = level;
        }

        return properties;
    }

    private static long OffsetOf(ParsedArguments arguments) => arguments.Text("offset")?.ToLower(CultureInfo.InvariantCulture) switch
    {
        null => arguments.Has("from-beginning") ? OffsetRequests.Earliest : OffsetRequests.Latest,
        "earliest" => OffsetRequests.Earliest,
        "latest" => OffsetRequests.Latest,
        var text => JavaText.TryParse(text, min: 0) ?? throw new UsageException(
            $"The provided offset value '{arguments.Text("offset")}' is incorrect. Valid values are 'earliest', 'latest', or a non-negative long."),
    };
}
