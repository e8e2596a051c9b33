using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Handlers;

/// <summary>What clients are told that ask for features which this broker lacks, and what the log says of them.</summary>
public class UnsupportedFeatureTests
{
    [Theory]
    [EveryVersion(ApiKey.ConsumerGroupHeartbeat)]
    public async Task A_member_of_a_consumer_group_is_told_which_protocol_works(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("group.coordinator.rebalance.protocols=classic");
        using TestClient client = await broker.ConnectAsync();

        ConsumerGroupHeartbeatResponse response = await client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(
            new() { GroupId = "g", MemberId = "m" }, version);

        Assert.Equal(ErrorCode.UnsupportedVersion, response.ErrorCode);
        Assert.Contains("group.protocol=classic", response.ErrorMessage, StringComparison.Ordinal);
        AssertWarned(broker, "Client test at 127.0.0.1 asked for the group protocol of KIP-848");
    }

    [Theory]
    [EveryVersion(ApiKey.StreamsGroupHeartbeat)]
    public async Task A_member_of_a_streams_group_is_refused_where_the_protocol_is_off(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("group.coordinator.rebalance.protocols=classic");
        using TestClient client = await broker.ConnectAsync();

        StreamsGroupHeartbeatResponse response = await client.AskAsync<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(
            new() { GroupId = "g", MemberId = "m" }, version);

        Assert.Equal(ErrorCode.UnsupportedVersion, response.ErrorCode);
        Assert.Contains("group.protocol=classic", response.ErrorMessage, StringComparison.Ordinal);
        AssertWarned(broker, "asked for streams groups");
    }

    [Fact]
    public async Task A_client_that_repeats_itself_is_named_once_an_hour_for_each_feature()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("group.coordinator.rebalance.protocols=classic");
        async Task AskAsync()
        {
            using TestClient client = await broker.ConnectAsync();
            for (int i = 0; i < 3; i++)
            {
                await client.AskAsync<ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse>(new() { GroupId = "g", MemberId = "m" }, 1);
                await client.AskAsync<StreamsGroupHeartbeatRequest, StreamsGroupHeartbeatResponse>(new() { GroupId = "g", MemberId = "m" }, 0);
            }
        }

        await AskAsync();
        Assert.Equal(2, Warnings(broker).Count());

        broker.Time.Advance(TimeSpan.FromHours(1));
        await AskAsync();
        Assert.Equal(4, Warnings(broker).Count());
    }

    private static void AssertWarned(MemoryBroker broker, string expected) =>
        Assert.Contains(expected, Assert.Single(Warnings(broker)), StringComparison.Ordinal);

    private static IEnumerable<string> Warnings(MemoryBroker broker) => broker.Loggers.Lines
        .Where(line => line.Level == LogLevel.Warning && line.Text.Contains("which this broker does not support", StringComparison.Ordinal))
        .Select(line => line.Text);
}
