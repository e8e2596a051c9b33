using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Sharing;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>The answers for a stored batch whose record has changed while the broker was stopped.</summary>
public class CorruptFetchTests
{
    private const string Segment = "/data/orders-0/00000000000000000000.log";

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(12)]
    public async Task A_fetch_is_retried_while_another_replica_may_be_whole(short version)
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        var request = new FetchRequest { Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new() { PartitionMaxBytes = 1_000 }] }] };

        FetchResponse alone = await client.AskAsync<FetchRequest, FetchResponse>(request, version);
        PretendOtherReplicas(broker);
        FetchResponse replicated = await client.AskAsync<FetchRequest, FetchResponse>(request, version);

        Assert.Equal(ErrorCode.CorruptMessage, alone.Responses[0].Partitions[0].ErrorCode);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, replicated.Responses[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public async Task A_search_by_time_is_retried_while_another_replica_may_be_whole()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        PretendOtherReplicas(broker);

        ListOffsetsResponse response = await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(
            new ListOffsetsRequest { ReplicaId = -1, Topics = [new() { Name = MemoryBroker.Topic, Partitions = [new() { Timestamp = 0 }] }] }, 7);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, response.Topics[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public async Task A_share_fetch_gets_the_error_after_at_most_500_ms()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await member.JoinAsync();

        // The group's state is loaded in the background.
        await Eventually.True(async () => (await member.FetchAsync(2)).Responses is [{ Partitions: [{ ErrorCode: ErrorCode.CorruptMessage }] }]);

        ShareFetchResponse response = await PassAsync(broker, 500, () => member.FetchAsync(2, maxWaitMs: 30_000));

        Assert.Equal(ErrorCode.CorruptMessage, response.Responses[0].Partitions[0].ErrorCode);
    }

    [Theory]
    [InlineData(3, false, 30_000, 500)]
    [InlineData(12, false, 30_000, 500)]
    [InlineData(12, true, 30_000, 500)]
    [InlineData(12, false, 100, 100)]
    public async Task A_fetch_that_finds_only_damage_waits_for_at_most_500_ms(short version, bool hasOtherReplicas, int maxWaitMs, int expectedMs)
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        if (hasOtherReplicas)
        {
            PretendOtherReplicas(broker);
        }

        FetchResponse response = await PassAsync(broker, expectedMs, () => client.AskAsync<FetchRequest, FetchResponse>(FetchOfBoth(maxWaitMs), version));

        Assert.Equal(hasOtherReplicas ? ErrorCode.NotLeaderOrFollower : ErrorCode.CorruptMessage, response.Responses[0].Partitions[0].ErrorCode);
    }

    [Fact]
    public async Task Each_fetch_of_a_session_waits_and_has_the_error()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        FetchRequest request = FetchOfBoth(30_000);
        request.SessionEpoch = 0;
        for (int epoch = 1; epoch <= 3; epoch++)
        {
            FetchResponse response = await PassAsync(broker, 500, () => client.AskAsync<FetchRequest, FetchResponse>(request, 12));

            Assert.Equal(ErrorCode.CorruptMessage, response.Responses[0].Partitions[0].ErrorCode);
            request = new FetchRequest { SessionId = response.SessionId, SessionEpoch = epoch, MaxWaitMs = 30_000, MinBytes = 1 };
        }
    }

    [Fact]
    public async Task A_record_of_another_partition_ends_that_wait_and_prevents_the_next()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        FetchRequest request = FetchOfBoth(30_000);
        request.MinBytes = 100_000;
        Task<FetchResponse> waiting = client.AskAsync<FetchRequest, FetchResponse>(request, 12);
        await Eventually.True(() => PartitionOf(broker, 1).Counters.FetchRequests > 0);

        using var batch = new RecordBatchBuilder();
        batch.Append(broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "key"u8.ToArray(), "value"u8.ToArray());
        PartitionOf(broker, 1).AppendAsLeader(batch.Build(), 1, AppendOrigin.Client);

        AssertHasErrorAndRecord(await waiting);
        AssertHasErrorAndRecord(await client.AskAsync<FetchRequest, FetchResponse>(request, 12));

        static void AssertHasErrorAndRecord(FetchResponse response) =>
            Assert.True(response.Responses[0].Partitions is [{ ErrorCode: ErrorCode.CorruptMessage }, { Records.Size: > 0 }]);
    }

    [Fact]
    public async Task Another_error_prevents_that_wait()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        FetchRequest request = FetchOfBoth(30_000);
        request.Topics[0].Partitions[1].FetchOffset = 7;

        FetchResponse response = await client.AskAsync<FetchRequest, FetchResponse>(request, 12);

        Assert.Equal([ErrorCode.CorruptMessage, ErrorCode.OffsetOutOfRange], response.Responses[0].Partitions.Select(partition => partition.ErrorCode));
    }

    private static FetchRequest FetchOfBoth(int maxWaitMs) => new()
    {
        MaxWaitMs = maxWaitMs,
        MinBytes = 1,
        Topics = [new() { Topic = MemoryBroker.Topic, Partitions = [new() { PartitionMaxBytes = 1_000 }, new() { Partition = 1, PartitionMaxBytes = 1_000 }] }],
    };

    private static Partition PartitionOf(MemoryBroker broker, int index) =>
        broker.Parts.Partitions.TryGet(MemoryBroker.Topic, index, out Partition? partition) ? partition : throw new InvalidOperationException();

    /// <summary>Sends a fetch that must wait for exactly so much virtual time.</summary>
    private static async Task<T> PassAsync<T>(MemoryBroker broker, int waitMs, Func<Task<T>> fetch)
    {
        int deadlines = broker.Parts.Requests.Deadlines.Count;
        Task<T> response = fetch();
        await Eventually.True(() => response.IsCompleted || broker.Parts.Requests.Deadlines.Count > deadlines);
        broker.Time.Advance(TimeSpan.FromMilliseconds(waitMs - 1));
        Assert.True(broker.Parts.Requests.Deadlines.Count > deadlines, "The fetch did not wait.");

        broker.Time.Advance(TimeSpan.FromMilliseconds(1));
        await Eventually.True(() => response.IsCompleted);
        return await response;
    }

    private static void PretendOtherReplicas(MemoryBroker broker)
    {
        PartitionLog log = broker.Parts.Logs.Logs.Single(each => each.TopicPartition.Topic == MemoryBroker.Topic && each.TopicPartition.Partition == 0);
        log.HasOtherReplicas = true;
    }

    private static async Task<MemoryBroker> RestartWithCorruptRecordAsync()
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        using (TestClient client = await broker.ConnectAsync())
        {
            await ShareGroupTests.ProduceAtAsync(client, broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), "amount=100");
        }

        await broker.DisposeAsync();
        using (IStorageFile file = broker.Storage.Open(Segment, StorageOpenMode.Existing))
        {
            file.Write("9"u8, broker.Storage.ReadAllBytes(Segment).AsSpan().IndexOf("=100"u8) + 1);
        }

        return await broker.RestartAsync();
    }
}
