using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Groups;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Data;

/// <summary>What transaction coordinators of other brokers, and administrators, ask of the leader of a partition.</summary>
public class TransactionMarkerTests
{
    private const long Producer = 77;

    [Theory]
    [EveryVersion(ApiKey.WriteTxnMarkers)]
    public async Task A_marker_ends_the_transaction_in_each_partition(short version)
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        Partition partition = Begin(broker, MemoryBroker.Topic, DataFixture.BatchOf(Transactional(), "a"));
        Assert.Equal(0, partition.Log.LastStableOffset);

        // From transaction version 2 on, the marker has a greater epoch than the records, and one with theirs comes too late.
        WriteTxnMarkersResponse late = await EndAsync(client, version, epoch: 3, transactionVersion: 2, (MemoryBroker.Topic, [0]));
        Assert.Equal([(0, version >= 2 ? ErrorCode.InvalidProducerEpoch : ErrorCode.None)], Codes(late));
        WriteTxnMarkersResponse ended = await EndAsync(client, version, epoch: 4, transactionVersion: 2, (MemoryBroker.Topic, [0, 9]), ("nowhere", [0]));

        Assert.Equal(Producer, Assert.Single(ended.Markers).ProducerId);
        Assert.Equal([(0, ErrorCode.None), (9, ErrorCode.UnknownTopicOrPartition), (0, ErrorCode.UnknownTopicOrPartition)], Codes(ended));
        Assert.Equal(partition.Log.LogEndOffset, partition.Log.LastStableOffset);
        Assert.Equal([(0, ErrorCode.InvalidProducerEpoch)], Codes(await EndAsync(client, version, epoch: 3, transactionVersion: 0, (MemoryBroker.Topic, [0]))));
    }

    [Theory]
    [InlineData(true, 5)]
    [InlineData(false, -1)]
    public async Task The_offsets_committed_in_a_transaction_count_when_it_commits(bool commits, long expected)
    {
        MemoryBroker broker = await MemoryBroker.StartAsync();
        using (TestClient client = await broker.ConnectAsync())
        {
            await client.FindAsync("g");
        }

        int index = broker.Parts.Groups.PartitionFor("g");
        byte[] key = [0, 1, 0, 1, (byte)'g', 0, 6, .. "orders"u8, 0, 0, 0, 0];
        byte[] value = [0, 3, 0, 0, 0, 0, 0, 0, 0, 5, 0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0, 1, 0x8b, 0xcf, 0xe5, 0x68, 0];
        using (RecordBatchBuilder builder = Transactional())
        {
            builder.Append(broker.Time.GetUtcNow().ToUnixTimeMilliseconds(), key, value);
            Append(broker, "__consumer_offsets", index, builder.Build());
        }

        // Kafka led the partition until now: the offsets come with the log.
        await broker.DisposeAsync();
        await using MemoryBroker again = await broker.RestartAsync();
        using TestClient asking = await again.ConnectAsync();
        Assert.Equal((-1, ErrorCode.UnstableOffsetCommit), await FetchAsync(asking));
        Assert.Equal([(index, ErrorCode.None)], Codes(await EndAsync(asking, 2, epoch: 3, transactionVersion: 1, ("__consumer_offsets", [index]), commits)));
        Assert.Equal((expected, ErrorCode.None), await FetchAsync(asking));
    }

    private static RecordBatchBuilder Transactional() => new() { ProducerId = Producer, ProducerEpoch = 3, BaseSequence = 0, IsTransactional = true };

    private static Partition Begin(MemoryBroker broker, string topic, byte[] batch) => Append(broker, topic, 0, batch);

    private static Partition Append(MemoryBroker broker, string topic, int index, byte[] batch)
    {
        Assert.True(broker.Parts.Partitions.TryGet(topic, index, out Partition? partition));
        Assert.Equal(ErrorCode.None, partition.Log.BeginVerification(Producer, 3, bumpsEpoch: false, out TransactionVerification? verification));
        partition.Log.EndVerification(verification!, isVerified: true);
        Assert.Equal(ErrorCode.None, partition.AppendAsLeader(batch, 1, AppendOrigin.Coordinator).ErrorCode);
        return partition;
    }

    private static Task<WriteTxnMarkersResponse> EndAsync(
        TestClient client, short version, short epoch, sbyte transactionVersion, params (string Name, int[] Partitions)[] topics) =>
        EndAsync(client, version, epoch, transactionVersion, topics, commits: true);

    private static Task<WriteTxnMarkersResponse> EndAsync(
        TestClient client, short version, short epoch, sbyte transactionVersion, (string Name, int[] Partitions) topic, bool commits) =>
        EndAsync(client, version, epoch, transactionVersion, [topic], commits);

    private static Task<WriteTxnMarkersResponse> EndAsync(
        TestClient client, short version, short epoch, sbyte transactionVersion, (string Name, int[] Partitions)[] topics, bool commits) =>
        client.AskAsync<WriteTxnMarkersRequest, WriteTxnMarkersResponse>(
            new()
            {
                Markers =
                [
                    new()
                    {
                        ProducerId = Producer,
                        ProducerEpoch = epoch,
                        TransactionResult = commits,
                        TransactionVersion = transactionVersion,
                        Topics = [.. topics.Select(topic => new WriteTxnMarkersRequest.WritableTxnMarkerTopic { Name = topic.Name, PartitionIndexes = [.. topic.Partitions] })],
                    },
                ],
            },
            version);

    private static IEnumerable<(int Partition, ErrorCode Code)> Codes(WriteTxnMarkersResponse response) =>
        response.Markers.SelectMany(marker => marker.Topics).SelectMany(topic => topic.Partitions).Select(partition => (partition.PartitionIndex, partition.ErrorCode));

    private static async Task<(long Offset, ErrorCode Code)> FetchAsync(TestClient client)
    {
        OffsetFetchResponse response = await client.AskAsync<OffsetFetchRequest, OffsetFetchResponse>(
            new() { GroupId = "g", RequireStable = true, Topics = [new() { Name = MemoryBroker.Topic, PartitionIndexes = [0] }] }, 7);
        OffsetFetchResponse.OffsetFetchResponsePartition partition = response.Topics[0].Partitions[0];
        return (partition.CommittedOffset, partition.ErrorCode);
    }
}
