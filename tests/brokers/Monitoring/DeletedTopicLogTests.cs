using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Monitoring;

public sealed class DeletedTopicLogTests
{
    [Fact]
    public async Task The_log_names_a_deleted_topic_that_a_metadata_request_creates_again()
    {
        await using MonitoredBroker broker = await MonitoredBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await broker.AskAsync<DeleteTopicsRequest, DeleteTopicsResponse>(new() { TopicNames = ["orders"], TimeoutMs = 30_000 }, 3);
        await Eventually.True(() => !broker.Broker.Parts.Image.Topics.TryGet("orders", out _));

        await broker.AskAsync<MetadataRequest, MetadataResponse>(new() { Topics = [new() { Name = "new" }, new() { Name = "orders" }], AllowAutoTopicCreation = true }, 9);

        string line = Assert.Single(broker.Log.Lines, each => each.Contains("auto.create.topics.enable=false", StringComparison.Ordinal));
        Assert.Matches(@"deleted topic orders .* client \S+ at 127\.0\.0\.1", line);
    }
}
