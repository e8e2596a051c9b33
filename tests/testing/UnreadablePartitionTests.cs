namespace Compat.Testing.Tests;

public class UnreadablePartitionTests
{
    [Fact]
    public async Task Reads_and_assertions_see_all_records_just_after_the_leader_is_killed()
    {
        var options = new TestKafkaOptions { Brokers = 3 };
        await using TestKafka kafka = await TestKafka.StartAsync(options, TestContext.Current.CancellationToken);
        KafkaTopic orders = kafka.Topic("orders");
        await orders.ProduceAsync("1", "kept");

        await kafka.LeaderOf("orders", 0).KillAsync();
        Task<IReadOnlyList<KafkaRecord>> read = orders.ReadAsync();
        Task none = orders.ShouldNotReceiveAsync(TimeSpan.Zero);
        Task empty = orders.ShouldHaveAsync(0);

        Assert.Single(await read);
        await Assert.ThrowsAsync<KafkaAssertionException>(() => none);
        await Assert.ThrowsAsync<KafkaAssertionException>(() => empty);
    }

    [Fact]
    public async Task A_topic_does_not_count_as_empty_while_no_broker_is_running()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions(), TestContext.Current.CancellationToken);
        KafkaTopic orders = kafka.Topic("orders");
        await orders.ProduceAsync("1", "kept");

        await kafka.Brokers[0].KillAsync();

        await Assert.ThrowsAsync<InvalidOperationException>(() => orders.ShouldNotReceiveAsync(TimeSpan.Zero));
        await Assert.ThrowsAsync<KafkaAssertionException>(() => orders.ShouldHaveAsync(0, TimeSpan.Zero));
    }
}
