using System.Text;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Client.Reading;
using Compat.Platform.Network;
using Compat.Testing;
using Compat.Wire;

namespace Compat.Client.Tests;

/// <summary>Clients over sockets, as a tool creates them.</summary>
internal static class Clients
{
    public const string Topic = "orders";

    private static readonly SocketChannelDialer Dialer = new(new SocketOptions(-1, -1, 0));

    public static TopicPartition First => new(Topic, 0);

    public static ClientSettings Settings(params string[] lines) => new(Pairs(lines));

    public static Dictionary<string, string> Pairs(params string[] lines) => lines.Select(line => line.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);

    public static KafkaClient Connect(this TestKafka kafka, params string[] lines) => Connect(kafka.BootstrapServers, lines);

    public static KafkaClient Connect(
        string servers, string[] lines, IChannelDialer? dialer = null, Action<KafkaException>? onRetry = null, TimeProvider? time = null)
    {
        ClientSettings settings = Settings([$"bootstrap.servers={servers}", "retry.backoff.max.ms=50", .. lines]);
        return KafkaClient.Create(settings, ClientOptions.From(settings) with { OnRetry = onRetry }, dialer ?? Dialer, "1", time ?? SteadyClock.Shared, new Random(1));
    }

    public static async Task<TestKafka> StartAsync(int brokers = 1, int partitions = 1, KafkaRelease? release = null, params string[] topicSettings)
    {
        TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Brokers = brokers, Release = release, Time = SteadyClock.Shared });
        await kafka.CreateTopicAsync(Topic, partitions, settings: Pairs(topicSettings));
        return kafka;
    }

    public static ProducerRecord TextRecord(string value, int? partition = 0) => new(Topic, null, Encoding.UTF8.GetBytes(value)) { Partition = partition };

    public static string[] Numbers(int count, int first = 0) => [.. Enumerable.Range(first, count).Select(number => $"{number}")];

    public static async Task SendAsync(this Producer producer, IEnumerable<string> values, int? partition = 0)
    {
        foreach (string value in values)
        {
            await producer.SendAsync(TextRecord(value, partition));
        }
    }

    public static async Task WriteAsync(this KafkaClient client, IEnumerable<string> values, int partition = 0)
    {
        await using var producer = new Producer(client, new ProducerOptions());
        await producer.SendAsync(values, partition);
        await producer.FlushAsync();
    }

    public static PartitionReader Reader(this KafkaClient client, long offset = OffsetRequests.Earliest, params string[] lines)
    {
        var reader = new PartitionReader(client, ReaderOptions.From(Settings(["fetch.max.wait.ms=20", .. lines])));
        reader.Assign(First, offset);
        return reader;
    }

    /// <summary>Reads until it has at least so many records.</summary>
    public static async Task<List<string>> TakeAsync(this PartitionReader reader, int count)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        List<string> values = [];
        while (values.Count < count)
        {
            foreach (Wire.Records.Record record in await reader.ReadAsync(timeout.Token))
            {
                values.Add(Encoding.UTF8.GetString(record.Value));
            }
        }

        return values;
    }

    /// <summary>What the topic holds, according to the test package.</summary>
    public static async Task<string[]> ValuesAsync(this TestKafka kafka) => [.. (await kafka.Topic(Topic).ReadAsync()).Select(record => record.Value!)];
}
