using System.Collections.Concurrent;
using Compat.Clients.Tests.Drivers;
using Compat.Load.Librdkafka;
using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests.Recipes;

/// <summary>The situations of docs/reference/TEST-CLUSTERS.md, as a client sees them.</summary>
[Trait("Needs", "Time")]
public class RecipeTests
{
    private static readonly Message<string, string> Order = new() { Key = "42", Value = "hello" };

    [Fact]
    public async Task The_clients_of_the_recipes()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig { BootstrapServers = kafka.BootstrapServers }).Build();

        await kafka.Topic("orders").ProduceAsync("42", "hello"); // only for recipes with a consumer
        using IConsumer<string, string> consumer = new ConsumerBuilder<string, string>(
            new ConsumerConfig { BootstrapServers = kafka.BootstrapServers, GroupId = "app", AutoOffsetReset = AutoOffsetReset.Earliest }).Build();
        consumer.Subscribe("orders");
        Assert.Equal("42", consumer.Take().Message.Key);
        await producer.ProduceAsync("orders", Order);
    }

    [Fact]
    public async Task The_leader_dies()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        using IProducer<string, string> producer = kafka.CreateProducer();
        await kafka.CreateTopicAsync("orders");
        await kafka.LeaderOf("orders").KillAsync();

        await producer.ProduceAsync("orders", Order);
        Assert.Single(kafka.Brokers, broker => !broker.IsRunning);
        await kafka.Topic("orders").ShouldHaveAsync(1);
    }

    [Fact]
    public async Task The_broker_restarts()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer();
        await kafka.Brokers[0].StopAsync();
        Task<DeliveryResult<string, string>> waiting = producer.ProduceAsync("orders", Order);
        await kafka.Brokers[0].StartAsync();

        await waiting;
    }

    [Fact]
    public async Task The_answer_to_a_producer_is_lost()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.EnableIdempotence = true);
        kafka.Faults.OnProduce(topic: "orders").Once().LoseAnswer();

        await producer.ProduceAsync("orders", Order);

        await kafka.Topic("orders").ShouldHaveAsync(records: 1); // 2 without EnableIdempotence
        Assert.Contains(kafka.Traffic, request => request is { Api: Api.Produce, Fault: not null, IsAnswered: false });
    }

    [Fact]
    public async Task A_broker_is_not_the_leader_any_more()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer();
        KafkaFault fault = kafka.Faults.OnProduce().Times(2).Answer(ErrorCode.NotLeaderForPartition);

        await producer.ProduceAsync("orders", Order);

        Assert.Equal(2, fault.Hits);
    }

    [Fact]
    public async Task An_error_that_no_retry_mends()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer();
        kafka.Faults.OnProduce().Answer(ErrorCode.TopicAuthorizationFailed);

        await Assert.ThrowsAsync<ProduceException<string, string>>(() => producer.ProduceAsync("orders", Order));
    }

    [Fact]
    public async Task The_disk_is_full()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        using IProducer<string, string> producer = kafka.CreateProducer();
        kafka.Brokers[0].FillDisk();
        Task<DeliveryResult<string, string>> waiting = producer.ProduceAsync("orders", Order);
        await kafka.WaitUntilAsync(() => kafka.Traffic.Any(request => request.Errors.Count > 0));

        kafka.Brokers[0].RepairDisk();
        await waiting;
    }

    [Fact]
    public async Task Too_few_replicas_are_in_sync()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(
            new TestKafkaOptions { Brokers = 3, Settings = new Dictionary<string, string> { ["min.insync.replicas"] = "3" } });
        await kafka.CreateTopicAsync("orders");
        KafkaBroker follower = kafka.Brokers.First(broker => broker != kafka.LeaderOf("orders") && broker != kafka.Controller);
        await follower.KillAsync();

        // A record that arrives before the leader knows of the kill waits until its request times out.
        var config = new ProducerConfig { BootstrapServers = kafka.BootstrapServers, RequestTimeoutMs = 1000 };
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(config).Build();
        Task<DeliveryResult<string, string>> waiting = producer.ProduceAsync("orders", Order);
        await kafka.WaitUntilAsync(() => kafka.Traffic.Any(request => request.Errors.Contains("NOT_ENOUGH_REPLICAS")));

        await follower.StartAsync();
        await waiting;
    }

    [Fact]
    public async Task A_broker_is_slow()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.MessageTimeoutMs = 1000);
        kafka.Faults.OnProduce().Delay(TimeSpan.FromMinutes(1));

        ProduceException<string, string> failure = await Assert.ThrowsAsync<ProduceException<string, string>>(() => producer.ProduceAsync("orders", Order));

        Assert.Equal(ErrorCode.Local_MsgTimedOut, failure.Error.Code);
    }

    [Fact]
    public async Task Connections_break_by_chance()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.ReconnectBackoffMs = 10);
        kafka.Faults.OnProduce().WithProbability(0.2, seed: 1).Close();

        for (int i = 0; i < 20; i++)
        {
            await producer.ProduceAsync("orders", Order);
        }

        Assert.Contains(kafka.Traffic, request => request is { Api: Api.Produce, Fault: not null, IsAnswered: false });
        await kafka.Topic("orders").ShouldHaveAsync(records: 20);
    }

    [Fact]
    public async Task The_coordinator_of_a_group_moves()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.ProduceAsync("orders", "42", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app");
        consumer.Subscribe("orders");
        consumer.Take();
        await (await kafka.FindCoordinatorAsync("app")).KillAsync();

        await kafka.Topic("orders").ProduceAsync("43", "after");
        Assert.Equal("after", consumer.Take().Message.Value);
        await kafka.Group("app").ShouldCommitAsync("orders", offset: 2);
        Assert.Single(kafka.Brokers, broker => !broker.IsRunning);
    }

    [Fact]
    public async Task A_commit_fails()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "42", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app", config => config.EnableAutoCommit = false);
        consumer.Subscribe("orders");
        kafka.Faults.OnOffsetCommit().Once().Answer(ErrorCode.IllegalGeneration);

        ConsumeResult<string, string> record = consumer.Take();
        Assert.Throws<KafkaException>(() => consumer.Commit(record));

        Assert.Null(await kafka.Group("app").CommittedAsync("orders"));
    }

    [Fact]
    public async Task Something_happens_between_a_record_and_its_commit()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "42", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app", config => config.EnableAutoCommit = false);
        consumer.Subscribe("orders");
        ConsumeResult<string, string> record = consumer.Take();
        KafkaFault held = kafka.Faults.OnOffsetCommit().Hold();
        Task committing = Task.Run(() => consumer.Commit(record));
        await held.HitAsync();

        Assert.Null(await kafka.Group("app").CommittedAsync("orders")); // look at what the application has done so far

        held.Release();
        await committing;
    }

    [Fact]
    public async Task A_consumer_is_thrown_out_of_its_group()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "42", "hello");
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app", config => config.EnableAutoCommit = false);
        consumer.Subscribe("orders");
        consumer.Take();
        KafkaFault silence = kafka.Faults.OnHeartbeat().Hold();
        await silence.HitAsync();

        kafka.Clock.Advance(TimeSpan.FromMinutes(1));
        await kafka.Group("app").ShouldHaveMembersAsync(0);
        silence.Release();

        Assert.Equal("hello", consumer.Take().Message.Value); // it rejoins and gets the uncommitted record again
    }

    [Fact]
    public async Task Records_have_expired()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", settings: new Dictionary<string, string> { ["retention.ms"] = "60000" });
        await kafka.Topic("orders").ProduceAsync("42", "old");

        kafka.Clock.Advance(TimeSpan.FromHours(1));

        await kafka.WaitUntilAsync(async () => (await kafka.Topic("orders").ReadAsync()).Count == 0);
    }

    [Fact]
    public async Task A_topic_is_compacted()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("prices", settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        await kafka.Topic("prices").ProduceAsync("apple", "1");
        await kafka.Topic("prices").ProduceAsync("apple", "2");

        await kafka.Topic("prices").CompactAsync();

        await kafka.Topic("prices").ShouldHaveAsync(records: 1);
    }

    [Fact]
    public async Task A_transaction_hangs()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.TransactionalId = "payments");
        producer.InitTransactions(Eventually.Patience);
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", Order);
        await kafka.Topic("orders").ProduceAsync("43", "behind it"); // no consumer with read_committed sees it yet

        kafka.Clock.Advance(TimeSpan.FromMinutes(2)); // transaction.timeout.ms is a minute

        await kafka.Topic("orders").ShouldReceiveAsync(value: "behind it");
    }

    [Fact]
    public async Task A_worker_of_a_share_group_hangs()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("mail");
        await kafka.ReadFromBeginningAsync(shareGroup: "mailers");
        ConcurrentQueue<int> deliveries = new();
        using ManualResetEventSlim hanging = new();
        ShareAnswer Work(SharedRecord record)
        {
            deliveries.Enqueue(record.Delivery);
            return record.Delivery > 1 || hanging.Wait(Eventually.Patience) ? ShareAnswer.Accept : ShareAnswer.Release;
        }

        await using ShareConsumer one = new(kafka.BootstrapServers, "mailers", "mail", Work);
        await using ShareConsumer other = new(kafka.BootstrapServers, "mailers", "mail", Work);
        await kafka.Topic("mail").ProduceAsync("42", "hello");
        await kafka.WaitUntilAsync(() => deliveries.Contains(1)); // its worker hangs

        kafka.Clock.Advance(TimeSpan.FromSeconds(30)); // group.share.record.lock.duration.ms

        await kafka.WaitUntilAsync(() => deliveries.Contains(2)); // another worker has it
        hanging.Set();
    }

    [Fact]
    public async Task A_second_process_fences_the_first()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> first = kafka.CreateProducer(config => config.TransactionalId = "payments");
        using IProducer<string, string> second = kafka.CreateProducer(config => config.TransactionalId = "payments");
        TimeSpan timeout = Eventually.Patience;
        first.InitTransactions(timeout);
        first.BeginTransaction();
        await first.ProduceAsync("orders", Order);
        second.InitTransactions(timeout); // with the same transactional.id

        KafkaException failure = Assert.ThrowsAny<KafkaException>(() => first.CommitTransaction(timeout));

        Assert.True(failure.Error.IsFatal);
        Assert.Empty(await kafka.Topic("orders").ReadAsync());
    }

    [Fact]
    public async Task A_leader_is_cut_off()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        using IProducer<string, string> producer = kafka.CreateProducer();
        await kafka.CreateTopicAsync("orders");
        KafkaBroker former = kafka.LeaderOf("orders");
        former.Isolate(fromClients: true);

        await producer.ProduceAsync("orders", Order);

        former.Rejoin();
        Assert.NotEqual(former, kafka.LeaderOf("orders"));
    }

    [Fact]
    public async Task Clients_need_a_password_and_rights()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions
        {
            Settings = new Dictionary<string, string>
            {
                ["listeners"] = "SASL_PLAINTEXT://localhost:0",
                ["inter.broker.listener.name"] = "SASL_PLAINTEXT",
                ["sasl.enabled.mechanisms"] = "PLAIN",
                ["sasl.jaas.config"] = "org.apache.kafka.common.security.plain.PlainLoginModule required user_app=\"app-secret\";",
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            },
        });
        await kafka.CreateTopicAsync("orders");
        using IProducer<string, string> producer = new ProducerBuilder<string, string>(new ProducerConfig
        {
            BootstrapServers = kafka.BootstrapServers,
            SecurityProtocol = SecurityProtocol.SaslPlaintext,
            SaslMechanism = SaslMechanism.Plain,
            SaslUsername = "app",
            SaslPassword = "app-secret",
        }).Build();

        ProduceException<string, string> failure = await Assert.ThrowsAsync<ProduceException<string, string>>(() => producer.ProduceAsync("orders", Order));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, failure.Error.Code);
    }

    [Fact]
    public async Task The_cluster_is_an_older_Kafka()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Release = KafkaRelease.V2_8 });
        using IProducer<string, string> producer = kafka.CreateProducer();
        await producer.ProduceAsync("orders", Order);
        await kafka.WaitUntilAsync(() => kafka.Traffic.Any(request => request is { Api: Api.Produce, Version: 9 }));
        await kafka.ProduceAsync("orders", "42", "hello");
    }

    [Fact]
    public async Task Every_test_begins_with_the_same_data()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.Topic("customers").ProduceAsync("1", "Ada"); // once, for all tests
        KafkaMoment prepared = await kafka.SnapshotAsync();

        await kafka.Topic("customers").ProduceAsync("2", "Bob"); // a test
        await kafka.RestoreAsync(prepared);

        await kafka.Topic("customers").ShouldHaveAsync(records: 1);
    }

    [Fact]
    public async Task Tests_share_a_Kafka()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using IProducer<string, string> producer = kafka.CreateProducer();
        await using KafkaScope own = kafka.Isolate();
        await producer.ProduceAsync(own.Name("orders"), Order);

        await own.Topic("orders").ShouldHaveAsync(records: 1);
    }
}
