using Compat.Brokers.Tests.Coverage;
using Compat.Brokers.Tests.Data;
using Compat.Brokers.Tests.Transport;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Legacy;

public class OldRecordsTests
{
    [Theory]
    [EveryVersion(ApiKey.Produce, To = 2)]
    public async Task Messages_are_stored_as_one_batch_with_their_codec_and_fetched_unchanged(short version)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        int magic = version / 2;
        string large = new('x', 100_000);
        foreach (CompressionType codec in (CompressionType[])[CompressionType.None, CompressionType.Gzip, CompressionType.Snappy, CompressionType.Lz4])
        {
            long first = fixture.Partition(0).Log.LogEndOffset;
            byte[] wrapped = OldMessage.Wrap(magic, codec, [.. OldMessage.Of(magic, large), .. OldMessage.Of(magic, null, key: "k")]);

            Assert.Equal((ErrorCode.None, first), await ProduceAsync(client, version, [.. wrapped, .. OldMessage.Of(magic, "", key: "")]));

            RecordBatch stored = fixture.Partition(0).Log.ReadBatches(first).Single();
            Assert.Equal((codec, magic == 0 ? -1 : OldMessage.Timestamp), (stored.CompressionType, stored.MaxTimestamp));
            byte[] expected = [.. OldMessage.Of(magic, large, first), .. OldMessage.Of(magic, null, first + 1, "k"), .. OldMessage.Of(magic, "", first + 2, "")];
            Assert.Equal(expected, await ReadAsync(client, version, first));
        }
    }

    [Fact]
    public async Task One_invalid_message_refuses_all_messages_of_its_partition()
    {
        await using var fixture = new DataFixture(config: new LogConfig { MaxMessageBytes = 1000 });
        using TestClient client = await fixture.ConnectAsync();
        byte[] good = OldMessage.Of(1, "a");
        byte[] damaged = [.. good[..^1], 0];
        byte[][] corrupt =
        [
            damaged, good[..^1], fixture.Batch("a"), Gzip(damaged), Gzip(Gzip(good)), Gzip([]), Gzip(OldMessage.Of(0, "a")),
            OldMessage.Wrap(1, CompressionType.Zstd, good),
        ];

        foreach (byte[] message in corrupt)
        {
            Assert.Equal((ErrorCode.CorruptMessage, -1L), await ProduceAsync(client, 2, [.. good, .. message]));
        }

        Assert.Equal(corrupt.Length, fixture.Partition(0).Counters.FailedProduceRequests);
        Assert.Equal((ErrorCode.MessageTooLarge, -1L), await ProduceAsync(client, 2, OldMessage.Of(1, new string('x', 1000))));
        Assert.Equal((ErrorCode.InvalidRecord, -1L), await ProduceAsync(client, 3, good));
        Assert.Equal(0, fixture.Partition(0).Log.LogEndOffset);
        fixture.MoveLeader(0, 2);
        Assert.Equal((ErrorCode.NotLeaderOrFollower, -1L), await ProduceAsync(client, 2, good));

        static byte[] Gzip(byte[] messages) => OldMessage.Wrap(1, CompressionType.Gzip, messages);
    }

    [Theory]
    [EveryVersion(ApiKey.Fetch, To = 3)]
    public async Task A_fetch_passes_markers_empty_batches_and_compacted_records(short version)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        using var compacted = new RecordBatchBuilder { LastOffset = 4, PartitionLeaderEpoch = DataFixture.LeaderEpoch };
        using var empty = new RecordBatchBuilder { BaseOffset = 5, LastOffset = 9, PartitionLeaderEpoch = DataFixture.LeaderEpoch };
        fixture.Partition(0).Log.AppendAsFollower(DataFixture.BatchOf(compacted, "kept"), DataFixture.LeaderEpoch);
        fixture.Partition(0).Log.AppendAsFollower(empty.Build(), DataFixture.LeaderEpoch);
        for (int producer = 0; producer < 30; producer++)
        {
            byte[] marker = new EndTransactionMarker(ControlRecordType.Commit, 0).ToBatch(fixture.NowMs, producer, 0);
            fixture.Partition(0).AppendAsLeader(marker, 1, AppendOrigin.Coordinator);
        }

        Task<FetchResponse.PartitionData> waiting = FetchAsync(client, version, 1, maxBytes: 100);
        await Eventually.True(() => fixture.WaitingFetches == 1);
        fixture.Append(0, "next");

        Assert.Equal(OldMessage.Of(version / 2, "next", 40), (await waiting).Records.Memory.ToArray());
    }

    [Theory]
    [EveryVersion(ApiKey.Fetch, To = 3)]
    public async Task The_limit_cuts_messages_and_only_v3_exceeds_it_for_the_first(short version)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        string value = new('x', 100);
        fixture.Append(0, value, value, value);
        byte[] second = OldMessage.Of(version / 2, value, 1);
        byte[] rest = [.. second, .. OldMessage.Of(version / 2, value, 2)];

        Assert.Equal(rest[..200], await ReadAsync(client, version, 1, maxBytes: 200));
        Assert.Equal(version == 3 ? second : second[..RecordBatch.HeaderSize], await ReadAsync(client, version, 1, RecordBatch.HeaderSize));
    }

    [Theory]
    [EveryVersion(ApiKey.Fetch, To = 3)]
    public async Task A_message_that_fits_the_limit_only_compressed_is_sent_whole(short version)
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        using var gzip = new RecordBatchBuilder { Compression = Compression.Of(CompressionType.Gzip) };
        string value = new('x', 10_000);
        await ProduceAsync(client, 7, DataFixture.BatchOf(gzip, value));

        Assert.Equal(OldMessage.Of(version / 2, value), await ReadAsync(client, version, 0, maxBytes: 1000));
    }

    [Fact]
    public async Task A_waiting_fetch_counts_stored_bytes()
    {
        await using var fixture = new DataFixture();
        using TestClient client = await fixture.ConnectAsync();
        Task<FetchResponse.PartitionData> waiting = FetchAsync(client, 2, 0, maxBytes: 1000, minBytes: 2 * fixture.Batch("a").Length);
        await Eventually.True(() => fixture.WaitingFetches == 1);

        fixture.Append(0, "a");
        fixture.Append(0, "b");

        byte[] expected = [.. OldMessage.Of(1, "a"), .. OldMessage.Of(1, "b", 1)];
        Assert.Equal(expected, (await waiting).Records.Memory.ToArray());
    }

    [Fact]
    public async Task A_fetch_keeps_the_append_time_and_stops_at_zstd()
    {
        await using var fixture = new DataFixture(config: new LogConfig { MessageTimestampType = TimestampType.LogAppendTime });
        using TestClient client = await fixture.ConnectAsync();
        using var zstd = new RecordBatchBuilder { Compression = Compression.Of(CompressionType.Zstd) };
        await ProduceAsync(client, 0, OldMessage.Of(0, "a"));
        await ProduceAsync(client, 7, DataFixture.BatchOf(zstd, "b"));

        Assert.Equal(OldMessage.Of(1, "a", attributes: (int)RecordBatchAttributes.LogAppendTime), await ReadAsync(client, 2, 0));
        Assert.Equal(ErrorCode.UnsupportedCompressionType, (await FetchAsync(client, 2, 1, 1000)).ErrorCode);
    }

    [Theory]
    [EveryVersion(ApiKey.ListOffsets, To = 0)]
    public async Task ListOffsets_v0_lists_the_end_and_the_starts_of_segments(short version)
    {
        await using var fixture = new DataFixture(config: new LogConfig { SegmentBytes = 100 });
        using TestClient client = await fixture.ConnectAsync();
        Assert.Equal([0L], await ListAsync(-1, 9));
        fixture.Append(0, "a", "b");
        fixture.Append(0, "c");
        fixture.Time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal([3L, 2L, 0L], await ListAsync(-1, int.MaxValue));
        Assert.Equal([3L], await ListAsync(-1, 1));
        Assert.Equal([0L], await ListAsync(-2, 9));
        Assert.Equal([2L, 0L], await ListAsync(fixture.NowMs - 1000, 9));
        Assert.Empty(await ListAsync(1000, 9));
        Assert.Empty(await ListAsync(-1, -1));

        async Task<List<long>> ListAsync(long timestamp, int most)
        {
            var request = new ListOffsetsRequest
            {
                ReplicaId = -1,
                Topics = [new() { Name = DataFixture.Topic, Partitions = [new() { Timestamp = timestamp, MaxNumOffsets = most }] }],
            };
            return (await client.AskAsync<ListOffsetsRequest, ListOffsetsResponse>(request, version)).Topics[0].Partitions[0].OldStyleOffsets;
        }
    }

    private static async Task<(ErrorCode Error, long Offset)> ProduceAsync(TestClient client, short version, byte[] records)
    {
        var request = new ProduceRequest { Acks = 1, TopicData = [new() { Name = DataFixture.Topic, PartitionData = [new() { Records = records }] }] };
        ProduceResponse response = await client.AskAsync<ProduceRequest, ProduceResponse>(request, version);
        ProduceResponse.PartitionProduceResponse partition = response.Responses[0].PartitionResponses[0];
        return (partition.ErrorCode, partition.BaseOffset);
    }

    private static async Task<byte[]> ReadAsync(TestClient client, short version, long offset, int maxBytes = 1_000_000) =>
        (await FetchAsync(client, version, offset, maxBytes)).Records.Memory.ToArray();

    private static async Task<FetchResponse.PartitionData> FetchAsync(TestClient client, short version, long offset, int maxBytes, int minBytes = 1)
    {
        var request = new FetchRequest
        {
            MaxWaitMs = 30_000,
            MinBytes = minBytes,
            Topics = [new() { Topic = DataFixture.Topic, Partitions = [new() { FetchOffset = offset, PartitionMaxBytes = maxBytes }] }],
        };
        return (await client.AskAsync<FetchRequest, FetchResponse>(request, version)).Responses[0].Partitions[0];
    }
}
