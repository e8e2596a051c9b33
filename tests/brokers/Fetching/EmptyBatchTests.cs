using Compat.Brokers.Fetching;
using Compat.Brokers.Tests.Data;
using Compat.Log;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Brokers.Tests.Fetching;

/// <summary>Batches without records, which some clients cannot pass.</summary>
public sealed class EmptyBatchTests
{
    [Fact]
    public async Task A_read_that_finds_only_an_empty_batch_returns_the_next_records()
    {
        await using var fixture = new DataFixture();
        AppendEmpty(fixture);
        fixture.Append(0, "next");

        using FetchRead read = Read(fixture, version: 11);

        byte[] records = new byte[read.Results[0].Data.Records.Size];
        read.Results[0].Data.Records.CopyTo(records);
        Assert.Equal([(1L, "next")], DataFixture.Values(records));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(10, RecordBatch.HeaderSize)]
    [InlineData(11, RecordBatch.HeaderSize)]
    public async Task A_final_empty_batch_ends_no_wait_and_is_hidden_from_old_clients(short version, int size)
    {
        await using var fixture = new DataFixture();
        AppendEmpty(fixture);

        using FetchRead read = Read(fixture, version);

        Assert.Equal(0, read.Bytes);
        Assert.Equal(size, read.Results[0].Data.Records.Size);
    }

    [Theory]
    [InlineData(3, 3)]
    [InlineData(3, 1000)]
    [InlineData(500, 1000)]
    [InlineData(1000, 1000)]
    [InlineData(3, 7, 1000)]
    public async Task The_version_of_kafka_go_gets_the_last_records_with_a_final_empty_batch(int offset, params int[] emptyOffsets)
    {
        await using var fixture = new DataFixture();
        fixture.Append(0, "first");
        fixture.Append(0, "second", "third");
        Array.ForEach(emptyOffsets, emptyOffset => AppendEmpty(fixture, emptyOffset));

        using FetchRead read = Read(fixture, version: 10, offset);

        Assert.Equal(0, read.Bytes);
        Assert.Equal([(1, 2), (emptyOffsets[^1], 0)], BatchesOf(read));
    }

    [Theory]
    [InlineData(9, 1)]
    [InlineData(11, 1)]
    [InlineData(10, 2)]
    public async Task Other_requests_get_a_final_empty_batch_alone(short version, int partitions)
    {
        await using var fixture = new DataFixture();
        fixture.Append(0, "first");
        AppendEmpty(fixture, offset: 7);

        using FetchRead read = Read(fixture, version, offset: 1, partitions);

        Assert.Equal([(7, 0)], BatchesOf(read));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public async Task Deleted_records_do_not_come_with_a_final_empty_batch(long start)
    {
        await using var fixture = new DataFixture();
        fixture.Append(0, "deleted");
        AppendEmpty(fixture, offset: 7);
        fixture.Partition(0).Log.DeleteRecordsBefore(start);

        using FetchRead read = Read(fixture, version: 10, start);

        Assert.Equal([(7, 0)], BatchesOf(read));
    }

    private static List<(long Offset, int Records)> BatchesOf(FetchRead read)
    {
        RecordBatch[] batches = [.. new RecordBatches(read.Results[0].Data.Records.Memory)];
        return [.. batches.Select(batch => (batch.BaseOffset, batch.RecordCount))];
    }

    private static FetchRead Read(DataFixture fixture, short version, long offset = 0, int partitions = 1)
    {
        FetchTarget[] targets = [.. Enumerable.Range(0, partitions).Select(partition =>
            new FetchTarget(new FetchKey(DataFixture.Topic, Uuid.Zero, partition), offset, MaxBytes: 1, CurrentLeaderEpoch: -1, LastFetchedEpoch: -1))];
        return fixture.Reader.Read(new FetchPlan(targets, FetchIsolation.TransactionCommitted, MinBytes: 1, MaxBytes: 1, version), isArrival: true);
    }

    private static void AppendEmpty(DataFixture fixture, long offset = 0)
    {
        RecordBatchHeader header = RecordBatchHeader.Read(fixture.Batch("removed")) with
        {
            BaseOffset = offset,
            BatchLength = RecordBatch.HeaderSize - RecordBatch.LogOverhead,
            RecordCount = 0,
        };
        byte[] batch = new byte[RecordBatch.HeaderSize];
        header.Write(batch);
        RecordBatchPatch.UpdateCrc(batch);
        Assert.Equal(ErrorCode.None, fixture.Partition(0).AppendLoaded(batch).ErrorCode);
    }
}
