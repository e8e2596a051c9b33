namespace Compat.Testing.Tests;

/// <summary>Compaction when a test asks for it.</summary>
public class CompactionTests
{
    private static readonly Dictionary<string, string> Compacted = new() { ["cleanup.policy"] = "compact" };

    [Fact]
    public async Task Each_compaction_leaves_the_last_record_of_a_key_on_every_broker()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers: 3);
        await kafka.CreateTopicAsync("prices", partitions: 2, settings: Compacted);
        for (int i = 0; i < 20; i++)
        {
            await kafka.Topic("prices").ProduceAsync($"{i / 10}", $"{i}", partition: i / 10);
        }

        await kafka.Topic("prices").CompactAsync();
        Assert.Equal(["9", "19"], await ValuesAsync(kafka));

        // Little of it is dirty now.
        await kafka.Topic("prices").ProduceAsync("0", "last", partition: 0);
        await kafka.Topic("prices").CompactAsync();
        await kafka.LeaderOf("prices").KillAsync();
        await kafka.Topic("prices").ShouldReceiveAsync(value: "last");
        Assert.Equal(["last", "19"], await ValuesAsync(kafka));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_deleted_key_goes_after_its_time(int brokers)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(brokers);
        await kafka.CreateTopicAsync("prices", settings: Compacted);
        await kafka.Topic("prices").ProduceAsync("1", "one");
        await kafka.Topic("prices").ProduceAsync("1", null);
        await kafka.Topic("prices").CompactAsync();
        Assert.Null(Assert.Single(await kafka.Topic("prices").ReadAsync()).Value);

        kafka.Clock.Advance(TimeSpan.FromDays(2));
        await kafka.Topic("prices").ProduceAsync("2", "two");
        await kafka.Topic("prices").CompactAsync();

        Assert.Equal(["two"], await ValuesAsync(kafka));
    }

    [Fact]
    public async Task A_topic_that_is_not_compacted_says_so()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        Assert.Equal("There is no topic orders.", (await Assert.ThrowsAsync<InvalidOperationException>(kafka.Topic("orders").CompactAsync)).Message);

        await kafka.CreateTopicAsync("orders");
        Assert.Contains("cleanup.policy", (await Assert.ThrowsAsync<InvalidOperationException>(kafka.Topic("orders").CompactAsync)).Message, StringComparison.Ordinal);
    }

    private static async Task<IEnumerable<string?>> ValuesAsync(TestKafka kafka) => (await kafka.Topic("prices").ReadAsync()).Select(record => record.Value);
}
