using Compat.Brokers.Faults;
using Compat.Clients.Tests.Drivers;
using Compat.Load.Librdkafka;
using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>Brokers that fail on request, as clients see them.</summary>
public class FaultTests
{
    [Fact]
    public async Task A_producer_tries_again_after_an_error_that_passes()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using KafkaFault fault = kafka.Faults.On(Api.Produce, topic: "orders").Answer(ErrorCode.NotLeaderForPartition).Times(2);

        Assert.Equal(0, await kafka.ProduceAsync("orders", "1", "hello"));

        Assert.Equal(2, fault.Hits);
    }

    [Fact]
    public async Task A_producer_gives_up_after_an_error_that_stays()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        kafka.Faults.On(Api.Produce).Answer(ErrorCode.MsgSizeTooLarge);

        ProduceException<string, string> failure = await Assert.ThrowsAsync<ProduceException<string, string>>(() => kafka.ProduceAsync("orders", "1", "hello"));

        Assert.Equal(ErrorCode.MsgSizeTooLarge, failure.Error.Code);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 1)]
    public async Task A_lost_answer_doubles_a_record_unless_the_producer_is_idempotent(bool isIdempotent, int records)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using KafkaFault fault = kafka.Faults.On(Api.Produce).LoseAnswer().Once();
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.EnableIdempotence = isIdempotent);

        await producer.ProduceAsync("orders", new() { Key = "1", Value = "hello" });

        Assert.Equal(1, fault.Hits);
        Assert.Equal(records, kafka.EndOf("orders"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(20)]
    [InlineData(1_000_000)]
    public async Task An_answer_that_breaks_off_is_asked_for_again(int bytes)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.ProduceAsync("orders", "1", "hello");
        using KafkaFault fault = kafka.Faults.On(Api.Fetch).CutAnswer(bytes).Once();

        Assert.Equal(["hello"], kafka.ConsumeAll("orders", 1));

        Assert.Equal(1, fault.Hits);
    }

    [Fact]
    public async Task One_broker_fails_and_the_others_do_not()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");
        KafkaBroker leader = kafka.LeaderOf("orders");
        KafkaBroker other = kafka.Brokers.First(broker => broker != leader);
        KafkaFault unseen = other.Faults.On(Api.Produce).Optional().Close();
        KafkaFault seen = leader.Faults.On(Api.Produce).Answer(ErrorCode.NotLeaderForPartition).Once();

        await kafka.ProduceAsync("orders", "1", "hello");

        Assert.Equal((0, 1), (unseen.Hits, seen.Hits));
        other.Faults.Clear();
        Assert.Single(kafka.Faults.List.All);
    }

    [Fact]
    public async Task A_fault_hits_a_worker_of_a_share_group_that_reads_the_topic_already()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("mail");
        await kafka.ReadFromBeginningAsync(shareGroup: "mailers");
        await kafka.Topic("mail").ProduceAsync("42", "hello");
        TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using ShareConsumer worker = new(kafka.BootstrapServers, "mailers", "mail", _ =>
        {
            received.TrySetResult();
            return ShareAnswer.Accept;
        });
        await received.Task.WaitAsync(Eventually.Patience);

        await kafka.Faults.On(Api.ShareFetch, topic: "mail").Close().Once().HitAsync();
    }

    [Fact]
    public async Task A_closed_connection_is_made_again()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using KafkaFault fault = kafka.Faults.On(Api.Produce).Close().Nth(2);
        using IProducer<string, string> producer = kafka.CreateProducer();

        foreach (int offset in Enumerable.Range(0, 3))
        {
            Assert.Equal(offset, (await producer.ProduceAsync("orders", new() { Key = "1", Value = "hello" })).Offset.Value);
        }

        Assert.Equal(1, fault.Hits);
    }

    /// <summary>What comes between the two calls of <c>On(...).Close().Nth(2)</c> is hit, although it is the first request.</summary>
    [Fact]
    public async Task Conditions_that_come_first_hold_from_the_beginning()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        KafkaFaultTarget second = kafka.Faults.On(Api.Produce).Nth(2);
        Assert.Equal(0, await kafka.ProduceAsync("orders", "1", "before"));
        Assert.Empty(kafka.Faults.List.All);

        using KafkaFault fault = second.Answer(ErrorCode.MsgSizeTooLarge);
        Fault known = kafka.Faults.List.All.Single();
        Assert.Equal((1, 1), (known.After, known.Times));

        Assert.Equal(1, await kafka.ProduceAsync("orders", "1", "first"));
        await Assert.ThrowsAsync<ProduceException<string, string>>(() => kafka.ProduceAsync("orders", "1", "second"));
        Assert.Equal(2, await kafka.ProduceAsync("orders", "1", "third"));
    }

    [Fact]
    public async Task A_target_can_be_used_again()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        KafkaFaultTarget produce = kafka.Faults.On(Api.Produce).Optional();

        produce.Times(2).WithProbability(0.5, seed: 1).Close();
        produce.After(1).Drop();

        Assert.Equal([(0, 2, 0.5), (1, null, 1)], kafka.Faults.List.All.Select(fault => (fault.After, fault.Times, fault.Probability)));
    }

    [Fact]
    public async Task One_partition_fails_and_the_others_do_not()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", partitions: 3);
        using KafkaFault fault = kafka.Faults.On(Api.OffsetCommit, topic: "orders").Once().Answer(ErrorCode.OffsetMetadataTooLarge, partitions: 1);
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app", config => config.EnableAutoCommit = false);

        Assert.ThrowsAny<KafkaException>(() => consumer.Commit(Enumerable.Range(0, 3).Select(partition => new TopicPartitionOffset("orders", partition, 5))));

        Assert.Equal(5, await kafka.Group("app").CommittedAsync("orders", partition: 0));
        Assert.Null(await kafka.Group("app").CommittedAsync("orders", partition: 1));
        Assert.Equal(["OFFSET_METADATA_TOO_LARGE"], kafka.Traffic.Single(request => request.Fault is not null).Errors);
    }

    [Fact]
    public async Task A_consumer_goes_on_with_a_partition_that_failed()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", partitions: 2);
        using KafkaFault fault = kafka.Faults.On(Api.Fetch, topic: "orders").Once().Answer(ErrorCode.NotLeaderForPartition, 1);
        await kafka.Topic("orders").ProduceAsync("1", "one", partition: 0);
        await kafka.Topic("orders").ProduceAsync("2", "two", partition: 1);
        using IConsumer<string, string> consumer = kafka.CreateConsumer("app");
        consumer.Subscribe("orders");

        Assert.Equal(["one", "two"], new[] { consumer.Take().Message.Value, consumer.Take().Message.Value }.Order());
        Assert.Equal(1, fault.Hits);
    }

    [Fact]
    public async Task A_request_that_is_dropped_ends_by_the_time_out_of_its_client()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using KafkaFault fault = kafka.Faults.On(Api.Produce).Drop().Once();
        using IProducer<string, string> producer = kafka.CreateProducer(config => (config.RequestTimeoutMs, config.SocketTimeoutMs) = (500, 1000));

        Assert.Equal(0, (await producer.ProduceAsync("orders", new() { Key = "1", Value = "hello" })).Offset.Value);

        Assert.Equal(1, fault.Hits);
    }

    [Fact]
    public async Task A_held_request_goes_on_when_the_test_says_so()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        KafkaFault held = kafka.Faults.On(Api.Produce, client: "slow").Hold();
        using IProducer<string, string> slow = kafka.CreateProducer(config => config.ClientId = "slow");
        Task<DeliveryResult<string, string>> first = slow.ProduceAsync("orders", new() { Key = "1", Value = "first" });
        await held.HitAsync();

        Assert.Equal(0, await kafka.ProduceAsync("orders", "2", "second"));
        Assert.False(first.IsCompleted);
        held.Release();

        Assert.Equal(1, (await first).Offset.Value);
    }

    [Fact]
    public async Task A_delay_keeps_the_order_of_a_producer()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders");
        KafkaFault delay = kafka.Faults.On(Api.Produce).Delay(TimeSpan.FromMilliseconds(50)).WithProbability(0.5, seed: 7);
        using IProducer<string, string> producer = kafka.CreateProducer(config => (config.EnableIdempotence, config.BatchNumMessages) = (true, 1));

        await Task.WhenAll(Enumerable.Range(0, 20).Select(i => producer.ProduceAsync("orders", new() { Key = "1", Value = $"{i}" })));

        Assert.Equal(Enumerable.Range(0, 20).Select(i => $"{i}"), kafka.ConsumeAll("orders", 20));
        Assert.NotEqual(0, delay.Hits);
    }

    [Fact]
    public async Task Brokers_do_not_fail_each_other()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("orders");
        using KafkaFault fault = kafka.Faults.On(Api.Fetch).Optional().Close();

        await kafka.ProduceAsync("orders", "1", "hello");

        Assert.Equal(0, fault.Hits);
    }

    [Fact]
    public async Task A_fault_that_does_not_hit_says_so()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        using KafkaFault fault = kafka.Faults.On(Api.Fetch, topic: "orders").Optional().Drop();

        TimeoutException failure = await Assert.ThrowsAsync<TimeoutException>(() => fault.HitAsync(within: TimeSpan.FromMilliseconds(1)));

        Assert.Equal("Drop of Fetch for orders has hit 0 and not 1 requests within 0.001 s.", failure.Message);
    }

    [Fact]
    public async Task What_cannot_be_is_refused()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();

        Assert.Throws<ArgumentException>(() => kafka.Faults.On(Api.Produce).Answer(ErrorCode.Local_AllBrokersDown));
        Assert.Throws<ArgumentException>(() => kafka.Faults.On(Api.Produce).Answer(ErrorCode.NoError));
        Assert.Contains("Produce", Assert.Throws<ArgumentException>(() => kafka.Faults.On().Answer(ErrorCode.Unknown)).Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => kafka.Faults.On(Api.Produce).Answer(ErrorCode.NotEnoughReplicas, partitions: []));
        Assert.Throws<ArgumentException>(() => kafka.Faults.On(Api.Heartbeat).Answer(ErrorCode.UnknownMemberId, partitions: 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().Times(0));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().After(-1));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().Nth(0));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().WithProbability(1.5, 1));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().Optional().Drop().Times(0));
        Assert.Throws<ArgumentOutOfRangeException>(() => kafka.Faults.On().Optional().Drop().WithProbability(0, 1));
    }

    [Fact]
    public void The_names_and_numbers_of_requests_are_Kafkas() =>
        Assert.All(Enum.GetValues<Api>(), api => Assert.Equal(api.ToString(), ((Wire.ApiKey)(short)api).ToString()));
}
