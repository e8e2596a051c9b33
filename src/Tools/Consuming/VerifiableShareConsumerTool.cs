using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Replication.Metadata;
using Compat.Tools.Framework;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-verifiable-share-consumer.</summary>
internal sealed class VerifiableShareConsumerTool(ToolRun run, KafkaClient client, ShareConsumer consumer, ConsumerOptions options, List<string> pattern)
{
    public static Command Declare() => new(Dialect.Argparse, "Reads a topic in a share group, and prints each read and acknowledgement as JSON.", RunAsync)
    {
        Name = "verifiable-share-consumer",
        FinishesAfterInterrupt = true,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read").Required(),
            Option.Value("group-id", "GROUP", "the share group").Required(),
            Option.Value("max-messages", "N", "exit after at least this many acknowledgements; -1 means no limit").Integer().Default("-1"),
            Option.Flag("verbose", "print each record"),
            Option.Value("acknowledgement-mode", "MODE", "auto, sync or async; all of them acknowledge before the next read").Default("auto").Suggests("auto", "sync", "async"),
            Option.Value("ack-pattern", "LIST", "a cycle of accept, release and reject, separated by commas; a record's offset selects the entry"),
            Option.Value("offset-reset-strategy", "STRATEGY", "first set the group's share.auto.offset.reset").Suggests("earliest", "latest"),
            Connection.CommandConfig(),
            Connection.BootstrapServer().Required(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Text("acknowledgement-mode")!.ToUpperInvariant() is not ("AUTO" or "SYNC" or "ASYNC") and var mode)
        {
            throw new ToolException($"No enum constant org.apache.kafka.tools.VerifiableShareConsumer.AcknowledgementMode.{mode}") { Advice = "Use auto, sync or async." };
        }

        List<string> pattern = [.. SettingText.ListOf(arguments.Text("ack-pattern")?.ToUpperInvariant())];
        pattern.ForEach(name => AcknowledgementOf(name));
        Dictionary<string, string> properties = run.ClientProperties();
        properties["group.id"] = arguments.Text("group-id")!;
        properties.TryAdd("client.id", $"consumer-{properties["group.id"]}-1");
        ConsumerOptions options = ConsumerSetup.ShareOptionsOf(run, properties);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        var consumer = new ShareConsumer(client, options, arguments.Text("topic")!, run.Context.CreateRandom());
        return await run.RunWithEventsAsync(new VerifiableShareConsumerTool(run, client, consumer, options, pattern).ConsumeAsync, () => consumer.CloseAsync(run.CloseLimit()));
    }

    private static Acknowledgement AcknowledgementOf(string name) => name switch
    {
        "ACCEPT" => Acknowledgement.Accept,
        "RELEASE" => Acknowledgement.Release,
        "REJECT" => Acknowledgement.Reject,
        _ => throw new UsageException($"argument --ack-pattern: use accept, release or reject, not {name.ToLowerInvariant()}"),
    };

    private async Task ConsumeAsync()
    {
        if (run.Arguments.Text("offset-reset-strategy") is { Length: > 0 } strategy)
        {
            await SetResetStrategyAsync(strategy);
        }

        for (long left = run.Arguments.Int("max-messages") is >= 0 and int limit ? limit : long.MaxValue; left > 0 && !run.Out.IsClosed;)
        {
            left -= await ProcessAsync((await run.ReadWithinAsync(limitMs: null, options, consumer.ReadAsync))!);
        }
    }

    private async Task SetResetStrategyAsync(string strategy)
    {
        var request = new IncrementalAlterConfigsRequest
        {
            Resources = [new() { ResourceType = (sbyte)ConfigResourceType.Group, ResourceName = options.GroupId!, Configs = [new() { Name = "share.auto.offset.reset", Value = strategy }] }],
        };
        IncrementalAlterConfigsResponse response = await client.SendAsync(Destination.Controller, request, run.Interrupted);
        response.Responses.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
        run.PrintEvent("offset_reset_strategy_set", new() { ["offsetResetStrategy"] = strategy });
    }

    /// <summary>Returns the number of records that the broker has confirmed.</summary>
    private async Task<int> ProcessAsync(AcquiredRecords records)
    {
        List<long> offsets = [];
        SortedDictionary<string, int> counts = new(StringComparer.Ordinal);
        foreach (Record record in records.Records)
        {
            if (records.DeliveryCountOf(record.Offset) > 0)
            {
                string outcome = pattern.Count == 0 ? "ACCEPT" : pattern[(int)(record.Offset % pattern.Count)];
                records.Acknowledge(record.Offset, AcknowledgementOf(outcome));
                counts[outcome] = counts.GetValueOrDefault(outcome) + 1;
                offsets.Add(record.Offset);
                if (run.Arguments.Has("verbose"))
                {
                    run.PrintRecord(records.Records.Partition, record);
                }
            }
        }

        records.Complete();
        if (offsets.Count == 0)
        {
            await consumer.AcknowledgeAsync(records);
            return 0;
        }

        Dictionary<string, object?> summary = new(ConsumerEvents.MembersOf(records.Records.Partition)) { ["count"] = offsets.Count, ["offsets"] = offsets };
        Dictionary<string, object?> details = new() { ["count"] = offsets.Count, ["partitions"] = new[] { summary } };
        run.PrintEvent("records_consumed", details);
        string? problem = await consumer.AcknowledgeAsync(records);
        if (problem is not null)
        {
            details["error"] = problem;
        }

        details["success"] = problem is null;
        if (pattern.Count > 0)
        {
            details["ackTypeCounts"] = counts;
        }

        run.PrintEvent("offsets_acknowledged", details);
        return problem is null ? offsets.Count : 0;
    }
}
