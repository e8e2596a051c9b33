using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Sharing;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Data;

/// <summary>What clients see of a topic with <c>delivery.delay.ms</c>.</summary>
public class DelayTests
{
    private const int DelayMs = 60_000;

    [Fact]
    public async Task A_consumer_that_waits_gets_a_record_when_it_is_due()
    {
        await using DataFixture fixture = new(config: LogConfig.Default with { DeliveryDelayMs = DelayMs });
        using TestClient client = await fixture.ConnectAsync();
        fixture.Append(0, "a");
        Assert.Equal(0, await FindLatestAsync(client));
        await client.SendAsync(Fetch(maxWaitMs: 10 * DelayMs), 4);
        await Eventually.True(() => fixture.WaitingFetches > 1);
        fixture.Time.Advance(TimeSpan.FromMilliseconds(DelayMs - 1));
        fixture.Append(0, "b");
        Assert.Equal(0, await FindLatestAsync(await fixture.ConnectAsync()));

        // The second record has the fetch look again. If that is under way just now, it counts the last millisecond from here on.
        Task<(int CorrelationId, FetchResponse Response)> reading = client.ReadAsync<FetchResponse>(ApiKey.Fetch, 4);
        await Eventually.True(() => reading.IsCompleted, fixture.Time, TimeSpan.FromMilliseconds(1));
        FetchResponse.PartitionData data = (await reading).Response.Responses[0].Partitions[0];
        Assert.Equal([(0L, "a")], DataFixture.Values(data.Records.Memory));
        Assert.Equal((1, 1), (data.HighWatermark, await FindLatestAsync(client)));
    }

    [Fact]
    public async Task A_fetch_that_nothing_is_due_for_ends_in_time()
    {
        await using DataFixture fixture = new(config: LogConfig.Default with { DeliveryDelayMs = DelayMs });
        using TestClient client = await fixture.ConnectAsync();
        fixture.Append(0, "a");
        await client.SendAsync(Fetch(maxWaitMs: 500), 4);
        await Eventually.True(() => fixture.WaitingFetches > 1);
        fixture.Time.Advance(TimeSpan.FromMilliseconds(500));
        Assert.Equal(0, (await client.ReadAsync<FetchResponse>(ApiKey.Fetch, 4)).Response.Responses[0].Partitions[0].Records.Size);
        await Eventually.True(() => fixture.WaitingFetches == 0);
    }

    [Fact]
    public async Task A_share_group_gets_a_record_when_it_is_due()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync("share.record.lock.duration.ms=60000");
        using TestClient client = await broker.ConnectAsync();
        using TestClient other = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.JoinAsync();
        await member.ReadAsync();
        await client.AskAsync<IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse>(
            new() { Resources = [new() { ResourceType = 2, ResourceName = MemoryBroker.Topic, Configs = [new() { Name = "delivery.delay.ms", Value = "5000" }] }] }, 1);
        ProduceResponse written = await other.AskAsync<ProduceRequest, ProduceResponse>(
            new()
            {
                Acks = -1,
                TimeoutMs = 1_000,
                TopicData = [new() { Name = MemoryBroker.Topic, PartitionData = [new() { Index = 0, Records = DataFixture.BatchAt(broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "a") }] }],
            },
            9);
        Assert.Equal(ErrorCode.None, written.Responses[0].PartitionResponses[0].ErrorCode);
        Assert.Empty(await member.ReadAsync());
        broker.Time.Advance(TimeSpan.FromMilliseconds(4_900));
        Task<List<(long Offset, string Value, int Delivery)>> read = member.ReadAsync(maxWaitMs: 30_000);
        await Eventually.True(() => read.IsCompleted, broker.Time, TimeSpan.FromMilliseconds(1));
        Assert.Equal([(0L, "a", 1)], await read);
        Assert.InRange(broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), 1_700_000_005_000, 1_700_000_015_000);
    }

    private static FetchRequest Fetch(int maxWaitMs) => new()
    {
        MaxWaitMs = maxWaitMs,
        MinBytes = 1,
        MaxBytes = 1 << 20,
        Topics = [new() { Topic = DataFixture.Topic, Partitions = [new() { PartitionMaxBytes = 1 << 20 }] }],
    };

    private static async Task<long> FindLatestAsync(TestClient client) => (await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(
        new() { ReplicaId = -1, Topics = [new() { Name = DataFixture.Topic, Partitions = [new() { Timestamp = -1, CurrentLeaderEpoch = -1 }] }] }, 5)).Topics[0].Partitions[0].Offset;
}
