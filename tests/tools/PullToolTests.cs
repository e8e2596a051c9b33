using System.Text;
using Compat.Client.Cluster;
using Compat.Client.Producing;
using Compat.Testing;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Tools.Tests;

public sealed class PullToolTests(SharedKafka shared)
{
    [Theory]
    [InlineData("", "0 1 2 3 4 5 6 7 8 9")]
    [InlineData("--last 3", "7 8 9")]
    [InlineData("--last 0", "")]
    [InlineData("--offsets 2-4", "2 3 4")]
    [InlineData("--offsets 8-", "8 9")]
    [InlineData("--offsets 2-6 --last 2", "5 6")]
    [InlineData("--offsets 50", "")]
    [InlineData("--since 3000 --before 6000", "3 4 5 8")]
    [InlineData("--since 3000 --until 6000", "3 4 5 8")]
    [InlineData("--since 1h", "")]
    [InlineData("--key k1", "1 4 7")]
    [InlineData("--key k1 --key k2 --last 3", "5 7 8")]
    [InlineData("--header odd=1", "1 3 5 7 9")]
    [InlineData("--where customer.id=7", "7")]
    [InlineData("--where customer.id>2 --header odd=0 --key k0", "6")]
    [InlineData("--partition 1", "")]
    public async Task Records_are_selected_from_within_a_batch(string arguments, string offsets)
    {
        string topic = await shared.CreateTopicAsync(partitions: 2);
        await ProduceAsync(shared.Kafka, topic, 10);

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(offsets, string.Join(' ', file.Records.Select(record => record.Offset)));
        Assert.All(file.Records, record => Assert.Equal(
            ($"k{record.Offset % 3}", ValueOf(record.Offset, 0), $"odd={record.Offset % 2}", TimeOf(record.Offset)), (record.Key, record.Value, record.Headers, record.Timestamp)));
        Assert.All(file.Batches.Where(batch => batch.RecordCount > 0), batch => Assert.Equal(CompressionType.Lz4, batch.CompressionType));
        Assert.Equal((file.Records.FirstOrDefault()?.Offset ?? 10, 10), (file.State.Topics[0].Partitions[0].Start, file.State.Topics[0].Partitions[0].End));
    }

    [Theory]
    [InlineData(1000, "")]
    [InlineData(1200, "--key k0 --last 1200")]
    [InlineData(2000, "--key k0")]
    public async Task Last_counts_the_selected_records(int count, string arguments)
    {
        string topic = await shared.CreateTopicAsync();
        await ProduceAsync(shared.Kafka, topic, 6000);

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(Enumerable.Range(0, 6000).Where(offset => arguments == "" || offset % 3 == 0).TakeLast(count), file.Records.Select(record => (int)record.Offset));
    }

    [Fact]
    public async Task The_suggested_command_quotes_a_file_name_with_shell_characters()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has other quotes.");

        ToolResult result = await ToolCall.RunAsync("pull", await shared.CreateTopicAsync(), "-b", shared.Address, "--to", "a $b;.tar");

