using Compat.Simulation.Clients;
using Compat.Simulation.Clients.Transactions;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.PowerCuts;

/// <summary>The changes that clients make, and the model of what the cluster has acknowledged.</summary>
internal sealed class Workload(SimulationContext context)
{
    public const string PlainGroup = "plain";
    public const string TransactionalGroup = "transactional";

    private const int TransactionTimeoutMs = 3_000;

    // Longer than a restart, so that a transaction can continue afterwards.
    private const int SurvivorTimeoutMs = 20_000;
    private const int TransactionsAfterCut = 2;

    private int _schemaId;

    /// <summary>The partition whose records are deleted.</summary>
    public static TopicPartition Trimmed { get; } = new("trimmed", 0);

    /// <summary>The number of power cuts so far.</summary>
    public int Round { get; set; }

    /// <summary>Every plain write and transaction that was begun.</summary>
    public List<Write> Writes { get; } = [];

    public Dictionary<long, string> Schemas { get; } = [];

    public Dictionary<(string Group, TopicPartition Partition), long> Commits { get; } = [];

    public List<string> DeletedTopics { get; } = [];

    /// <summary>The last error of a surviving producer that no timeout explains.</summary>
    public ErrorCode SurvivorError { get; private set; }

    public long DeletedBefore { get; private set; }

    public async Task RegisterAsync(Application application)
    {
        string name = $"R{context.NextValue()}";
        string schema = $$"""{"type":"record","name":"{{name}}","fields":[]}""";
        int id = await application.RegisterAsync(name, schema);
        if (!Schemas.TryAdd(id, schema))
        {
            throw new SimulationException($"schema id {id} has a second meaning");
        }

        _schemaId = id;
    }

    public async Task ProduceAsync(Application application, TopicPartition partition, int count)
    {
        Write write = Begin(isAborted: false);
        await application.ProduceAsync(partition, AddRecords(write, partition, count));
        write.IsAcknowledged = true;
    }

    /// <summary>Commits the end of a partition, like a consumer that has caught up.</summary>
    public async Task CommitAsync(Application application, TopicPartition partition)
    {
        long end = await application.ListOffsetAsync(partition, Application.Latest);
        await application.CommitAsync(PlainGroup, partition, end);
        Commits[(PlainGroup, partition)] = end;
    }

    /// <summary>Starts a producer and runs transactions over both topics, which may include offsets.</summary>
    public async Task TransactAsync(Application application, string transactionalId, bool isNewProtocol, int count, bool commitsOffsets = false)
    {
        TransactionalProducer producer = await application.InitAsync(transactionalId, isNewProtocol, TransactionTimeoutMs);
        for (int number = 0; number < count; number++)
        {
            Application.Check(await RunTransactionAsync(application, producer, commitsOffsets));
        }
    }

    /// <summary>Runs transactions until shortly after the next power cut. The producer starts again after an error.</summary>
    public async Task SurviveAsync(Application application, bool isNewProtocol)
    {
        int firstRound = Round;
        string transactionalId = $"survivor-{context.NextValue()}";
        TransactionalProducer producer = await application.InitAsync(transactionalId, isNewProtocol, SurvivorTimeoutMs);
        int remaining = TransactionsAfterCut;
        while (remaining > 0)
        {
            remaining -= Round > firstRound ? 1 : 0;
            ErrorCode error = await RunTransactionAsync(application, producer, commitsOffsets: false);
            if (error == ErrorCode.None)
            {
                continue;
            }

            if (!producer.MayBeFenced)
            {
                SurvivorError = error;
            }

            producer = await application.InitAsync(transactionalId, isNewProtocol, SurvivorTimeoutMs);
        }
    }

    public async Task DeleteRecordsAsync(Application application)
    {
        await application.ProduceAsync(Trimmed, [PartitionReader.Encode(0), PartitionReader.Encode(0)]);
        long offset = await application.ListOffsetAsync(Trimmed, Application.Latest) - 1;
        await application.DeleteRecordsAsync(Trimmed, offset);
        DeletedBefore = offset;
    }

    public async Task DeleteTopicAsync(Application application, bool isFlushed)
    {
        var partition = new TopicPartition($"passing-{context.NextValue()}", 0);
        await application.CreateAsync(partition.Topic, replicas: 1, isFlushed);
        await application.ProduceAsync(partition, [PartitionReader.Encode(0)]);
        await application.CommitAsync(PlainGroup, partition, 1);
        await application.DeleteTopicAsync(partition.Topic);
        DeletedTopics.Add(partition.Topic);
    }

    private async Task<ErrorCode> RunTransactionAsync(Application application, TransactionalProducer producer, bool commitsOffsets)
    {
        Random random = application.Client.Random;
        Write write = Begin(isAborted: random.Next(4) == 0);
        TopicPartition[] partitions = [.. Application.Partitions.OrderBy(_ => random.Next()).Take(random.Next(1, 4))];
        List<Func<Task<ErrorCode>>> steps = [];
        foreach (TopicPartition partition in partitions)
        {
            List<byte[]> values = AddRecords(write, partition, 1);
            steps.Add(() => producer.WriteAsync(partition.Topic, partition.Partition, values, TimeSpan.FromMinutes(1)));
        }

        if (commitsOffsets)
        {
            bool areOffsetsFirst = random.Next(2) == 0;
            steps.Insert(areOffsetsFirst ? 0 : steps.Count, () => SendOffsetAsync(partitions[0]));
        }

        steps.Add(EndAsync);
        foreach (Func<Task<ErrorCode>> step in steps)
        {
            if (await step() is not ErrorCode.None and var error)
            {
                return error;
            }
        }

        write.IsAcknowledged = !write.IsAborted;
        if (write is { IsAcknowledged: true, Input: { } input })
        {
            Commits[(TransactionalGroup, input.Partition)] = input.Offset;
        }

        return ErrorCode.None;

        async Task<ErrorCode> SendOffsetAsync(TopicPartition source)
        {
            long end = await application.ListOffsetAsync(source, Application.Latest);
            write.Input = (source, end);
            ErrorCode result = await producer.CommitOffsetsAsync(new GroupClient(application.Client, TransactionalGroup), source.Topic, source.Partition, end, "", -1);
            await application.PauseAsync();
            return result;
        }

        async Task<ErrorCode> EndAsync()
        {
            await application.PauseAsync();
            return (await producer.EndAsync(!write.IsAborted)).Error;
        }
    }

    private Write Begin(bool isAborted)
    {
        var write = new Write(Round, isAborted);
        Writes.Add(write);
        return write;
    }

    private List<byte[]> AddRecords(Write write, TopicPartition partition, int count)
    {
        long[] values = [.. Enumerable.Range(0, count).Select(_ => context.NextValue())];
        write.Records.AddRange(values.Select(value => (partition, value)));
        return [.. values.Select(value => PartitionReader.Encode(value, _schemaId))];
    }
}

/// <summary>Records that become visible together: a batch or a transaction.</summary>
internal sealed record Write(int Round, bool IsAborted)
{
    public List<(TopicPartition Partition, long Value)> Records { get; } = [];

    /// <summary>The offset that the transaction commits together with its records.</summary>
    public (TopicPartition Partition, long Offset)? Input { get; set; }

    public bool IsAcknowledged { get; set; }
}
