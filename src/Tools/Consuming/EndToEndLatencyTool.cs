using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Schemas.Values;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Tools.Consuming;

/// <summary>kafka-e2e-latency.</summary>
internal static class EndToEndLatencyTool
{
    private const int ReadTimeoutMs = 60_000;
    private const int ReportEvery = 1_000;

    public static Command Declare() => new(Dialect.Jopt, "Measures the time from sending a record until a consumer has it, one record at a time.", RunAsync)
    {
        Version = null,
        Options =
        [
            Connection.BootstrapServer(),
            Option.Value("topic", "TOPIC", "a topic that nothing else writes to; it is created if it is missing"),
            Option.Value("num-records", "N", "the number of records"),
            Option.Value("producer-acks", "ACKS", "1 or all").Suggests("1", "all"),
            Option.Value("record-size", "BYTES", "the size of each value"),
            Option.OptionalValue("command-config", "FILE", "properties file with client settings, such as those for TLS and SASL"),
            Option.OptionalValue("record-key-size", "BYTES", "the size of each key; 0 means no key").Default("0"),
            Option.OptionalValue("num-headers", "N", "the number of headers of each record").Default("0"),
            Option.OptionalValue("record-header-key-size", "BYTES", "the size of each header's name").Default("0"),
            Option.OptionalValue("record-header-size", "BYTES", "the size of each header's value; -1 means null").Default("0"),
            Option.Flag("version", "is refused, as by Kafka's tool"),
        ],
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        ReadPositional(run);
        arguments.Require("bootstrap-server", "topic", "num-records", "producer-acks", "record-size");
        Dictionary<string, string> properties = run.ClientProperties();
        properties["linger.ms"] = "0";
        properties["acks"] = arguments.Text("producer-acks") is ("1" or "all") and var acks ? acks : throw new UsageException(
            "Invalid value for --producer-acks. Latency testing requires synchronous acknowledgement. Please use '1' or 'all'.");
        int count = arguments.Int("num-records") is > 0 and int wanted ? wanted : throw new UsageException("Value for --num-records must be a positive integer.");
        Func<ProducerRecord> nextRecord = RecordsOf(arguments, run.Context.CreateRandom());
        var settings = new ClientSettings(properties);
        KafkaClient client = await run.ConnectConsumerAsync(properties);
        await using var reader = new PartitionReader(client, ReaderOptions.From(settings));
        await using var producer = new Producer(client, ProducerOptions.From(settings));
        await AssignEndsAsync(run, client, reader, arguments.Text("topic")!);

        List<int> latencies = [];
        double totalMs = 0;
        while (latencies.Count < count)
        {
            double elapsedMs = await MeasureAsync(run, producer, reader, nextRecord());
            run.Out.Print(latencies.Count % ReportEvery == 0 ? $"{latencies.Count}\t{JavaNumber.Print(elapsedMs)}\n" : "");
            latencies.Add((int)elapsedMs);
            totalMs += elapsedMs;
        }

        latencies.Sort();
        run.Out.WriteLine($"Avg latency: {JavaText.Fixed(totalMs / count, 4)} ms");
        run.Out.WriteLine($"Percentiles: 50th = {latencies[(int)(count * 0.5)]}, 99th = {latencies[(int)(count * 0.99)]}, 99.9th = {latencies[(int)(count * 0.999)]}");
        return 0;
    }

    /// <summary>Turns the form without option names into options.</summary>
    private static void ReadPositional(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Count("bootstrap-server", "topic", "num-records", "producer-acks", "record-size") > 0)
        {
            return;
        }

        if (arguments.Raw.Count is not (5 or 6))
        {
            throw new UsageException($"Invalid number of arguments. Expected 5 or 6 positional arguments, but got {arguments.Raw.Count}. "
                + "Usage: bootstrap-server topic num-records producer-acks record-size [optional] command-config");
        }

        run.Error.WriteLine("WARNING: Positional argument usage is deprecated and will be removed in Apache Kafka 5.0. "
            + "Please use named arguments instead: --bootstrap-server, --topic, --num-records, --producer-acks, --record-size, --command-config");
        for (int i = 0; i < arguments.Raw.Count; i++)
        {
            // The options are declared in the order of the positions.
            arguments.Add(arguments.Declared[i], string.IsNullOrWhiteSpace(arguments.Raw[i]) && i == 5 ? [] : [arguments.Raw[i]]);
        }
    }

    private static Func<ProducerRecord> RecordsOf(ParsedArguments arguments, Random random)
    {
        (int valueSize, int keySize, int headers, int nameSize) = (Size("record-size"), Size("record-key-size"), Size("num-headers"), Size("record-header-key-size"));
        int headerSize = arguments.Int("record-header-size") is >= -1 and int size ? size : throw new UsageException("Value for --record-header-size must be a non-negative integer or -1.");
        string topic = arguments.Text("topic")!;
        return () => new ProducerRecord(topic, ProducerRecord.BytesOf(keySize == 0 ? null : Letters(keySize)), Letters(valueSize))
        {
            Headers = [.. Enumerable.Range(0, headers).Select(_ => new RecordHeader(new string('H', nameSize), ProducerRecord.BytesOf(headerSize < 0 ? null : Letters(headerSize))))],
        };

        int Size(string option) => arguments.Int(option) is >= 0 and int value ? value : throw new UsageException($"Value for --{option} must be a non-negative integer.");

        byte[] Letters(int length)
        {
            byte[] bytes = new byte[length];
            bytes.AsSpan().Fill((byte)('A' + random.Next(26)));
            return bytes;
        }
    }

    private static async Task AssignEndsAsync(ToolRun run, KafkaClient client, PartitionReader reader, string name)
    {
        if (await client.FindTopicAsync(name) is null)
        {
            run.Out.WriteLine($"Topic \"{name}\" does not exist. Will create topic with 1 partition(s) and replication factor = 1");
            await client.CreateTopicAsync(name, partitions: 1, replicationFactor: 1);
        }

        TopicMetadata topic = await client.WaitForTopicAsync(name, create: false);
        foreach ((TopicPartition partition, long end) in await client.RequireOffsetsAsync(topic.TopicPartitions(), OffsetRequests.Latest))
        {
            reader.Assign(partition, end);
        }
    }

    private static async Task<double> MeasureAsync(ToolRun run, Producer producer, PartitionReader reader, ProducerRecord record)
    {
        long start = run.Time.GetTimestamp();
        Delivery delivery = await producer.ProduceAsync(record, run.Interrupted);
        FetchedRecords records;
        while ((records = await reader.ReadAsync(run.Interrupted)).Batches.Count == 0)
        {
            if (run.Time.GetElapsedTime(start).TotalMilliseconds > ReadTimeoutMs)
            {
                throw new ToolException($"poll() timed out before finding a result (timeout:[{ReadTimeoutMs}])", "java.lang.RuntimeException");
            }
        }

        double elapsedMs = run.Time.GetElapsedTime(start).TotalMilliseconds;
        foreach (Record read in records)
        {
            if (records.Partition != delivery.Partition || read.Offset != delivery.Offset || !read.Value.SequenceEqual(record.Value!.Value.Span))
            {
                throw new ToolException($"The record at offset {read.Offset} of {records.Partition} is not the one that was sent. Use a topic that nothing else writes to.");
            }
        }

        return elapsedMs;
    }
}
