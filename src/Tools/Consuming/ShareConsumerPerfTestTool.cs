using Compat.Client.Cluster;
using Compat.Client.Consuming;
using Compat.Tools.Framework;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-share-consumer-perf-test.</summary>
internal sealed class ShareConsumerPerfTestTool(ToolRun run, PerfTest test, ConsumerOptions options, CancellationTokenSource enough)
{
    private const int MaxConsumers = 1_000;

    private long _records;

    public static Command Declare() => new(Dialect.Jopt, "Measures how fast the members of a share group read.", RunAsync)
    {
        FinishesAfterInterrupt = true,
        Options =
        [
            Option.Value("topic", "TOPIC", "the topic to read").Required(),
            Option.Value("group", "GROUP", "the share group").Default("perf-share-consumer"),
            Option.Value("threads", "N", "the number of members").Default("1"),
            Option.Flag("show-consumer-stats", "print a line for each member at the end"),
            .. PerfTest.Options(),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        var test = new PerfTest(run);
        int count = run.Arguments.Int("threads") is >= 1 and <= MaxConsumers and int threads ? threads : throw new UsageException($"--threads needs a number from 1 to {MaxConsumers}");
        Dictionary<string, string> properties = test.Properties(run.Arguments.Text("group")!, "perf-share-consumer-client");
        ConsumerOptions options = ConsumerSetup.ShareOptionsOf(run, properties);
        string clientId = properties["client.id"];
        List<KafkaClient> clients = [];
        while (clients.Count < count)
        {
            properties["client.id"] = count == 1 ? clientId : $"{clientId}-{clients.Count + 1}";
            clients.Add(await run.ConnectConsumerAsync(properties));
        }

        test.PrintHeader("start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms");
        using var enough = new CancellationTokenSource();
        var tool = new ShareConsumerPerfTestTool(run, test, options, enough);
        var start = new Progress(test.Now);
        Progress[] results = await Task.WhenAll(clients.Select((client, index) => tool.ConsumeAsync(client, index + 1, start)));
        var end = new Progress(results.Max(result => result.At), results.Sum(result => result.Records), results.Sum(result => result.Bytes));
        for (int i = 0; i < count && run.Arguments.Has("show-consumer-stats"); i++)
        {
            run.Out.WriteLine($"Share consumer {i + 1} having client id {clients[i].Options.ClientId} consumption metrics- {tool.Figures(start, results[i] with { At = end.At })}");
        }

        int exitCode = test.CheckCount(end.Records);
        run.Out.WriteLine(tool.Figures(start, end));
        test.PrintMetrics("consumer-share-fetch-manager-metrics", clientId, start, end);
        return exitCode;
    }

    private static Progress Accept(AcquiredRecords records, long now, Progress before)
    {
        (long count, long bytes) = (before.Records, before.Bytes);
        foreach (Record record in records.Records)
        {
            if (records.DeliveryCountOf(record.Offset) > 0)
            {
                (count, bytes) = (count + 1, bytes + record.Key.Length + record.Value.Length);
                records.Acknowledge(record.Offset, Acknowledgement.Accept);
            }
        }

        records.Complete();
        return new Progress(now, count, bytes);
    }

    private async Task<Progress> ConsumeAsync(KafkaClient client, int number, Progress start)
    {
        var consumer = new ShareConsumer(client, options, run.Arguments.Text("topic")!, run.Context.CreateRandom());
        Progress progress = start, reported = start;
        try
        {
            while (Interlocked.Read(ref _records) < test.Wanted && await run.ReadWithinAsync(test.TimeoutMs, options, ReadAsync) is { } records)
            {
                (long before, progress) = (progress.Records, Accept(records, test.Now, progress));
                if (Interlocked.Add(ref _records, progress.Records - before) >= test.Wanted)
                {
                    await enough.CancelAsync();
                }

                if (run.Arguments.Has("show-detailed-stats") && progress.At - reported.At >= test.IntervalMs)
                {
                    run.Out.WriteLine($"{Figures(reported, progress)} for share consumer {number}");
                    reported = progress;
                }

                if (await consumer.AcknowledgeAsync(records) is { } problem)
                {
                    run.Warn($"The acknowledgements failed, so records may be counted again: {problem}");
                }
            }

            return progress with { At = test.Now };
        }
        finally
        {
            await consumer.CloseAsync(run.CloseLimit());
        }

        async Task<AcquiredRecords> ReadAsync(CancellationToken cancellation)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, enough.Token);
            return await consumer.ReadAsync(either.Token);
        }
    }

    private string Figures(Progress from, Progress to) =>
        $"{test.Date(from.At)}, {test.Date(to.At)}, {PerfTest.Decimal(to.Megabytes)}, {PerfTest.Rate(to.Megabytes - from.Megabytes, to.At - from.At)}, "
            + $"{PerfTest.Rate(to.Records - from.Records, to.At - from.At)}, {to.Records}, {to.At - from.At}";
}
