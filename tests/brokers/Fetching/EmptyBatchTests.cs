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
    [InlineData(11, RecordBatch.HeaderSize)]
    public async Task A_final_empty_batch_ends_no_wait_and_is_hidden_from_old_clients(short version, int size)
    {
        await using var fixture = new DataFixture();
        AppendEmpty(fixture);

        using FetchRead read = Read(fixture, version);

        Assert.Equal(0, read.Bytes);
        Assert.Equal(size, read.Results[0].Data.Records.Size);
    }

    private static FetchRead Read(DataFixture fixture, short version)
    {
        var target = new FetchTarget(new FetchKey(DataFixture.Topic, Uuid.Zero, 0), FetchOffset: 0, MaxBytes: 1, CurrentLeaderEpoch: -1, LastFetchedEpoch: -1);
        return fixture.Reader.Read(new FetchPlan([target], FetchIsolation.TransactionCommitted, MinBytes: 1, MaxBytes: 1, version), isArrival: true);
    }

    private static void AppendEmpty(DataFixture fixture)
    {
        RecordBatchHeader header = RecordBatchHeader.Read(fixture.Batch("removed")) with
        {
            BatchLength = RecordBatch.HeaderSize - RecordBatch.LogOverhead,
            RecordCount = 0,
        };
        byte[] batch = new byte[RecordBatch.HeaderSize];
        header.Write(batch);
        RecordBatchPatch.UpdateCrc(batch);
        Assert.Equal(ErrorCode.None, fixture.Partition(0).AppendLoaded(batch).ErrorCode);
    }
}
