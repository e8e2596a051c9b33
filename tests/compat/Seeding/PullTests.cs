using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests.Seeding;

/// <summary>What real clients find in a broker that was started from the file of compat pull.</summary>
public sealed class PullTests(SecurityTests.SecuredBroker source) : IClassFixture<SecurityTests.SecuredBroker>, IDisposable
{
    private static readonly string Authority = Path.Combine(Paths.Repository, "tests", "security", "Stores", "ca.pem");

    private readonly TemporaryDirectory _folder = new();
    private readonly string _topic = Names.Unique("pulled");

    private string State => Path.Combine(_folder.Path, "bug.tar.zst");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_last_records_come_through_SASL_SSL_byte_for_byte()
    {
        await RunAsync(0, "topics", "--create", "--topic", _topic, "--partitions", "3");
        await using ClientProcess original = await ConnectAsync();
        await original.ProduceAsync(_topic, Enumerable.Range(0, 3000).Select(index => new OutgoingRecord(
            index % 7 == 0 ? null : [0xFF, (byte)index],
            Key: index % 5 == 0 ? null : new byte[index % 2],
            Partition: index % 3,
            Timestamp: DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeMilliseconds() - index,
            Headers: [new("h", [(byte)index]), new("h", null)])));
        await original.AssignAsync(_topic, [0, 1, 2]);
        await Wait.UntilAsync(() => original.Records.Count == 3000, () => original.Evidence);

        await RunAsync(0, "pull", _topic, "--last", "100", "--to", State);

        await using BrokerProcess target = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["init.from"] = State });
        await using ClientProcess reader = await ClientProcess.StartAsync(ClientKinds.Dotnet, target.Bootstrap);
        await reader.AssignAsync(_topic, [0, 1, 2]);
        await Wait.UntilAsync(() => reader.Records.Count >= 300, () => reader.Evidence);
        Assert.Equal(Describe(original.Records.Where(record => record.Offset >= 900)), Describe(reader.Records));
    }

    [Theory]
    [MemberData(nameof(ClientKinds.All), MemberType = typeof(ClientKinds))]
    public async Task A_client_passes_the_gaps_and_new_records_follow_the_former_end(string name)
    {
        await using ClientProcess original = await ConnectAsync();
        await original.ProduceAsync(_topic, Enumerable.Range(0, 20).Select(index => new OutgoingRecord([1], Key: [(byte)(index is 3 or 9 ? 'a' : 'b')], Partition: 0)));

        await RunAsync(0, "pull", _topic, "--key", "a", "--to", State);

        await using BrokerProcess target = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["init.from"] = State });
        await using ClientProcess writer = await ClientProcess.StartAsync(ClientKinds.Dotnet, target.Bootstrap);
        await writer.ProduceAsync(_topic, [new OutgoingRecord([2], Partition: 0)]);
        await using ClientProcess reader = await ClientProcess.StartAsync(ClientKinds.Named(name), target.Bootstrap);
        await reader.AssignAsync(_topic, [0]);
        await Wait.UntilAsync(() => reader.Records.Count >= 3, () => reader.Evidence);
        Assert.Equal([3, 9, 20], reader.Records.Select(record => record.Offset));
    }

    [Fact]
    public async Task A_missing_topic_is_not_created()
    {
        // On a slow machine, a progress line comes first.
        Assert.EndsWith($"compat pull: topic {_topic} does not exist", await RunAsync(1, "pull", _topic, "--to", State));

        Assert.DoesNotContain(_topic, await RunAsync(0, "topics", "--list"));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    private static IEnumerable<string> Describe(IEnumerable<ConsumedRecord> records) => records.OrderBy(record => record.Partition).Select(record =>
        $"{record.Partition}@{record.Offset} {record.Timestamp} {new RecordHeader("key", record.Key)} {new RecordHeader("value", record.Value)} {string.Join(' ', record.Headers)}");

    private Task<ClientProcess> ConnectAsync() => ClientProcess.StartAsync(
        ClientKinds.Dotnet,
        source.BootstrapOf("SASL_SSL"),
        new Dictionary<string, string> { ["protocol"] = "SASL_SSL", ["mechanism"] = "SCRAM-SHA-512", ["username"] = "alice", ["password"] = "alice-pw", ["ca"] = Authority });

    /// <summary>Runs a tool against the source, and returns all that it has printed.</summary>
    private async Task<string> RunAsync(int exitCode, params string[] words)
    {
        using var settings = new TemporaryDirectory();
        string path = Path.Combine(settings.Path, "prod.properties");
        await File.WriteAllTextAsync(path, $"""
            security.protocol=SASL_SSL
            sasl.mechanism=SCRAM-SHA-512
            sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="alice-pw";
            ssl.truststore.type=PEM
            ssl.truststore.location={Authority.Replace('\\', '/')}
            """);
        (string file, string[] arguments) = BrokerBinary.Command(null);
        var result = (await ChildProcess.RunAsync(file, [.. arguments, .. words, "--bootstrap-server", source.BootstrapOf("SASL_SSL"), "--command-config", path]))!.Value;
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result.Output + result.Error;
    }
}
