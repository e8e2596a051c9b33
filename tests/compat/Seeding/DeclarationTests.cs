using Compat.Clients.Tests.Broker;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Clients.Tests.Seeding;

/// <summary>Declared topics and users, as librdkafka finds them.</summary>
public sealed class DeclarationTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    private string TopicsFile => Path.Combine(_directory.Path, "topics.yaml");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_topic_for_three_brokers_takes_records_on_one_and_a_restart_keeps_a_clients_changes()
    {
        await using BrokerProcess broker = await StartAsync("""
            apiVersion: kafka.strimzi.io/v1beta2
            kind: KafkaTopic
            metadata: {name: orders}
            spec: {partitions: 3, replicas: 3, config: {min.insync.replicas: 2}}
            """);
        Assert.Single(broker.Lines, line => line.Contains("orders gets 1 replica instead of 3 and min.insync.replicas=1 instead of 2", StringComparison.Ordinal));
        await ProduceAsync(broker.Bootstrap);
        var orders = new ConfigResource { Type = ResourceType.Topic, Name = "orders" };
        using (IAdminClient admin = AdminOf(broker))
        {
            await admin.CreatePartitionsAsync([new PartitionsSpecification { Topic = "orders", IncreaseTo = 6 }]);
            await admin.IncrementalAlterConfigsAsync(new() { [orders] = [new ConfigEntry { Name = "retention.ms", Value = "90000", IncrementalOperation = AlterConfigOpType.Set }] });
        }

        await broker.StopAsync();
        await broker.StartAsync();
        using IAdminClient after = AdminOf(broker);
        Assert.Equal(6, after.GetMetadata("orders", Wait.Limit).Topics[0].Partitions.Count);
        Assert.Equal("90000", (await after.DescribeConfigsAsync([orders]))[0].Entries["retention.ms"].Value);
        Assert.Single(broker.Lines, line => line.EndsWith("topics.yaml:3: orders exists and stays as it is, with 6 partitions (declared: 3), retention.ms=90000 (not declared)", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_mistake_in_the_last_topic_ends_the_start_and_creates_none()
    {
        string data = Path.Combine(_directory.Path, "data");
        File.WriteAllText(TopicsFile, "topics:\n" + string.Concat(Enumerable.Range(1, 20).Select(i => $"  t{i}:\n    partitions: {(i < 20 ? "1" : "zero")}\n")));
        (string file, string[] before) = BrokerBinary.Command(null);
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync(
            file, [.. before, "--from", TopicsFile, "--override", $"log.dirs={data}", "--override", "listeners=PLAINTEXT://127.0.0.1:0"]))!.Value;
        Assert.Equal(1, exitCode);
        Assert.Contains("topics.yaml:41: ", Assert.Single((output + error).Split('\n', StringSplitOptions.RemoveEmptyEntries)), StringComparison.Ordinal);

        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["log.dirs"] = data });
        using IAdminClient admin = AdminOf(broker);
        Assert.Empty(admin.GetMetadata(Wait.Limit).Topics);
    }

    [Fact]
    public async Task A_declared_user_logs_in_at_the_first_attempt_and_reads_only_what_is_allowed()
    {
        await using BrokerProcess broker = await StartAsync(
            """
            topics: [orders, payments]
            ---
            apiVersion: kafka.strimzi.io/v1beta2
            kind: KafkaUser
            metadata: {name: ann}
            spec:
              authentication: {type: scram-sha-512}
              authorization: {type: simple, acls: [{resource: {type: topic, name: orders}, operations: [Read]}]}
            ---
            {apiVersion: v1, kind: Secret, metadata: {name: ann}, stringData: {password: letmein}}
            """,
            new()
            {
                ["listeners"] = "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                ["sasl.enabled.mechanisms"] = "SCRAM-SHA-512",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:ANONYMOUS",
            });
        List<ErrorCode> errors = [];
        var config = new ConsumerConfig
        {
            BootstrapServers = broker.BootstrapOf("SASL_PLAINTEXT"),
            GroupId = "unused",
            EnableAutoCommit = false,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.ScramSha512,
            SaslUsername = "ann",
            SaslPassword = "letmein",
        };
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(config).SetErrorHandler((_, error) => errors.Add(error.Code)).SetLogHandler((_, _) => { }).Build();
        using IAdminClient admin = new DependentAdminClientBuilder(consumer.Handle).Build();
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, admin.GetMetadata("payments", Wait.Limit).Topics[0].Error.Code);

        await ProduceAsync(broker.BootstrapOf("PLAINTEXT"));
        consumer.Assign(new TopicPartitionOffset("orders", 0, 0));
        Assert.Equal("one", NextValue(consumer));
        Assert.DoesNotContain(ErrorCode.Local_Authentication, errors);
        Assert.DoesNotContain(broker.Lines, line => line.Contains("topics.yaml:", StringComparison.Ordinal));
    }

    /// <summary>librdkafka looks for its group's coordinator even if it reads without a group.</summary>
    private static string? NextValue(IConsumer<Null, string> consumer)
    {
        while (true)
        {
            try
            {
                return consumer.Consume(Wait.Limit)?.Message.Value;
            }
            catch (ConsumeException e) when (e.Error.Code == ErrorCode.GroupAuthorizationFailed)
            {
            }
        }
    }

    private static IAdminClient AdminOf(BrokerProcess broker) => new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker.Bootstrap }).Build();

    private static async Task ProduceAsync(string bootstrap)
    {
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig { BootstrapServers = bootstrap, Acks = Acks.All, MessageTimeoutMs = 30_000 }).Build();
        await producer.ProduceAsync(new TopicPartition("orders", 0), new Message<Null, string> { Value = "one" }, TestContext.Current.CancellationToken);
    }

    private Task<BrokerProcess> StartAsync(string declarations, Dictionary<string, string>? settings = null)
    {
        File.WriteAllText(TopicsFile, declarations);
        return BrokerProcess.StartAsync(new Dictionary<string, string>(settings ?? []) { ["init.from"] = TopicsFile });
    }
}
