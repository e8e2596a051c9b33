using System.Text.Json;
using Confluent.Kafka;
using static Compat.Web.Tests.Console.Groups.ConsumerScene;

namespace Compat.Web.Tests.Console.Groups;

public sealed class StallTests
{
    [Fact]
    public async Task A_hung_application_behind_a_fetching_client_is_stalled_until_its_offset_moves()
    {
        await using ConsumerScene scene = await StartAsync();
        using IConsumer<Ignore, string> consumer = scene.Subscribe();
        await ProcessAsync(consumer, 3);
        await scene.PassAsync(61);

        // Automatic commits may repeat the offset.
        await BlockAsync(() => consumer.Commit([new TopicPartitionOffset("orders", 0, 3)]));

        Assert.Contains("although orders 0@3 waits", (await scene.ProblemAsync("stalled")).Show("message"));
        Assert.Equal(["stalled"], (await scene.ReadPageAsync()).ShowAll("members", "status"));
        Assert.Contains("?skip=3&", (await scene.ReadPageAsync()).GetProperty("stuckAt")[0].GetProperty("action").Show("link"));
        Assert.Equal("stalled", (await scene.Http.JsonAsync("topics/orders/records/0/3/why?group=billing")).Show("reason"));
        await ProcessAsync(consumer, 1);
        await scene.AssertHealthyAsync();
    }

    [Theory]
    [InlineData(5, 1, "jobs 0@1 for .* other partitions advance. It has fetched that record 5 times.$")]
    [InlineData(1, 3, "jobs 0@1 for .* other partitions advance.$")]
    public async Task One_partition_is_stalled_if_its_member_retries_or_keeps_up_elsewhere(int fetches, long otherOffset, string message)
    {
        await using ConsumerScene scene = await StartAsync();
        TestMember member = await AdvanceOnePartitionAsync(scene, fetches, otherOffset);

        JsonElement problem = await scene.ProblemAsync("stalled");
        Assert.Matches(message, problem.Show("message"));
        Assert.Equal(fetches > 1, problem.Show("action") != "-");
        JsonElement page = await scene.ReadPageAsync();
        Assert.Equal([true, false], page.ShowAll("partitions", "status").Select(status => status == "stalled"));
        Assert.Equal(["0 1"], page.ShowAll("stuckAt", "partition", "offset"));
        Assert.Equal("stalled 1", (await scene.Http.JsonAsync("topics/jobs/records/0/2/why?group=billing")).Show("reason", "behind"));
        await member.CommitAsync("jobs", 0, 2);
        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_slow_consumer_that_takes_its_partitions_in_turn_is_not_stalled()
    {
        await using ConsumerScene scene = await StartAsync();

        await AdvanceOnePartitionAsync(scene, fetches: 1, otherOffset: 1);

        await scene.AssertHealthyAsync();
    }

    [Theory]
    [InlineData(20)]
    [InlineData(120)]
    public async Task A_consumer_that_is_slow_or_commits_rarely_is_not_stalled(int intervalSeconds)
    {
        await using ConsumerScene scene = await StartAsync();
        using IConsumer<Ignore, string> consumer = scene.Subscribe();
        await ProcessAsync(consumer, 1);
        await scene.PassAsync(intervalSeconds);
        for (int commit = 0; commit < 3; commit++)
        {
            await ProcessAsync(consumer, 1);
            await scene.PassAsync(intervalSeconds);
            await scene.AssertHealthyAsync();
        }
    }

    [Fact]
    public async Task An_idle_consumer_is_not_stalled_by_a_new_record_with_an_old_timestamp()
    {
        await using ConsumerScene scene = await StartAsync();
        scene.Clock.Advance(TimeSpan.FromSeconds(100));
        using IConsumer<Ignore, string> consumer = scene.Subscribe();
        await ProcessAsync(consumer, 20);
        await scene.PassAsync(200);
        await scene.AssertHealthyAsync();

        // The producer has the machine's clock.
        await scene.Fixture.ProduceAsync("orders", 0, "old");
        await BlockAsync(() => Read(consumer));

        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_new_record_of_a_recreated_topic_does_not_count_as_delivered_long_ago()
    {
        await using ConsumerScene scene = await StartAsync();

        // The record's timestamp then precedes the commit, so only the fetch shows its age.
        scene.Clock.Advance(TimeSpan.FromSeconds(100));
        var member = new TestMember(scene.Fixture, "billing", "worker");
        await member.FetchAsync("orders", 19);
        await scene.Http.JsonAsync("DELETE", "topics/orders", null);
        await scene.Fixture.CreateTopicAsync("orders");
        await member.HoldAsync("orders", 0);
        await member.CommitAsync("orders", 0, 0);
        scene.Clock.Advance(TimeSpan.FromSeconds(61));

        await scene.Fixture.ProduceAsync("orders", 0, "new");
        await member.FetchAsync("orders", 0);

        await scene.AssertHealthyAsync();
    }

    [Fact]
    public async Task A_record_of_a_long_transaction_waits_only_from_the_commit_on()
    {
        await using ConsumerScene scene = await StartAsync();
        using IConsumer<Ignore, string> consumer = scene.Subscribe();
        await ProcessAsync(consumer, 20);
        var config = new ProducerConfig { BootstrapServers = scene.Address, TransactionalId = "shop", TransactionTimeoutMs = 600_000 };
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(config).Build();
        await BlockAsync(() => producer.InitTransactions(Eventually.Patience));
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new Message<Null, string> { Value = "late" }, TestContext.Current.CancellationToken);
        await scene.PassAsync(100);

        await BlockAsync(() => producer.CommitTransaction(Eventually.Patience));
        await BlockAsync(() => Read(consumer));

        Assert.Equal("-", (await scene.ReadPageAsync()).Show("problem"));
        await scene.PassAsync(61);
        Assert.Contains("although orders 0@20 waits", (await scene.ProblemAsync("stalled")).Show("message"));
    }

    [Fact]
    public async Task A_consumer_that_pauses_a_retry_topic_has_no_problem()
    {
        await using ConsumerScene scene = await StartAsync(topic: "orders-retry-1000");
        using IConsumer<Ignore, string> consumer = scene.Subscribe();
        await ProcessAsync(consumer, 1);
        consumer.Pause(consumer.Assignment);

        await Eventually.True(async () =>
        {
            scene.Clock.Advance(TimeSpan.FromSeconds(11));
            return (await scene.ReadPageAsync()).ShowAll("members", "status") is ["not-fetching"];
        });
        scene.Clock.Advance(TimeSpan.FromSeconds(61));

        await scene.AssertHealthyAsync();
    }

    /// <summary>Both partitions have three records. Partition 0 stays at offset 1 for a minute, and then the other is committed.</summary>
    private static async Task<TestMember> AdvanceOnePartitionAsync(ConsumerScene scene, int fetches, long otherOffset)
    {
        await scene.Fixture.CreateTopicAsync("jobs", partitions: 2);
        await scene.Fixture.ProduceAsync("jobs", 0, "a", "b", "c");
        await scene.Fixture.ProduceAsync("jobs", 1, "a", "b", "c");
        var member = new TestMember(scene.Fixture, "billing", "worker");
        await member.HoldAsync("jobs", 0, 1);
        await member.CommitAsync("jobs", 0, 1);
        for (int fetch = 0; fetch < fetches; fetch++)
        {
            await member.FetchAsync("jobs", 1);
        }

        scene.Clock.Advance(TimeSpan.FromSeconds(61));
        await member.CommitAsync("jobs", 1, otherOffset);
        return member;
    }
}
