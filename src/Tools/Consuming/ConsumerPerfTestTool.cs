using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Client.Reading;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-consumer-perf-test.</summary>
internal sealed class ConsumerPerfTestTool(ToolRun run, PerfTest test, Consumer consumer, ConsumerOptions options)
{
    private const string Columns = "data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec";

    private long _records;
    private long _bytes;
    private long _rebalanceMs;

    public static Command Declare() => new(Dialect.Jopt, "Measures how fast a member of a consumer group reads.", RunAsync)
    {
        FinishesAfterInterrupt = true,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read"),
            Option.Value("include", "REGEX", "read all topics whose whole name matches"),
            Option.Value("group", "GROUP", "the consumer group; default: perf-consumer- and a random number"),
            Option.Flag("from-latest", "start at the end instead of the oldest record, unless the group has committed an offset"),
            .. PerfTest.Options(),
            Option.Removed("threads", "leave it out; it had no effect"),
            Option.Removed("num-fetch-threads", "leave it out; it had no effect"),
            Connection.ZooKeeper(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        arguments.RequireOneOf("topic", "include");
        var test = new PerfTest(run);
        Random random = run.Context.CreateRandom();
        Dictionary<string, string> properties = test.Properties(arguments.Text("group") ?? $"perf-consumer-{random.Next(100_000)}", "perf-consumer-client");
        properties["auto.offset.reset"] = arguments.Has("from-latest") ? "latest" : "earliest";
        ConsumerOptions options = ConsumerSetup.OptionsOf(run, properties);
        Subscription subscription = ConsumerSetup.SubscriptionOf(arguments);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        var consumer = new Consumer(client, options, Consumer.MemberFor(client, options, subscription, random));
        try
        {
            return await new ConsumerPerfTestTool(run, test, consumer, options).MeasureAsync(client.Options.ClientId);
        }
        finally
        {
            await consumer.CloseAsync(run.CloseLimit());
        }
    }

    private async Task<int> MeasureAsync(string clientId)
    {
        bool isDetailed = run.Arguments.Has("show-detailed-stats");
        test.PrintHeader($"{(isDetailed ? "time, threadId" : "start.time, end.time")}, {Columns}");
        Progress start = new(test.Now), reported = start;
        long rebalanceStart = start.At;
        consumer.OnRevoked = _ => rebalanceStart = test.Now;
        consumer.OnAssigned = _ => (_rebalanceMs, rebalanceStart) = (_rebalanceMs + test.Now - rebalanceStart, test.Now);
        while (_records < test.Wanted && await run.ReadWithinAsync(test.TimeoutMs, options, consumer.ReadAsync) is { } records)
        {
            Count(records);
            if (isDetailed && test.Now - reported.At >= test.IntervalMs)
            {
                var now = new Progress(test.Now, _records, _bytes);
                run.Out.WriteLine($"{test.Date(now.At)}, 0, {Figures(reported, now)}");
                (reported, _rebalanceMs) = (now, 0);
            }
        }

        var end = new Progress(test.Now, _records, _bytes);
        int exitCode = test.CheckCount(_records);
        run.Out.Print(isDetailed ? "" : $"{test.Date(start.At)}, {test.Date(end.At)}, {Figures(start, end)}\n");
        test.PrintMetrics("consumer-fetch-manager-metrics", clientId, start, end);
        return exitCode;
    }

    /// <summary>Like Kafka's tool, it checks the limit only after each <c>max.poll.records</c> records.</summary>
    private void Count(FetchedRecords records)
    {
        long first = _records;
        foreach (Record record in records)
        {
            if (_records >= test.Wanted && (_records - first) % options.MaxPollRecords == 0)
            {
                consumer.Advance(records.Partition, record.Offset);
                return;
            }

            (_records, _bytes) = (_records + 1, _bytes + record.Key.Length + record.Value.Length);
        }

        consumer.Advance(records.Partition, records.NextOffset);
    }

    private string Figures(Progress from, Progress to)
    {
        (long elapsedMs, double megabytes, long records) = (to.At - from.At, to.Megabytes - from.Megabytes, to.Records - from.Records);
        long fetchMs = elapsedMs - _rebalanceMs;
        return $"{PerfTest.Decimal(to.Megabytes)}, {PerfTest.Rate(megabytes, elapsedMs)}, {to.Records}, {PerfTest.Rate(records, elapsedMs)}, "
            + $"{_rebalanceMs}, {fetchMs}, {PerfTest.Rate(megabytes, fetchMs)}, {PerfTest.Rate(records, fetchMs)}";
    }
}
