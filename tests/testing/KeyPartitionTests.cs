using Compat.Testing.Tests.Clients;
using Confluent.Kafka;

namespace Compat.Testing.Tests;

/// <summary>The partition that a record of the test goes to.</summary>
public class KeyPartitionTests
{
    [Fact]
    public async Task A_key_goes_to_the_partition_that_Confluent_Kafka_chooses()
    {
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = new Dictionary<string, string> { ["Num.Partitions"] = "7" } });
        using IProducer<string, string> producer = kafka.CreateProducer();
        foreach (string key in Enumerable.Range(0, 20).Select(number => $"ké{number}"))
        {
            await kafka.Topic("orders").ProduceAsync(key, "from the test");
            await producer.ProduceAsync("orders", new() { Key = key, Value = "from the application" });
        }

        IReadOnlyList<KafkaRecord> records = await kafka.Topic("orders").ShouldHaveAsync(40);
        Assert.Equal(7, kafka.PartitionsOf("orders"));
        Assert.All(records.GroupBy(record => record.Key), key => Assert.Single(key.DistinctBy(record => record.Partition)));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public async Task A_key_follows_the_application_or_the_setting_and_otherwise_warns(bool isApplicationFirst, bool isSet)
    {
        Dictionary<string, string> settings = isSet ? new() { ["init.partitioner"] = "murmur2_random" } : [];
        await using TestKafka kafka = await TestKafka.StartAsync(new TestKafkaOptions { Settings = settings, OnWarning = _ => { } });
        await kafka.CreateTopicAsync("orders", partitions: 7);
        using IProducer<string, string> producer = kafka.CreateProducer(config => config.Partitioner = Partitioner.Murmur2Random);
        string[] keys = ["a", "b", "c", "d", "e"];
        foreach (bool isApplication in new[] { isApplicationFirst, !isApplicationFirst })
        {
            await Task.WhenAll(keys.Select(Task (key) =>
                isApplication ? producer.ProduceAsync("orders", new() { Key = key }) : kafka.Topic("orders").ProduceAsync(key, null)));
        }

        bool areTogether = (await kafka.Topic("orders").ShouldHaveAsync(10)).DistinctBy(record => (record.Key, record.Partition)).Count() == keys.Length;
        Assert.Equal(isApplicationFirst || isSet, areTogether);
        Assert.Equal(!areTogether, kafka.Warnings.Any(warning => warning.Contains("init.partitioner=murmur2_random", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_stored_key_of_a_compacted_topic_keeps_its_partition_until_it_is_removed(bool restores)
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("prices", partitions: 6, settings: new Dictionary<string, string> { ["cleanup.policy"] = "compact" });
        KafkaTopic prices = kafka.Topic("prices");
        KafkaMoment empty = await kafka.SnapshotAsync();
        const int JavaPartition = 4;
        await prices.ProduceAsync("a", "old", partition: JavaPartition);

        await prices.ProduceAsync("a", "new");
        await prices.CompactAsync();
        Assert.Equal("new", Assert.Single(await prices.ReadAsync()).Value);

        await (restores ? kafka.RestoreAsync(empty) : kafka.ResetAsync());
        await prices.ProduceAsync("a", "first");
        Assert.NotEqual(JavaPartition, Assert.Single(await prices.ReadAsync()).Partition);
    }

    [Fact]
    public async Task A_given_partition_wins_and_a_record_without_a_key_goes_to_the_first()
    {
        await using TestKafka kafka = await TestKafka.StartAsync();
        await kafka.CreateTopicAsync("orders", partitions: 4);

        await kafka.Topic("orders").ProduceAsync("1", "given", partition: 0);
        await kafka.Topic("orders").ProduceAsync(null, "no key");

        Assert.Equal(2, kafka.EndOf("orders", 0));
    }
}
