using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Checkpoints;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Data;

/// <summary>What a running broker has stored about its flushes.</summary>
public class RunRecordTests
{
    private const string Orders = MemoryBroker.Topic;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_topic_has_left_the_record_when_its_log_stops_flushing(bool isDiskFull)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("log.flush.interval.messages=1");
        using TestClient client = await broker.ConnectAsync();
        await Eventually.True(() => CountsAsFlushed(broker));
        broker.Faults.Fault = (operation, path) =>
            isDiskFull && operation == StorageOperation.Write && path.Contains(LastRun.FileName, StringComparison.Ordinal) ? new StorageFullException("full") : null;

        await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = 2, ResourceName = Orders, Configs = [new() { Name = "flush.messages", Value = "2" }] }] }, 1);

        await Eventually.True(() => broker.Parts.Logs.Logs.Any(log => log.Config.FlushMessages == 2));
        Assert.False(CountsAsFlushed(broker));
        Assert.True(broker.Parts.Logs.Directories[0].IsOnline);
    }

    private static bool CountsAsFlushed(MemoryBroker broker) => LastRun.Read(broker.Storage, "/data")?.Flushed.Contains(Orders) == true;
}
