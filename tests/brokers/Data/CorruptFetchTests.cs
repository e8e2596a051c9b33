using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Sharing;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Platform.Files;
using Compat.Wire;
using Compat.Wire.Messages;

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
    public async Task A_share_fetch_gets_the_error()
    {
        await using MemoryBroker broker = await RestartWithCorruptRecordAsync();
        using TestClient client = await broker.ConnectAsync();
        var member = new ShareMember(broker, client, "m");
        await member.ConfigureAsync(("share.auto.offset.reset", "earliest"));
        await member.JoinAsync();

        // The group's state is loaded in the background.
        await Eventually.True(async () => (await member.FetchAsync(2)).Responses is [{ Partitions: [{ ErrorCode: ErrorCode.CorruptMessage }] }]);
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
