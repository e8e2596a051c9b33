using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Tools.Formatting;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-console-share-consumer.</summary>
internal static class ConsoleShareConsumerTool
{
    private const string OldConfigName = "consumer-config";
    private const string DefaultName = "console-share-consumer";

    public static Command Declare() => new(Dialect.Jopt, "Prints the records that a share group delivers, and acknowledges them.", RunAsync)
    {
        FinishesAfterInterrupt = true,
        OnFailure = ConsolePrinter.ReportFailure,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read"),
            Option.Value("group", "GROUP", "the share group").Default(DefaultName),
            Option.Flag("reject", "reject each record instead of accepting it"),
            Option.Flag("release", "release each record for another delivery instead of accepting it"),
            Option.Flag("reject-message-on-error", "reject a record that cannot be formatted, and continue"),
            .. ConsolePrinter.Options(OldConfigName),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        string topic = arguments.Text("topic") ?? throw new UsageException("--topic is a required argument");
        if (arguments.Count("reject", "release") > 1)
        {
            throw new UsageException("At most one of --reject and --release may be specified.");
        }

        arguments.Require("bootstrap-server");
        Dictionary<string, string> properties = run.ClientProperties();
        properties["group.id"] = ConsolePrinter.GroupOf(run, OldConfigName) ?? DefaultName;
        properties.TryAdd("client.id", DefaultName);
        Acknowledgement outcome = arguments.Has("reject") ? Acknowledgement.Reject : arguments.Has("release") ? Acknowledgement.Release : Acknowledgement.Accept;
        var printer = new ConsolePrinter(run, arguments.Has("reject-message-on-error") ? "Error processing message, rejecting this message: " : null);
        ConsumerOptions options = ConsumerSetup.ShareOptionsOf(run, properties);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        var consumer = new ShareConsumer(client, options, topic, run.Context.CreateRandom());
        return await printer.RunAsync<AcquiredRecords>(client, options, consumer.ReadAsync, PrintAsync, consumer.CloseAsync);

        async Task PrintAsync(AcquiredRecords records)
        {
            Print(records, printer, outcome);
            if (run.Out.Flush() && await consumer.AcknowledgeAsync(records) is { } problem)
            {
                run.Warn($"The acknowledgements failed, so records may be delivered again: {problem}");
            }
        }
    }

    private static void Print(AcquiredRecords records, ConsolePrinter printer, Acknowledgement outcome)
    {
        foreach (Record record in records.Records)
        {
            if (records.DeliveryCountOf(record.Offset) is > 0 and var deliveries)
            {
                if (printer.IsDone)
                {
                    return;
                }

                bool isPrinted = printer.Print(record, new RecordOrigin(records.Records, deliveries));
                if (printer.HasFailed)
                {
                    return;
                }

                records.Acknowledge(record.Offset, isPrinted ? outcome : Acknowledgement.Reject);
            }
        }

        records.Complete();
    }
}
