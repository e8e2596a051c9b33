using System.Formats.Tar;
using System.IO.Compression;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Configuration;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Client.Reading;
using Compat.Log.Configuration;
using Compat.Platform;
using Compat.Platform.Network;
using Compat.Platform.Processes;
using Compat.Server.Startup;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Server.Tests.Released;

/// <summary>
/// What released versions promise. The files in this folder come from their brokers: a data directory after <c>kill -9</c>, the names in
/// DescribeConfigs and the families in /metrics. A new release adds to them, and nothing is ever removed.
/// </summary>
public class ReleasedVersionsTests
{
    [Fact]
    public void Released_settings_still_exist()
    {
        string[] current =
        [
            .. BrokerConfigs.Catalog.All.Select(setting => $"broker {setting.Name}"),
            .. TopicConfigs.Catalog.All.Select(setting => $"topic {setting.Name}"),
            .. GroupConfigs.Catalog.All.Select(setting => $"group {setting.Name}"),
        ];

        Assert.Empty(File.ReadLines(PathOf("Settings.txt")).Except(current));
    }

    [Theory]
    [InlineData("3c01917")]
    [InlineData("392a4c1")]
    [InlineData("11e5b05")]
    [InlineData("5ff45a1b")]
    [InlineData("3b588437")]
    [InlineData("c7eef269")]
    [InlineData("cf603b7d")]
    [InlineData("21e2ffc5")]
    [InlineData("7c3d4e8f")]
    [InlineData("b3a03454")]
    [InlineData("1032d863")]
    public async Task A_released_version_s_data_is_served_with_the_released_metrics(string release)
    {
        using var directory = new TemporaryDirectory();
        Extract(release, directory.Path);

        // The topics have no retention limit. The committed offsets must not expire either as the archive ages.
        string[] settings = [$"log.dirs={directory.Path}", "metrics.port=0", "metrics.host=127.0.0.1", "offsets.retention.minutes=100000000"];
        await using BrokerFixture broker = await BrokerFixture.StartAsync(
            BrokerFixture.Options(HostMachine.CreateStorage(), new LevelLoggers(), settings) with { CreateRequestMeter = () => new PrometheusMeter() });
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        var options = new ClientOptions { BootstrapServers = [("localhost", broker.EndPoint.Port)] };
        await using KafkaClient client = KafkaClient.Create(new ClientSettings(new Dictionary<string, string>()), options, dialer, "1", TimeProvider.System, new Random(1));

        // The first three orders were deleted, "latest" was compacted, and "zipped" has 20 records of each codec.
        Assert.Equal(["3", "4", "5", "6", "7", "8", "9"], await ReadAsync(client, "orders"));
        Assert.Equal(["3", "3", "4"], await ReadAsync(client, "latest"));
        Assert.Equal(80, (await ReadAsync(client, "zipped")).Distinct().Count());
        Assert.False(broker.Broker.Parts.Image.Topics.TryGet("gone", out _));
        Assert.Equal("2", broker.Broker.Parts.Config.Current.DynamicDefaults["log.cleaner.threads"]);
        Assert.Equal(new Dictionary<TopicPartition, long> { [new("orders", 0)] = 10, [new("orders", 1)] = 5 }, await client.CommittedOffsetsAsync("billing"));

        using var http = new HttpClient();
        string metrics = await http.GetStringAsync($"http://127.0.0.1:{broker.Broker.MetricsPort}/metrics");

        // The idle shares describe the threads of epoll, and the disk counters come from /proc.
        IEnumerable<string> families = File.ReadLines(PathOf("Metrics.txt"))
            .Where(family => Capabilities.HasEpoll || !family.Contains("avgidle_percent"))
            .Where(family => OperatingSystem.IsLinux() || !family.Contains("_linux_"));
        Assert.Empty(families.Select(family => $"# TYPE {family}").Except(metrics.Split('\n')));
    }

