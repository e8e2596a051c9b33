using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Groups;

public class HeartbeatIntervalTests
{
    [Theory]
    [InlineData("apache-kafka-java", 500, 500)]
    [InlineData("kgo", 500, 500)]
    [InlineData("librdkafka", 5000, 500)]
    [InlineData("confluent-kafka-dotnet", 5000, 500)]
    [InlineData("karafka", 5000, 500, "v2.5.0-rdkafka-ruby-v0.21.0-librdkafka-v2.16.0")]
    [InlineData("untried", 5000, 5000)]
    public async Task Only_a_tried_client_gets_the_short_interval(string software, int consumerMs, int shareMs, string version = "1")
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = software, ClientSoftwareVersion = version }, 3);
        await client.FindAsync("c");
        await client.FindAsync("s");

        ConsumerGroupHeartbeatResponse consumer = await client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
            new() { GroupId = "c", MemberId = "m", RebalanceTimeoutMs = 1000, SubscribedTopicNames = [MemoryBroker.Topic], TopicPartitions = [] }, 1);
        ShareGroupHeartbeatResponse share = await client.AskAsync<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>(
            new() { GroupId = "s", MemberId = "m", SubscribedTopicNames = [MemoryBroker.Topic] }, 1);

        Assert.Equal((consumerMs, shareMs), (consumer.HeartbeatIntervalMs, share.HeartbeatIntervalMs));
    }
}
