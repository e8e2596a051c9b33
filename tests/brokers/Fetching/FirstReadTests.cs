using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>A consumer waits on the empty partition 0 while it begins to read partition 1, which has a record.</summary>
public sealed class FirstReadTests
{
    private const short FetchVersion = 12;
    private const short ListVersion = 7;
    private const long Earliest = -2;
    private const long Latest = -1;
    private const string Librdkafka = "librdkafka";

    [Fact]
    public async Task A_further_lookup_of_offsets_ends_the_first_wait()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await ListAsync(fixture, List(0, Earliest));
        await client.SendAsync(Fetch(minBytes: 1), FetchVersion);
        await Eventually.True(() => fixture.WaitingFetches == 1);

        await client.SendAsync(List(1, Earliest), ListVersion);

        Assert.Equal(ErrorCode.None, (await client.ReadAsync<FetchResponse>(ApiKey.Fetch, FetchVersion).WaitAsync(Eventually.Patience)).Item2.ErrorCode);
    }

    [Fact]
    public async Task Only_a_few_waits_are_short_while_a_listed_partition_is_not_fetched()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await ListAsync(fixture, List(1, Earliest));

        for (int waitMs = 5; waitMs <= 160; waitMs *= 2)
        {
            await client.SendAsync(Fetch(minBytes: 1), FetchVersion);
            await Eventually.True(() => fixture.WaitingFetches == 1);
            fixture.Time.Advance(TimeSpan.FromMilliseconds(waitMs));
            await client.ReadAsync<FetchResponse>(ApiKey.Fetch, FetchVersion).WaitAsync(Eventually.Patience);
        }

        await AssertWaitsForRecordAsync(fixture, client, minBytes: 1);
    }

    [Theory]
    [InlineData(1, Earliest, 2)]
    [InlineData(1, Latest, 1)]
    [InlineData(0, Earliest, 1)]
    [InlineData(1, Earliest, 1, "apache-kafka-java")]
    public async Task Other_fetches_keep_their_wait(int partition, long timestamp, int minBytes, string software = Librdkafka)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await ListAsync(fixture, List(partition, timestamp), software);

        await AssertWaitsForRecordAsync(fixture, client, minBytes);
    }

    private static async Task<TestClient> ListAsync(DataFixture fixture, ListOffsetsRequest request, string software = Librdkafka)
    {
        fixture.Append(1, "unread");
        TestClient client = await fixture.ConnectAsync();
        await client.AskAsync<ApiVersionsRequest, ApiVersionsResponse>(new() { ClientSoftwareName = software, ClientSoftwareVersion = "2" }, 3);
        await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(request, ListVersion);
        return client;
    }

    private static async Task AssertWaitsForRecordAsync(DataFixture fixture, TestClient client, int minBytes)
    {
        await client.SendAsync(Fetch(minBytes), FetchVersion);
        await Eventually.True(() => fixture.WaitingFetches == 1);
        fixture.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(1, fixture.WaitingFetches);

        fixture.Append(0, "late");
        (_, FetchResponse response) = await client.ReadAsync<FetchResponse>(ApiKey.Fetch, FetchVersion);
        Assert.Equal([(0L, "late")], DataFixture.Values(response.Responses[0].Partitions[0].Records.Memory));
    }

    private static ListOffsetsRequest List(int partition, long timestamp) => new()
    {
        ReplicaId = -1,
        Topics = [new() { Name = DataFixture.Topic, Partitions = [new() { PartitionIndex = partition, Timestamp = timestamp }] }],
    };

    private static FetchRequest Fetch(int minBytes) => new()
    {
        MaxWaitMs = 30_000,
        MinBytes = minBytes,
        MaxBytes = 1_000_000,
        Topics = [new() { Topic = DataFixture.Topic, Partitions = [new() { Partition = 0, PartitionMaxBytes = 1_000_000 }] }],
    };
}
