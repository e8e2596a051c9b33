using Compat.Clients.Tests.Broker;
using Confluent.Kafka;

namespace Compat.Clients.Tests;

/// <summary>Features that the broker lacks end a client of librdkafka at once and with the reason, not after its timeouts.</summary>
public class UnsupportedFeatureTests
{
    [Fact]
    public async Task A_consumer_with_the_new_group_protocol_fails_with_the_reason_where_it_is_off()
    {
        await using BrokerProcess broker = await BrokerProcess.StartAsync(new Dictionary<string, string> { ["group.coordinator.rebalance.protocols"] = "classic" });
        using IConsumer<Null, string> consumer = new ConsumerBuilder<Null, string>(new ConsumerConfig
        {
            BootstrapServers = broker.Bootstrap,
            GroupId = Names.Unique("new-protocol"),
            GroupProtocol = GroupProtocol.Consumer,
        }).Build();
        consumer.Subscribe(Names.Unique("any"));

        ConsumeException exception = await Assert.ThrowsAsync<ConsumeException>(() => Task.Run(() => consumer.Consume(Wait.Limit)));

        Assert.True(exception.Error.IsFatal, exception.Message);
        Assert.Equal(ErrorCode.UnsupportedVersion, exception.Error.Code);
        Assert.Contains("API version not supported", exception.Message, StringComparison.Ordinal);
    }
}
