using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Confluent.Kafka;

namespace Compat.Clients.Tests.Seeding;

/// <summary>Files of records, compared with what real clients write and read.</summary>
public class LoadedRecordTests(SharedBroker source)
{
    [Fact]
    public async Task The_output_of_kcat_loads_as_the_same_records()
    {
        await Installed.RequireAsync(ClientKinds.Kcat);
        string topic = Names.Unique("shapes");
        await Reference.CreateTopicAsync(source.Bootstrap, topic, 1);
        using (IProducer<string?, string?> producer = new ProducerBuilder<string?, string?>(new ProducerConfig { BootstrapServers = source.Bootstrap }).Build())
        {
            producer.Produce(topic, new() { Key = "", Value = null });
            producer.Produce(topic, new() { Key = null, Value = "" });
            producer.Produce(topic, new() { Key = "a\0\"", Value = "two\r\nlines \U0001F600", Headers = new() { { "h", [0x31] }, { "h", [] }, { "none", null } } });
            producer.Produce(topic, new() { Key = "old", Value = """{"base64":"AA=="}""", Timestamp = new(1000, TimestampType.CreateTime) });
            Assert.Equal(0, producer.Flush(Wait.Limit));
        }

        string dump = await DumpAsync(source.Bootstrap);
        await using BrokerProcess broker = await StartAsync(dump, []);

        Assert.Equal(4, dump.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
        Assert.Equal(dump, await DumpAsync(broker.Bootstrap));

        async Task<string> DumpAsync(string bootstrap) => (await ChildProcess.RunAsync("kcat", ["-b", bootstrap, "-C", "-t", topic, "-e", "-J"]))!.Value.Output;
    }

    [Theory]
    [InlineData("murmur2_random", Partitioner.Murmur2Random)]
    [InlineData("consistent_random", Partitioner.ConsistentRandom)]
    public async Task A_key_is_in_the_partition_that_a_producer_chooses(string setting, Partitioner partitioner)
    {
        string[] keys = [.. Enumerable.Range(0, 1000).Select(index => $"{new string('é', index % 5)}{index}")];
        await using BrokerProcess broker = await StartAsync(
            string.Concat(keys.Select(key => $$"""{"topic":"keys","key":"{{key}}","value":"loaded"}""" + "\n")), new() { ["create.topics"] = "keys:7", ["init.partitioner"] = setting });
        List<ConsumedRecord> loaded = await Reference.ReadAsync(broker.Bootstrap, "keys", keys.Length);

        using IProducer<byte[]?, string> producer = new ProducerBuilder<byte[]?, string>(new ProducerConfig { BootstrapServers = broker.Bootstrap, Partitioner = partitioner }).Build();
        DeliveryResult<byte[]?, string>[] sent = await Task.WhenAll(loaded.Select(record => producer.ProduceAsync("keys", new() { Key = record.Key, Value = "sent" })));

        Assert.Equal(7, loaded.DistinctBy(record => record.Partition).Count());
        Assert.Equal(sent.Select(delivery => delivery.Partition.Value), loaded.Select(record => record.Partition));
    }

    private static async Task<BrokerProcess> StartAsync(string lines, Dictionary<string, string> settings)
    {
        using var directory = new TemporaryDirectory();
        settings["init.from"] = Path.Combine(directory.Path, "records.jsonl");
        await File.WriteAllTextAsync(settings["init.from"], lines);
        return await BrokerProcess.StartAsync(settings);
    }
}
