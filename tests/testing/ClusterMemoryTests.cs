namespace Compat.Testing.Tests;

public sealed class ClusterMemoryTests
{
    private const string Setting = "log.dirs.memory.max.bytes";

    private static readonly byte[] Large = new byte[600_000];

    private static TestKafkaOptions Limited => new()
    {
        Settings = new Dictionary<string, string> { [Setting] = "1000000", ["log.segment.delete.delay.ms"] = "3600000" },
        OnWarning = _ => { },
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_full_cluster_warns_and_accepts_records_again_after_a_deletion(bool deletesTopic)
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited);
        await kafka.Topic("first").ProduceBytesAsync(null, Large);

        // The limit must also apply to a restored copy.
        await kafka.RestoreAsync(await kafka.SnapshotAsync());
        Task<long> rejected = kafka.Topic("second").ProduceBytesAsync(null, Large);
        await kafka.WaitUntilAsync(() => kafka.Warnings.Count > 0);
        Assert.Matches($"limit of 1000000 bytes.*Raise the setting {Setting}", Assert.Single(kafka.Warnings));
        Assert.False(rejected.IsCompleted);

        await (deletesTopic ? kafka.DeleteTopicAsync("first") : kafka.EmptyTopicAsync("first"));

        Assert.Equal(0, await rejected);
    }

    [Fact]
    public async Task Metadata_uses_the_reserve()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(Limited with { Settings = new Dictionary<string, string> { [Setting] = "1" } });

        await kafka.CreateTopicAsync("orders");
        await kafka.DeleteTopicAsync("orders");

        Assert.Empty(kafka.Warnings);
    }

    [Fact]
    public async Task A_disposed_cluster_keeps_no_data()
    {
        TestKafka kafka = await TestKafka.StartAsync();
        await kafka.Topic("orders").ProduceBytesAsync(null, Large);
        Assert.True(kafka.StoredBytes > Large.Length);

        await kafka.DisposeAsync();

        Assert.Equal(0, kafka.StoredBytes);
    }
}