        Assert.EndsWith("compat --from 'a $b;.tar'\n", result.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_committed_records_are_kept_and_without_their_producer()
    {
        string topic = await shared.CreateTopicAsync();
        await using var setup = new GroupSetup(shared.Kafka);
        await using var producer = new Producer(setup.Client, new ProducerOptions { TransactionalId = topic });
        foreach (string value in (string[])["a", "b", "aborted", "c", "aborted", "open"])
        {
            await producer.ProduceAsync(new ProducerRecord(topic, null, Encoding.UTF8.GetBytes(value)));
            await (value switch { "aborted" => producer.AbortAsync(), "open" => Task.CompletedTask, _ => producer.CommitAsync() });
        }

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--last", "2"]);

        Assert.Equal(["b@2", "c@6"], file.Records.Select(record => $"{record.Value}@{record.Offset}"));
        Assert.All(file.Batches, batch => Assert.False(batch.HasProducerId || batch.IsTransactional));
        Assert.Equal(11, file.State.Topics[0].Partitions[0].End);
        Assert.Contains($"offsets 10-10 of {topic}-0 are left out, because an open transaction", file.Result.Error, StringComparison.Ordinal);
        Assert.Empty((await PulledFile.PullAsync(shared.Address, [topic, "--offsets", "0-9"])).Result.Error);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_transaction_that_stays_open_makes_only_a_named_range_partial()
    {
        string topic = await shared.CreateTopicAsync();
        await using var setup = new GroupSetup(shared.Kafka);
        await using var producer = new Producer(setup.Client, new ProducerOptions { TransactionalId = topic });
        await producer.ProduceAsync(new ProducerRecord(topic, null, "open"u8.ToArray()));

        ToolResult result = await ToolCall.RunAsync("pull", topic, "-b", shared.Address, "--to", "a.tar", "--offsets", "0-0");
        ToolResult sample = await ToolCall.RunAsync("pull", topic, "-b", shared.Address, "--to", "a.tar");

        Assert.Equal((3, 0), (result.ExitCode, sample.ExitCode));
        Assert.Contains("open transaction", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Settings_and_positions_are_kept_with_read_only_requests()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await using var setup = new GroupSetup(kafka);
        string topic = await setup.TopicAsync();
        PulledFile early = await PulledFile.PullAsync(kafka.BootstrapServers, [topic, "--group", "nobody"]);
        Assert.Equal("compat pull: group nobody has no position in these topics\n", early.Result.Error);
        Assert.Equal(0, kafka.PartitionsOf("__consumer_offsets"));
        string group = await setup.IdleGroupAsync(topic);

        PulledFile file = await PulledFile.PullAsync(kafka.BootstrapServers, [topic, "--last", "2", "--group", group]);

        Assert.Equal([2, 3], file.State.Groups.Single().Positions.OrderBy(position => position.Partition).Select(position => position.Offset));
        Assert.Equal(new() { ["retention.ms"] = "-1" }, file.State.Topics.Single().Settings);
        Assert.Equal(
            ["ApiVersions", "DescribeConfigs", "Fetch", "FindCoordinator", "ListOffsets", "Metadata", "OffsetFetch"],
            kafka.Traffic.Where(request => request.Client == "compat-pull").Select(request => $"{request.Api}").Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_user_with_only_the_right_to_read_gets_records_and_positions()
    {
        const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";
        using var ports = new HeldPorts(2);
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = $"PLAINTEXT://127.0.0.1:{ports[0]},SASL_PLAINTEXT://127.0.0.1:{ports[1]}",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["listener.name.sasl_plaintext.plain.sasl.jaas.config"] = $"{Module} user_alice=\"secret\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:ANONYMOUS",
            },
        });
        await using var setup = new GroupSetup(kafka);
        string topic = await setup.TopicAsync();
        await ToolCall.RunAsync("acls", "--bootstrap-server", kafka.BootstrapServers, "--add", "--allow-principal", "User:alice", "--consumer", "--topic", topic, "--group", "*");
        string[] login =
        [
            "--command-property", "security.protocol=SASL_PLAINTEXT", "--command-property", "sasl.mechanism=PLAIN",
            "--command-property", $"sasl.jaas.config={Module} username=\"alice\" password=\"secret\";",
        ];
        await PulledFile.PullAsync($"127.0.0.1:{ports[1]}", [topic, "--group", "nobody", .. login]);
        Assert.Equal(0, kafka.PartitionsOf("__consumer_offsets"));

        PulledFile file = await PulledFile.PullAsync($"127.0.0.1:{ports[1]}", [topic, "--group", await setup.IdleGroupAsync(topic), .. login]);

        Assert.Equal((8, 2), (file.Records.Count, file.State.Groups.Single().Positions.Count));
        Assert.Contains($"the settings of {topic} are left out", file.Result.Error);

        PulledFile accepted = await PulledFile.PullAsync($"127.0.0.1:{ports[1]}", [topic, .. login, "--without-settings"]);
        Assert.Equal((8, ""), (accepted.Records.Count, accepted.Result.Error));
    }

    [Fact]
    public async Task A_pull_that_accepts_omissions_still_checks_its_masks()
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, """{"email":"ann@example.com"}""");
        using var call = new ToolCall { Files = { ["mask.yaml"] = "- { type: MASK, fields: [emial] }" } };

        ToolResult result = await call.StartAsync(
            "pull", topic, "-b", shared.Address, "--to", "a.tar", "--mask", "mask.yaml", "--without-settings", "--allow-partial");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("the rule", result.Error);
    }