    [Theory]
    [InlineData("11e5b05", false)]
    [InlineData("11e5b05", true)]
    [InlineData("5ff45a1b", false)]
    [InlineData("5ff45a1b", true)]
    [InlineData("3b588437", false)]
    [InlineData("3b588437", true)]
    [InlineData("c7eef269", false)]
    [InlineData("c7eef269", true)]
    [InlineData("cf603b7d", false)]
    [InlineData("cf603b7d", true)]
    [InlineData("21e2ffc5", false)]
    [InlineData("21e2ffc5", true)]
    [InlineData("7c3d4e8f", false)]
    [InlineData("7c3d4e8f", true)]
    [InlineData("b3a03454", false)]
    [InlineData("b3a03454", true)]
    [InlineData("1032d863", false)]
    [InlineData("1032d863", true)]
    public async Task Released_data_directories_and_saved_states_keep_schemas_and_their_ids(string release, bool isSavedState)
    {
        using var directory = new TemporaryDirectory();
        Extract(release, directory.Path);
        TestKafkaOptions options = isSavedState ? new() { From = [PathOf($"{release}-state.tar.zst")] } : new() { DataDirectory = directory.Path };

        await using TestKafka kafka = await TestKafka.StartAsync(options);

        // Schema 1, and 1999 cents in Avro.
        KafkaRecord payment = Assert.Single(await kafka.Topic("payments").ReadAsync());
        Assert.Equal("00000000019E1F", Convert.ToHexString(payment.ValueBytes!.Value.Span));
        Assert.Equal(80, (await kafka.Topic("zipped").ReadAsync()).Count);
        using var http = new HttpClient { BaseAddress = new Uri(kafka.SchemaRegistryUrl) };
        Assert.Contains("cents", await http.GetStringAsync("/schemas/ids/1"));
        Assert.Equal("[1]", await http.GetStringAsync("/subjects/payments-value/versions"));
    }

    // Each topic has an aborted transaction and then a commit in one phase. The logs were truncated as by a power cut during that commit.
    [Theory]
    [InlineData("only-marker")]
    [InlineData("only-decision")]
    public async Task A_one_phase_commit_of_version_0_5_0_completes_after_a_crash(string name)
    {
        using var directory = new TemporaryDirectory();
        Extract("3b588437", directory.Path);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { DataDirectory = directory.Path });
        var address = new Uri($"tcp://{kafka.BootstrapServers}");
        using var client = new SocketClient(new TcpClient(address.Host, address.Port));

        await Eventually.True(async () =>
        {
            DescribeTransactionsResponse described = await client.AskAsync<DescribeTransactionsRequest, DescribeTransactionsResponse>(new() { TransactionalIds = [name] }, 0);
            return described.TransactionStates[0].TransactionState == "CompleteCommit";
        });

        KafkaRecord record = Assert.Single(await kafka.Topic(name).ReadAsync());
        Assert.Equal("committed", Encoding.UTF8.GetString(record.ValueBytes!.Value.Span));
    }

    private static void Extract(string release, string directory)
    {
        using var archive = new GZipStream(File.OpenRead(PathOf($"{release}.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, directory, overwriteFiles: false);
    }

    private static string PathOf(string name) => Path.Combine(Paths.SourceFolder(), name);

    private static async Task<List<string>> ReadAsync(KafkaClient client, string topic)
    {
        await using var reader = new PartitionReader(client, new ReaderOptions { MaxWaitMs = 20 });
        reader.Assign(new TopicPartition(topic, 0), OffsetRequests.Earliest);
        List<string> values = [];
        FetchedRecords fetched;
        do
        {
            fetched = await reader.ReadAsync();
            foreach (Wire.Records.Record record in fetched)
            {
                values.Add(Encoding.UTF8.GetString(record.Value));
            }
        }
        while (fetched.NextOffset < fetched.HighWatermark);
        return values;
    }
}
