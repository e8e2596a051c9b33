using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;
using ProducerState = Compat.Wire.Messages.DescribeProducersResponse.ProducerState;

namespace Compat.Tools.Transactions;

/// <summary>kafka-transactions.</summary>
internal static class TransactionsTool
{
    private const long MillisecondsPerMinute = 60_000;

    public static Command Declare() => new(Dialect.Argparse, "Lists and describes transactions, and finds and aborts hanging ones.")
    {
        Name = "kafka-transactions.sh",
        Version = $"{Command.KafkaVersion} (Commit:unknown)",
        Options = [Connection.CommandConfig(), Connection.BootstrapServer().Required(), Option.Output()],
        Subcommands =
        [
            new("list", "print the transactional ids and their states", ListAsync)
            {
                Options =
                [
                    Option.Value("duration-filter", "MS", "only transactions that started longer ago").Long(),
                    Option.Value("transactional-id-pattern", "PATTERN", "only ids that match this regular expression"),
                ],
            },
            new("describe", "print the state and the partitions of a transaction", DescribeAsync) { Options = [Option.Value("transactional-id", "ID", "the transactional id").Required()] },
            new("describe-producers", "print the producers that a partition knows", DescribeProducersAsync) { Options = [Broker(), Topic().Required(), Partition().Required()] },
            new("abort", "write an abort marker for a hanging transaction", AbortAsync)
            {
                Options =
                [
                    Topic().Required(),
                    Partition().Required(),
                    Option.Value("start-offset", "OFFSET", "the first offset of the transaction; needs Kafka 3.0").Long(),
                    Option.Value("producer-id", "ID", "the producer, instead of --start-offset").Long(),
                    Option.Value("producer-epoch", "EPOCH", "the epoch of --producer-id").Integer(),
                    Option.Value("coordinator-epoch", "EPOCH", "the coordinator's epoch, with --producer-id").Integer(),
                ],
            },
            new("find-hanging", "print open transactions that no coordinator will end", FindHangingAsync)
            {
                Options = [Broker(), Option.Value("max-transaction-timeout", "MINUTES", "ignore producers that wrote more recently").Integer().Default("15"), Topic(), Partition()],
            },
            new("forceTerminateTransaction", "abort the open transaction of a transactional id and fence its producer", TerminateAsync)
            {
                Options = [Option.Value("transactionalId", "ID", "the transactional id").Required()],
            },
        ],
        OnFailure = (run, error) => run.Fail(error.Message),
    };

    private static Option Broker() => Option.Value("broker-id", "ID", "ask this broker instead of the leader").Integer();

    private static Option Topic() => Option.Value("topic", "TOPIC", "the topic");

    private static Option Partition() => Option.Value("partition", "N", "the partition").Integer();

    private static TopicPartition PartitionOf(ToolRun run) => new(run.Arguments.Text("topic")!, run.Arguments.Int("partition")!.Value);

    private static Table TableOf(params string[] headers) => new(TableLayout.Tabbed, Array.ConvertAll(headers, header => new Column(header))) { Missing = "None" };

    private static async Task<int> ListAsync(ToolRun run)
    {
        var request = new ListTransactionsRequest { DurationFilter = run.Arguments.Long("duration-filter") ?? -1, TransactionalIdPattern = run.Arguments.Text("transactional-id-pattern") };
        Table table = TableOf("TransactionalId", "Coordinator", "ProducerId", "TransactionState");
        (await new TransactionRequests(await run.ConnectAsync()).ListAsync(request)).ForEach(each => table.Add(each.Id, each.Coordinator, each.ProducerId, each.State));
        run.Print(table);
        return 0;
    }

    private static async Task<int> DescribeAsync(ToolRun run)
    {
        string id = run.Arguments.Text("transactional-id")!;
        KafkaClient client = await run.ConnectAsync();
        DescribeTransactionsResponse.TransactionStateData state = (await new TransactionRequests(client).DescribeAsync(id, mustExist: true))!;
        long? start = state.TransactionStartTimeMs >= 0 ? state.TransactionStartTimeMs : null;
        Table table = TableOf(
            "CoordinatorId", "TransactionalId", "ProducerId", "ProducerEpoch", "TransactionState", "TransactionTimeoutMs", "CurrentTransactionStartTimeMs", "TransactionDurationMs", "TopicPartitions");
        table.Add(
            client.Metadata.BrokerOf(Destination.Transaction(id)),
            id,
            state.ProducerId,
            state.ProducerEpoch,
            state.TransactionState,
            state.TransactionTimeoutMs,
            start,
            run.Time.GetUtcNow().ToUnixTimeMilliseconds() - start,
            state.Topics.SelectMany(topic => topic.Partitions.ConvertAll(index => new TopicPartition(topic.Topic, index))).Sorted());
        run.Print(table);
        return 0;
    }

