using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Client.Reading;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-verifiable-consumer.</summary>
internal sealed class VerifiableConsumerTool(ToolRun run, Consumer consumer, ConsumerOptions options)
{
    private long _left = run.Arguments.Int("max-messages") is >= 0 and int limit ? limit : long.MaxValue;

    public static Command Declare() => new(Dialect.Argparse, "Reads a topic in a consumer group, and prints each rebalance, read and commit as JSON.", RunAsync)
    {
        Name = "verifiable-consumer",
        FinishesAfterInterrupt = true,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read").Required(),
            Option.Value("group-protocol", "PROTOCOL", "classic or consumer").Default("classic").Suggests("classic", "consumer"),
            Option.Value("group-remote-assignor", "NAME", "the broker's assignor, for the consumer protocol"),
            Option.Value("group-id", "GROUP", "the consumer group").Required(),
            Option.Value("group-instance-id", "ID", "join as a static member"),
            Option.Value("max-messages", "N", "exit after this many records; -1 means no limit").Integer().Default("-1"),
            Option.Value("session-timeout", "MS", "the session timeout, for the classic protocol").Integer(),
            Option.Flag("verbose", "print each record"),
            Option.Flag("enable-autocommit", "commit periodically instead of after each read"),
            Option.Value("close-timeout", "MS", "the time for the last commit and for leaving the group").Integer().Default("30000"),
            Option.Value("reset-policy", "POLICY", "where to start without a committed offset: earliest, latest or none").Default("earliest").Suggests("earliest", "latest", "none"),
            Option.Value("assignment-strategy", "CLASS", "the assignor, for the classic protocol").Default("org.apache.kafka.clients.consumer.RangeAssignor"),
            Connection.OldCommandConfig("consumer.config"),
            Connection.CommandConfig(),
            Connection.BootstrapServer().Required(),
            Connection.BrokerList(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Dictionary<string, string> properties = run.ClientProperties();
        Set("group.id", "group-id");
        Set("group.protocol", "group-protocol");
        Set("group.remote.assignor", "group-remote-assignor");
        Set("group.instance.id", "group-instance-id");
        Set("session.timeout.ms", "session-timeout");
        Set("auto.offset.reset", "reset-policy");
        Set("partition.assignment.strategy", "assignment-strategy");
        properties["enable.auto.commit"] = arguments.Has("enable-autocommit") ? "true" : "false";
        properties.TryAdd("client.id", $"consumer-{properties["group.id"]}-{arguments.Text("group-instance-id") ?? "1"}");
        ConsumerOptions options = ConsumerSetup.OptionsOf(run, properties);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        var consumer = new Consumer(client, options, Consumer.MemberFor(client, options, new Subscription(arguments.Text("topic")!), run.Context.CreateRandom()))
        {
            OnAssigned = partitions => run.PrintEvent("partitions_assigned", new() { ["partitions"] = partitions.ConvertAll(ConsumerEvents.MembersOf) }),
            OnRevoked = partitions => run.PrintEvent("partitions_revoked", new() { ["partitions"] = partitions.ConvertAll(ConsumerEvents.MembersOf) }),
        };
        TimeSpan closeLimit = TimeSpan.FromMilliseconds(Math.Max(arguments.Int("close-timeout")!.Value, 0));
        return await run.RunWithEventsAsync(
            new VerifiableConsumerTool(run, consumer, options).ConsumeAsync, () => consumer.CloseAsync(run.Interrupted.IsCancellationRequested ? run.CloseLimit() : closeLimit));

        void Set(string setting, string option)
        {
            if (arguments.Text(option) is { } value)
            {
                properties[setting] = value;
            }
        }
    }

    private async Task ConsumeAsync()
    {
        while (_left > 0 && !run.Out.IsClosed)
        {
            FetchedRecords records = (await run.ReadWithinAsync(limitMs: null, options, consumer.ReadAsync))!;
            if (Report(records) is { } next)
            {
                consumer.Advance(records.Partition, next);
                await (options.AutoCommit ? Task.CompletedTask : CommitAsync(records.Partition, next));
            }
        }
    }

    /// <summary>Returns the offset after the last record that counts; null if there is none.</summary>
    private long? Report(FetchedRecords records)
    {
        (long received, long counted, long first, long last) = (0, 0, -1, -1);
        foreach (Record record in records)
        {
            if (++received <= _left)
            {
                (counted, first, last) = (received, first < 0 ? record.Offset : first, record.Offset);
                if (run.Arguments.Has("verbose"))
                {
                    run.PrintRecord(records.Partition, record);
                }
            }
        }

        if (counted == 0)
        {
            return null;
        }

        _left -= counted;
        Dictionary<string, object?> summary = new(ConsumerEvents.MembersOf(records.Partition)) { ["count"] = counted, ["minOffset"] = first, ["maxOffset"] = last };
        run.PrintEvent("records_consumed", new() { ["count"] = received, ["partitions"] = new[] { summary } });
        return last + 1;
    }

    private async Task CommitAsync(TopicPartition partition, long offset)
    {
        Dictionary<string, object?> result = new() { ["offsets"] = new[] { new Dictionary<string, object?>(ConsumerEvents.MembersOf(partition)) { ["offset"] = offset } } };
        try
        {
            // Ctrl+C must not cancel it, because the records have been reported.
            await consumer.CommitAsync(new Dictionary<TopicPartition, long> { [partition] = offset }, CancellationToken.None);
        }
        catch (KafkaException e) when (e.Error != ErrorCode.FencedInstanceId)
        {
            result["error"] = e.Message;
        }

        result["success"] = !result.ContainsKey("error");
        run.PrintEvent("offsets_committed", result);
    }
}
