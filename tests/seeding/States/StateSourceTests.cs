using System.Collections.Concurrent;
using Compat.Operations.States;
using Compat.Server.Hosting;
using Compat.Testing;

namespace Compat.Seeding.Tests.States;

/// <summary>
/// Loads the sample of format 1, which every later release must open. Never write it again. Its topic orders has deleted records, gaps, and transactions
/// that are committed, aborted, open, and decided without a marker. It also has groups of both types, a schema, settings, an ACL, a quota and a user.
/// </summary>
public sealed class StateSourceTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentQueue<string> _log = new();

    private static string Sample => Path.Combine(Paths.SourceFolder(), "format-1.tar.zst");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task The_sample_of_format_1_opens(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new() { Brokers = brokers, From = [Sample], Log = _log.Enqueue }, Token);
        if (brokers > 1)
        {
            await kafka.MoveLeaderAsync("orders", 0, kafka.Brokers.First(broker => broker != kafka.LeaderOf("orders")));
        }

        IReadOnlyList<KafkaRecord> records = await kafka.Topic("orders").ShouldHaveAsync(4);
        Assert.Equal(["101 first", "110 committed", "115 decided", "116 last"], records.Select(record => $"{record.Offset} {record.Value}"));
        Assert.All(records, record => Assert.Equal((1_600_000_000_000 + record.Offset, "k", "1"), (record.Timestamp.ToUnixTimeMilliseconds(), record.Key, record.Header("trace"))));
        Assert.Equal(110, await kafka.Group("billing").CommittedAsync("orders"));
        Assert.Equal(5_000_000_000, await kafka.Topic("orders").ProduceAsync("k", "new", partition: 1));
        Assert.Single(_log, line => line.Contains("cannot work on this broker: remote.storage.enable", StringComparison.Ordinal));
        Assert.DoesNotContain(_log, line => line.Contains("left out", StringComparison.Ordinal));
        using var http = new HttpClient();
        Assert.Contains("string", await http.GetStringAsync(new Uri($"{kafka.SchemaRegistryUrl}/schemas/ids/7"), Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Records_follow_a_state_and_a_restart_adds_nothing()
    {
        var options = new TestKafkaOptions { From = [Write("jobs.jsonl", """{"value":"fourth"}"""), Sample], DataDirectory = Path.Combine(_directory.Path, "data"), Log = _log.Enqueue };
        for (int start = 0; start < 2; start++)
        {
            await using TestKafka kafka = await TestKafka.StartAsync(options, Token);
            Assert.Equal(["done", "second", "third", "fourth"], (await kafka.Topic("jobs").ReadAsync()).Select(record => record.Value));
            Assert.Equal(2 * start, _log.Count(line => line.Contains("no records are loaded into existing topics", StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task Only_the_cluster_settings_that_cannot_work_are_left_out()
    {
        string first = Path.Combine(_directory.Path, "first.tar"), second = Path.Combine(_directory.Path, "second.tgz");
        StateWriter.WriteFile(new SavedState { ClusterSettings = { ["node.id"] = "7", ["message.max.bytes"] = "200" } }, first, 0, Token);
        StateWriter.WriteFile(new SavedState { ClusterSettings = { ["message.max.bytes"] = "9000" }, Topics = { new("empty", 1) { Partitions = { new() } } } }, second, 0, Token);
        await using TestKafka kafka = await TestKafka.StartAsync(new() { From = [first, second], Log = _log.Enqueue }, Token);

        Assert.Single(_log, line => line.Contains("are left out (node.id)", StringComparison.Ordinal));
        Assert.Equal(0, await kafka.Topic("empty").ProduceAsync("k", "small"));
        await Assert.ThrowsAnyAsync<Exception>(() => kafka.Topic("empty").ProduceAsync("k", new string('x', 300)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_topic_whose_retention_cannot_be_read_keeps_its_records(bool isInherited)
    {
        string file = Path.Combine(_directory.Path, "unreadable.tar");
        var topic = new SavedTopic("ledger", 1) { Partitions = { new() } };
        var state = new SavedState { Topics = { topic } };
        (isInherited ? state.ClusterSettings : topic.Settings)[isInherited ? "log.retention.ms" : "retention.ms"] = "for ever";
        StateWriter.WriteFile(state, file, 0, Token);
        await using TestKafka kafka = await TestKafka.StartAsync(new() { From = [file], Log = _log.Enqueue }, Token);
        await kafka.Topic("ledger").ProduceAsync("k", "old");

        kafka.Clock.Advance(TimeSpan.FromDays(30));

        Assert.Single(await kafka.Topic("ledger").ReadAsync());
        Assert.Single(_log, line => line.Contains("keeps all records with retention.ms=-1", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Files_that_do_not_fit_are_refused()
    {
        string copy = Path.Combine(_directory.Path, "copy.tar.zst");
        File.Copy(Sample, copy);
        Assert.Contains("copy.tar.zst: The topic orders is also in", await FailureAsync(Sample, copy), StringComparison.Ordinal);
        Assert.Contains("has 2 partitions, but", await FailureAsync(Sample, Write("topics.yaml", "topics: { orders: { partitions: 1 } }")), StringComparison.Ordinal);

        await File.WriteAllBytesAsync(copy, (await File.ReadAllBytesAsync(Sample, Token))[..^1], Token);
        Assert.Contains("copy.tar.zst: The file ends too early", await FailureAsync(copy), StringComparison.Ordinal);
    }

    private static async Task<string> FailureAsync(params string[] files) => (await Assert.ThrowsAsync<BrokerStartException>(() => TestKafka.StartAsync(new() { From = files }, Token))).Message;

    private string Write(string name, string text)
    {
        string path = Path.Combine(_directory.Path, name);
        File.WriteAllText(path, text);
        return path;
    }
}