    private static async Task<int> DescribeProducersAsync(ToolRun run)
    {
        (TopicPartition partition, int? broker) = (PartitionOf(run), run.Arguments.Int("broker-id"));
        Table table = TableOf("ProducerId", "ProducerEpoch", "LatestCoordinatorEpoch", "LastSequence", "LastTimestamp", "CurrentTransactionStartOffset");
        string action = $"describe producers for partition {partition} on {(broker is null ? "leader" : $"broker {broker}")}";
        foreach ((_, ProducerState each) in await new TransactionRequests(await run.ConnectAsync()).DescribeProducersAsync([partition], broker, action))
        {
            table.Add(each.ProducerId, each.ProducerEpoch, each.CoordinatorEpoch, each.LastSequence, each.LastTimestamp, each.CurrentTxnStartOffset >= 0 ? each.CurrentTxnStartOffset : null);
        }

        run.Print(table);
        return 0;
    }

    private static async Task<int> AbortAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        if (arguments.Count("start-offset", "producer-id") == 0)
        {
            throw new ToolException("The transaction to abort must be identified either with --start-offset (for brokers on 3.0 or above) or with "
                + "--producer-id, --producer-epoch, and --coordinator-epoch (for older brokers)");
        }

        TopicPartition partition = PartitionOf(run);
        var requests = new TransactionRequests(await run.ConnectAsync());
        ProducerState producer = arguments.Long("start-offset") is { } start
            ? (await requests.DescribeProducersAsync([partition], broker: null, $"validate producer state for partition {partition}"))
                .Find(each => start >= 0 && each.State.CurrentTxnStartOffset == start)?.State
                ?? throw new ToolException($"Could not find any open transactions starting at offset {start} on partition {partition}")
            : new() { ProducerId = arguments.Long("producer-id")!.Value, ProducerEpoch = Needed("producer-epoch"), CoordinatorEpoch = Needed("coordinator-epoch") };
        await requests.AbortAsync(partition, producer);
        return 0;

        int Needed(string option) => arguments.Int(option) ?? throw new ToolException($"Missing required argument --{option}");
    }

    private static async Task<int> FindHangingAsync(ToolRun run)
    {
        (string? topic, int? broker) = (run.Arguments.Text("topic"), run.Arguments.Int("broker-id"));
        if (topic is null && (broker is null || run.Arguments.Has("partition")))
        {
            throw new ToolException(broker is null
                ? "The `find-hanging` command requires either --topic or --broker-id to limit the scope of the search"
                : "The --partition argument requires --topic to be provided");
        }

        var requests = new TransactionRequests(await run.ConnectAsync());
        List<TopicPartition> partitions = run.Arguments.Has("partition") ? [PartitionOf(run)] : await requests.FindPartitionsAsync(topic, broker);
        List<PartitionProducer> open = await requests.DescribeProducersAsync(partitions, broker, $"describe producers for {partitions.Count} partitions");
        long now = run.Time.GetUtcNow().ToUnixTimeMilliseconds(), timeout = run.Arguments.Int("max-transaction-timeout")!.Value * MillisecondsPerMinute;
        open.RemoveAll(each => each.State.CurrentTxnStartOffset < 0 || now - each.State.LastTimestamp <= timeout);

        // A coordinator that still has the partition in the producer's transaction will write the marker.
        List<long> producers = [.. open.Select(each => each.State.ProducerId).Distinct()];
        foreach (ListedTransaction listed in producers.Count == 0 ? [] : await requests.ListAsync(new ListTransactionsRequest { ProducerIdFilters = producers }))
        {
            List<DescribeTransactionsResponse.TopicData> known = (await requests.DescribeAsync(listed.Id, mustExist: false))?.Topics ?? [];
            open.RemoveAll(each => each.State.ProducerId == listed.ProducerId && known.Exists(data => data.Topic == each.Partition.Topic && data.Partitions.Contains(each.Partition.Partition)));
        }

        Table table = TableOf("Topic", "Partition", "ProducerId", "ProducerEpoch", "CoordinatorEpoch", "StartOffset", "LastTimestamp", "Duration(min)");
        foreach ((TopicPartition at, ProducerState each) in open)
        {
            table.Add(at.Topic, at.Partition, each.ProducerId, each.ProducerEpoch, each.CoordinatorEpoch, each.CurrentTxnStartOffset, each.LastTimestamp, (now - each.LastTimestamp) / MillisecondsPerMinute);
        }

        run.Print(table);
        return 0;
    }

    private static async Task<int> TerminateAsync(ToolRun run)
    {
        await new TransactionRequests(await run.ConnectAsync()).FenceAsync(run.Arguments.Text("transactionalId")!);
        return 0;
    }
}