    [Theory]
    [InlineData("at>2026-05-01", 0)]
    [InlineData("at<=2026-05", 1)]
    [InlineData("at>2026-05-01T00:00Z", 1)]
    [InlineData("at>=2026-05-01", 1)]
    public async Task A_date_means_its_whole_day_or_month(string filter, int records)
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, """{"at":"2026-05-01T09:00:00Z"}""");

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--where", filter]);

        Assert.Equal((records, ""), (file.Records.Count, file.Result.Error));
    }

    [Fact]
    public async Task A_read_only_client_sends_nothing_else()
    {
        await using var setup = new GroupSetup(shared.Kafka);
        using var dialer = new Platform.Network.SocketChannelDialer(new Platform.Network.SocketOptions(-1, -1, 0));
        await using var client = KafkaClient.Create(new ClientSettings(new Dictionary<string, string>()), setup.Client.Options with { IsReadOnly = true }, dialer, "1", TimeProvider.System, new Random(1));
        string topic = Names.Unique("topic");

        foreach (Func<Task> send in (Func<Task>[])[() => client.WaitForTopicAsync(topic, create: true), () => client.SendAsync(Destination.Any, new ListGroupsRequest())])
        {
            Assert.Equal(ErrorCode.PolicyViolation, (await Assert.ThrowsAsync<KafkaException>(send)).Error);
        }

        Assert.Null(await client.FindTopicAsync(topic));
    }

    [Fact]
    public async Task The_size_limit_is_shared_and_the_summary_names_what_is_cut_short()
    {
        string topic = await shared.CreateTopicAsync(partitions: 3);
        await ProduceAsync(shared.Kafka, topic, 300, partition: 0, padding: 1000);
        await ProduceAsync(shared.Kafka, topic, 300, partition: 1, padding: 1000);
        await ProduceAsync(shared.Kafka, topic, 3, partition: 2, padding: 1000);

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--max-bytes", "200kB"]);

        Assert.InRange(file.State.SegmentBytes, 150_000, 200_000);
        Assert.Contains($"cut short by --max-bytes 200kB: {topic}-0, {topic}-1\n", file.Result.Out);
        Assert.Equal(3, file.Records.DistinctBy(record => record.Partition).Count());
    }

    [Theory]
    [InlineData("100kB", 70)]
    [InlineData("6kB", 2)]
    public async Task Last_keeps_the_newest_records_when_the_size_limit_cuts_it_short(string limit, int atLeast)
    {
        string topic = await shared.CreateTopicAsync();
        await ProduceAsync(shared.Kafka, topic, 297, padding: 1000);

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--last", "250", "--max-bytes", limit]);

        Assert.InRange(file.Records.Count, atLeast, 100);
        Assert.Equal(Enumerable.Range(0, 297).TakeLast(file.Records.Count), file.Records.Select(record => (int)record.Offset));
    }

    [Fact]
    public async Task Many_topics_share_their_requests()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        string[] topics = [.. Enumerable.Range(0, 40).Select(index => $"t{index}")];
        foreach (string topic in topics)
        {
            await kafka.CreateTopicAsync(topic);
            await kafka.Topic(topic).ProduceAsync(null, topic);
        }

        PulledFile file = await PulledFile.PullAsync(kafka.BootstrapServers, topics);

        Assert.Equal(topics, file.Records.Select(record => record.Value));
        Assert.InRange(kafka.Traffic.Count(request => request.Client == "compat-pull"), 1, 20);
    }

    [Fact]
    public async Task Broker_defaults_become_topic_settings()
    {
        var defaults = new Dictionary<string, string> { ["log.cleanup.policy"] = "compact", ["log.retention.hours"] = "1" };
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = defaults });
        await kafka.CreateTopicAsync("orders");

        PulledFile file = await PulledFile.PullAsync(kafka.BootstrapServers, ["orders"]);

        Assert.Equal(new() { ["cleanup.policy"] = "compact", ["retention.ms"] = "3600000" }, file.State.Topics.Single().Settings);
        Assert.Contains("became topic settings: cleanup.policy=compact, retention.ms=3600000", file.Result.Out);
    }

    [Fact]
    public async Task A_share_group_keeps_its_start_offsets()
    {
        await using var setup = new GroupSetup(shared.Kafka);
        string topic = await setup.TopicAsync();
        await shared.RunAsync("share-groups", "--reset-offsets", "--group", topic, "--topic", topic, "--to-offset", "1", "--execute");

        PulledFile file = await PulledFile.PullAsync(shared.Address, [topic, "--group", topic, "--group", "nobody"]);

        Assert.True(Assert.Single(file.State.Groups).IsShareGroup);
        Assert.Equal([1, 1], file.State.Groups[0].Positions.Select(position => position.Offset));
    }

    [Fact]
    public async Task A_slow_pull_shows_progress_and_leaves_no_file_after_an_interrupt()
    {
        string topic = await shared.CreateTopicAsync();
        await ProduceAsync(shared.Kafka, topic, 300, padding: 1000);
        using var call = new ToolCall();
        Task<ToolResult> running = call.StartAsync("pull", topic, "-b", shared.Address, "--rate", "1kB", "--to", "a.tar.zst");
        await Eventually.True(() => call.Error.Contains("records kept, 0 of 1 partitions done\n"));

        call.Interrupt();

        Assert.Equal(130, (await running).ExitCode);
        Assert.Contains("no file was written", call.Error);
        Assert.Empty(Directory.GetFileSystemEntries(call.Directory));
    }

    [Fact]
    public async Task A_pull_continues_at_a_new_leader()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders", replicas: 3);
        await ProduceAsync(kafka, "orders", 300, padding: 1000);
        Task<PulledFile> pulling = PulledFile.PullAsync(kafka.BootstrapServers, ["orders", "--rate", "300kB"]);
        await Eventually.True(() => kafka.Traffic.Any(request => request is { Client: "compat-pull", Api: Api.Fetch }));

        await kafka.LeaderOf("orders").StopAsync();

        Assert.Equal(Enumerable.Range(0, 300), (await pulling).Records.Select(record => (int)record.Offset));
    }

    [Fact]
    public async Task A_rack_reads_from_its_replica()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Brokers = 2,
            Racks = ["a", "b"],
            Settings = new Dictionary<string, string> { ["replica.selector.class"] = "org.apache.kafka.common.replica.RackAwareReplicaSelector" },
        });
        await kafka.CreateTopicAsync("orders", replicas: 2);
        await ProduceAsync(kafka, "orders", 10);
        KafkaBroker follower = kafka.Brokers.Single(broker => broker != kafka.LeaderOf("orders"));

        PulledFile file = await PulledFile.PullAsync(kafka.BootstrapServers, ["orders", "--command-property", $"client.rack={follower.Rack}"]);

        Assert.Equal(10, file.Records.Count);
        Assert.Contains(kafka.Traffic, request => request is { Client: "compat-pull", Api: Api.Fetch } && request.Broker == follower.Id);
    }

    [Fact]
    public async Task The_oldest_release_is_a_source()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Release = Enum.GetValues<KafkaRelease>().Min() });
        await using var setup = new GroupSetup(kafka);
        string topic = await setup.TopicAsync();

        PulledFile file = await PulledFile.PullAsync(kafka.BootstrapServers, [topic, "--last", "2", "--group", await setup.IdleGroupAsync(topic), "--command-property", "client.rack=a"]);

        Assert.Equal((4, 2, 1), (file.Records.Count, file.State.Groups.Single().Positions.Count, file.State.Topics.Single().Settings.Count));
    }

    [Fact]
    public async Task A_dry_run_reads_no_record()
    {
        string topic = await shared.CreateTopicAsync();
        await ProduceAsync(shared.Kafka, topic, 10);

        string plan = (await shared.RunAsync("pull", topic, "--last", "3", "--dry-run")).Succeeded();

        Assert.Equal($"{topic} 0 7-9 10", GroupSetup.Rows(plan)[1]);
        Assert.Contains("ListOffsets, Fetch", plan);
        Assert.DoesNotContain(shared.Kafka.Traffic, request => request.Api == Api.Fetch && request.Topics.Contains(topic));
    }

    [Theory]
    [InlineData("TOPIC absent-topic --to a.tar", "compat pull: topic absent-topic does not exist")]
    [InlineData("__consumer_offsets --to a.tar", "is an internal topic")]
    [InlineData("TOPIC --to a.tar --partition 1", "no named topic has a partition 1")]
    [InlineData("TOPIC --to a.tar --mask absent.yaml", "the mask file absent.yaml does not exist")]
    [InlineData("TOPIC --to absent/a.tar", "absent does not exist")]
    [InlineData("TOPIC --to a.zip", "--to must be a name that ends with")]
    [InlineData("TOPIC", "Name the file to write")]
    [InlineData("TOPIC --to a.tar --rate 0", "--rate must be a size")]
    [InlineData("TOPIC --to a.tar --max-bytes NaN", "--max-bytes must be a size")]
    [InlineData("TOPIC --to a.tar --offsets 5-2", "--offsets must be FIRST-LAST")]
    [InlineData("TOPIC --to a.tar --where a=\"b", "A quote in the filter is not closed")]
    public async Task An_error_leaves_no_file(string arguments, string message)
    {
        using var call = new ToolCall();

        ToolResult result = await call.StartAsync("pull", ["-b", shared.Address, .. arguments.Replace("TOPIC", await shared.CreateTopicAsync()).Split(' ')]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(message, result.FirstErrorLine);
        Assert.Empty(Directory.GetFileSystemEntries(call.Directory));
        Assert.Equal(0, shared.Kafka.PartitionsOf("absent-topic"));
    }

    private static string ValueOf(long offset, int padding) => $$$"""{"customer":{"id":{{{offset}}}}}""" + new string(' ', padding);

    /// <summary>The record at offset 8 is late.</summary>
    private static long TimeOf(long offset) => offset == 8 ? 4500 : offset * 1000;

    private static async Task ProduceAsync(TestKafka kafka, string topic, int count, int partition = 0, int padding = 0)
    {
        await using var setup = new GroupSetup(kafka);
        var options = new ProducerOptions { Compression = padding > 0 ? Compression.None : Compression.Of(CompressionType.Lz4), BatchBytes = 10_000, Linger = TimeSpan.FromSeconds(10) };
        await using var producer = new Producer(setup.Client, options);
        for (int i = 0; i < count; i++)
        {
            await producer.SendAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes($"k{i % 3}"), Encoding.UTF8.GetBytes(ValueOf(i, padding)))
            {
                Partition = partition,
                Timestamp = TimeOf(i),
                Headers = [new("odd", Encoding.UTF8.GetBytes($"{i % 2}"))],
            });
        }

        await producer.FlushAsync();
    }
}
