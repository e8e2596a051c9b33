using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;
using Compat.Clients.Tests.Proxy;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Compat.Clients.Tests;

/// <summary>
/// An idempotent producer does not learn that its last batch was written. The records are deleted, the broker goes and comes back, and the producer
/// sends the batch again: it must be known, whatever is left of the log.
/// </summary>
public class RepeatedBatchTests
{
    private const string Topic = "t";

    [Theory]
    [InlineData("deleted", true)]
    [InlineData("deleted", false)]
    [InlineData("deleted, snapshots lost", true)]
    [InlineData("deleted, snapshots lost", false)]
    [InlineData("too old", true)]
    [InlineData("too old", false)]
    [InlineData("kept", true)]
    public async Task A_batch_is_known_again_after_a_restart_without_its_records(string records, bool isKilled)
    {
        await using FaultyProxy proxy = new();
        await using BrokerProcess broker = await StartAsync(proxy);
        await Reference.CreateTopicAsync(Direct(broker), Topic, 1);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(
            new ProducerConfig { BootstrapServers = proxy.Address, EnableIdempotence = true, LingerMs = 0 }).Build();
        await producer.ProduceAsync(Topic, new Message<Null, string> { Value = "answered" });

        proxy.Rule = request => request.Api == ApiNumber.Produce ? Fate.SwallowTheAnswer : Fate.Pass;
        Task<DeliveryResult<Null, string>> unanswered = producer.ProduceAsync(Topic, new Message<Null, string> { Value = "unanswered" });
        await Wait.UntilAsync(() => broker.BatchesOnDisk(Topic).Count == 2, "the second batch is on disk");
        await RemoveRecordsAsync(Direct(broker), records);
        await StopAsync(broker, isKilled);
        if (records.EndsWith("snapshots lost", StringComparison.Ordinal))
        {
            Array.ForEach(Directory.GetFiles(Path.Combine(broker.DataDirectory, $"{Topic}-0"), "*.snapshot"), File.Delete);
        }

        proxy.Rule = _ => Fate.Pass;
        await broker.StartAsync();
        proxy.ForwardTo(broker.Bootstrap);

        await unanswered.WaitAsync(Wait.Limit);
        Assert.Equal(2, await Reference.CountAsync(Direct(broker), Topic, 1));
        Assert.Equal(2, (await producer.ProduceAsync(Topic, new Message<Null, string> { Value = "next" })).Offset.Value);
    }

    private static async Task<BrokerProcess> StartAsync(FaultyProxy proxy)
    {
        BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string>(SharedBroker.QuickSettings)
        {
            ["listeners"] = "PROXIED://127.0.0.1:0,DIRECT://127.0.0.1:0",
            ["advertised.listeners"] = $"PROXIED://{proxy.Address},DIRECT://127.0.0.1:0",
            ["listener.security.protocol.map"] = "PROXIED:PLAINTEXT,DIRECT:PLAINTEXT",
            ["inter.broker.listener.name"] = "DIRECT",
        });
        proxy.ForwardTo(broker.Bootstrap);
        return broker;
    }

    private static string Direct(BrokerProcess broker) => broker.BootstrapOf("DIRECT");

    private static async Task RemoveRecordsAsync(string bootstrap, string how)
    {
        using IAdminClient admin = Reference.Admin(bootstrap);
        if (how.StartsWith("deleted", StringComparison.Ordinal))
        {
            await admin.DeleteRecordsAsync([new TopicPartitionOffset(Topic, 0, 2)]);
        }
        else if (how == "too old")
        {
            await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, List<ConfigEntry>>
            {
                [new ConfigResource { Type = ResourceType.Topic, Name = Topic }] =
                    [new ConfigEntry { Name = "retention.ms", Value = "1", IncrementalOperation = AlterConfigOpType.Set }],
            });
            await Wait.UntilAsync(async () => (await Reference.OffsetsAsync(bootstrap, Topic, 1, OffsetSpec.Earliest()))[0] == 2, () => Task.FromResult("retention has deleted the records"));
        }
    }

    private static async Task StopAsync(BrokerProcess broker, bool isKilled)
    {
        if (isKilled)
        {
            broker.Kill();
        }
        else
        {
            Assert.Equal(0, await broker.StopAsync());
        }
    }
}
