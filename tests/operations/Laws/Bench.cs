using System.Text;
using Compat.Testing;
using Compat.Tools.Tests;
using Confluent.Kafka;
using Confluent.SchemaRegistry;

namespace Compat.Operations.Tests.Laws;

/// <summary>A record as Confluent.Kafka writes and reads it.</summary>
internal sealed record Stored(byte[]? Key, byte[]? Value, params (string Name, byte[]? Value)[] Headers)
{
    public int Partition { get; init; }

    public string KeyText => Encoding.UTF8.GetString(Key ?? []);

    public static Stored Of(string? key, string value) => new(key is null ? null : Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));

    /// <summary>The key, value and headers.</summary>
    public override string ToString() => $"{Hex(Key)}>{Hex(Value)} {string.Join(',', Headers.Select(header => $"{header.Name}={Hex(header.Value)}"))}";

    private static string Hex(byte[]? bytes) => bytes is null ? "-" : Convert.ToHexString(bytes);
}

/// <summary>The cluster of one case, as an application with Confluent's libraries sees it.</summary>
internal sealed class Bench(TestKafka kafka) : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly List<IDisposable> _clients = [];
    private int _topics;

    public TestKafka Kafka => kafka;

    public ISchemaRegistryClient Registry => field ??= Keep(new CachedSchemaRegistryClient(new SchemaRegistryConfig { Url = kafka.SchemaRegistryUrl }));

    public HttpClient Http => field ??= Keep(new HttpClient(new SocketsHttpHandler { UseProxy = false }));

    private IConsumer<byte[], byte[]> Consumer => field ??= CreateConsumer();

    public static async Task<Bench> StartAsync(string? seedFolder = null, Action<string>? log = null) =>
        new(await TestKafka.StartAsync(new TestKafkaOptions { From = seedFolder is null ? [] : [seedFolder], Log = log, OnWarning = _ => { } }));

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await kafka.DisposeAsync();
    }

    /// <summary>Creates a topic, and its subject if there is a table with a schema.</summary>
    public async Task<string> CreateTopicAsync(Table? table = null, int partitions = 1, bool isCompacted = false, string? name = null)
    {
        _topics++;
        name ??= $"topic{_topics}";
        await kafka.CreateTopicAsync(name, partitions, settings: new Dictionary<string, string> { ["cleanup.policy"] = isCompacted ? "compact" : "delete" });
        if (table is { Schema: not SchemaKind.None })
        {
            await RegisterAsync(name, table);
        }

        return name;
    }

    public Task<int> RegisterAsync(string topic, Table table, RuleSet? rules = null)
    {
        (_, SchemaType type, string text) = TableSchema.Of(table);
        return Registry.RegisterSchemaAsync($"{topic}-value", new Schema(text, [], type, metadata: null, rules));
    }

    public async Task<ToolResult> RunAsync(string tool, string[] arguments, Dictionary<string, string>? files = null, string input = "")
    {
        using var call = new ToolCall { Input = input };
        foreach ((string name, string text) in files ?? [])
        {
            call.Files[name] = text;
        }

        return await call.StartAsync(tool, ["-b", kafka.BootstrapServers, .. arguments]);
    }

    public IProducer<byte[]?, byte[]?> CreateProducer(Partitioner partitioner = Partitioner.Murmur2Random, string? transactionalId = null)
    {
        var config = new ProducerConfig { BootstrapServers = kafka.BootstrapServers, Partitioner = partitioner, TransactionalId = transactionalId, LingerMs = 0, RetryBackoffMs = 1 };
        return Keep(new ProducerBuilder<byte[]?, byte[]?>(config).SetLogHandler((_, _) => { }).Build());
    }

    /// <summary>Writes records with librdkafka, and returns their partitions.</summary>
    public async Task<List<int>> FillAsync(string topic, IEnumerable<Stored> records, Partitioner partitioner = Partitioner.Murmur2Random)
    {
        IProducer<byte[]?, byte[]?> producer = CreateProducer(partitioner);
        List<int> partitions = [];
        foreach (Stored record in records)
        {
            var message = new Message<byte[]?, byte[]?> { Key = record.Key, Value = record.Value, Headers = [] };
            Array.ForEach(record.Headers, header => message.Headers.Add(header.Name, header.Value));
            partitions.Add((await producer.ProduceAsync(topic, message)).Partition);
        }

        return partitions;
    }

    /// <summary>The records of a topic by partition and offset; none if it does not exist.</summary>
    public List<Stored> Read(string topic)
    {
        long[] ends = [.. Enumerable.Range(0, kafka.PartitionsOf(topic)).Select(partition => kafka.EndOf(topic, partition))];
        List<TopicPartitionOffset> starts = [.. ends.Index().Where(end => end.Item > 0).Select(end => new TopicPartitionOffset(topic, end.Index, 0))];
        if (starts.Count == 0)
        {
            return [];
        }

        List<Stored> records = [];
        Consumer.Assign(starts);
        for (HashSet<int> open = [.. starts.Select(start => start.Partition.Value)]; open.Count > 0;)
        {
            ConsumeResult<byte[], byte[]> result = Consumer.Consume(Patience) ?? throw new TimeoutException($"{topic} cannot be read.");
            if (result.IsPartitionEOF)
            {
                open.Remove(result.Partition);
                continue;
            }

            (string, byte[]?)[] headers = [.. result.Message.Headers.Select(header => (header.Key, (byte[]?)header.GetValueBytes()))];
            records.Add(new Stored(result.Message.Key, result.Message.Value, headers) { Partition = result.Partition });
        }

        Consumer.Unassign();
        return [.. records.OrderBy(record => record.Partition)];
    }

    /// <summary>What consumers read in the records, sorted like <see cref="Table.Meanings"/>.</summary>
    public async Task<string[]> MeaningsAsync(Table table, string topic, IEnumerable<Stored> records)
    {
        List<string> meanings = [];
        foreach (Stored record in records)
        {
            meanings.Add(await TableSchema.ReadAsync(table, Registry, topic, record.Value));
        }

        return [.. meanings.Order(StringComparer.Ordinal)];
    }

    private IConsumer<byte[], byte[]> CreateConsumer()
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "judge",
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            FetchWaitMaxMs = 5,
            CheckCrcs = true,
        };
        return Keep(new ConsumerBuilder<byte[], byte[]>(config).SetLogHandler((_, _) => { }).Build());
    }

    private T Keep<T>(T client)
        where T : IDisposable
    {
        _clients.Add(client);
        return client;
    }
}
