using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Hostile;

/// <summary>Consumers that ask for much and read it slowly. Their records stay in the log until they are sent.</summary>
[Collection(MemoryCollection.Name)]
public class SlowConsumerTests
{
    private const int RecordBytes = 1_000_000;

    private static readonly LogConfig Config = LogConfig.Default with { MaxMessageBytes = 2 * RecordBytes };

    [Fact]
    [Trait("Needs", "Time")]
    public async Task A_hundred_slow_consumers_cost_no_memory_for_what_they_are_promised()
    {
        const int Records = 20;
        await using var fixture = new DataFixture(config: Config);
        Fill(fixture, Records);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        List<TestClient> clients = [];
        for (int i = 0; i < 100; i++)
        {
            TestClient client = await StartFetchAsync(fixture);
            clients.Add(client);
        }

        // Two gigabytes were promised. Each channel holds a window of 64 KiB.
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, 60 * 1024 * 1024);

        // The last ones get theirs while all others stand still.
        foreach (TestClient client in clients.TakeLast(3))
        {
            Assert.Equal(Expected(Records), await ReadValuesAsync(client));
        }

        clients.ForEach(client => client.Dispose());
    }

    [Fact]
    public async Task An_answer_under_way_is_whole_though_its_records_are_deleted()
    {
        await using var fixture = new DataFixture(config: Config with { SegmentBytes = RecordBytes + 1_000 });
        Fill(fixture, 1);
        using TestClient client = await StartFetchAsync(fixture);
        Fill(fixture, 3);

        fixture.Partition(0).Log.DeleteRecordsBefore(3);
        Assert.NotEqual(0, fixture.Partition(0).Log.DeleteOldSegments());

        Assert.Equal(Expected(1), await ReadValuesAsync(client));
    }

    [Fact]
    public async Task An_answer_under_way_ends_with_its_connection_when_other_records_take_the_place_of_its_own()
    {
        await using var fixture = new DataFixture(config: Config);
        Fill(fixture, 5);
        using TestClient client = await StartFetchAsync(fixture);

        fixture.Partition(0).Log.TruncateTo(2);
        Fill(fixture, 5);

        await client.AssertClosedAsync();
        await Eventually.True(() => fixture.Log.Lines.Any(line => line.Contains("a segment was truncated", StringComparison.Ordinal)));
        Assert.DoesNotContain(fixture.Log.Messages, each => each.Level >= LogLevel.Warning);
        using TestClient next = await StartFetchAsync(fixture);
        Assert.Equal(7, (await ReadValuesAsync(next)).Count);
    }

    private static void Fill(DataFixture fixture, int records)
    {
        for (int i = 0; i < records; i++)
        {
            fixture.Append(0, Value(i));
        }
    }

    private static string Value(int index) => new((char)('a' + index), RecordBytes);

    private static List<string> Expected(int records) => [.. Enumerable.Range(0, records).Select(Value)];

    // The server has begun to answer when this returns.
    private static async Task<TestClient> StartFetchAsync(DataFixture fixture)
    {
        TestClient client = await fixture.ConnectAsync();
        await client.SendAsync(
            new FetchRequest
            {
                MaxBytes = 50 * RecordBytes,
                Topics = [new() { Topic = DataFixture.Topic, Partitions = [new() { PartitionMaxBytes = 50 * RecordBytes }] }],
            },
            12);
        await client.UntilAnsweredAsync();
        return client;
    }

    private static async Task<List<string>> ReadValuesAsync(TestClient client)
    {
        (_, FetchResponse response) = await client.ReadAsync<FetchResponse>(ApiKey.Fetch, 12);
        return [.. DataFixture.Values(response.Responses[0].Partitions[0].Records.Memory).Select(record => record.Value)];
    }
}
