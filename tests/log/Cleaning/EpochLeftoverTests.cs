using Compat.Log.Cleaning;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Log.Tests.Cleaning;

/// <summary>An idle log loses the empty batches that version 0.9.0 has kept at the start of its leader epochs.</summary>
public sealed class EpochLeftoverTests : IDisposable
{
    private const int MaxRuns = 10;

    private readonly CleaningFixture _fixture = new(CleaningFixture.Compacted with { MinCleanableDirtyRatio = 1 });
    private readonly LogCleaner _cleaner;

    public EpochLeftoverTests() => _cleaner = new LogCleaner(_fixture.Fixture.Context, () => [Log], _ => { }, new LogCleanerOptions());

    private PartitionLog Log => _fixture.Log;

    public void Dispose() => _cleaner.Dispose();

    [Theory]
    [InlineData("clean part")]
    [InlineData("closed segment of a copy")]
    [InlineData("active segment of a copy")]
    public void One_compaction_removes_them(string place)
    {
        AppendRecord("first", offset: 0, epoch: 0);
        Append(new RecordBatchBuilder { BaseOffset = 2, PartitionLeaderEpoch = 1 });
        Append(new RecordBatchBuilder { BaseOffset = 4, PartitionLeaderEpoch = 2, ProducerId = 7, ProducerEpoch = 0, IsTransactional = true, IsControl = true });
        AppendRecord("last", offset: 6, epoch: 2, producerId: 7);
        if (place != "active segment of a copy")
        {
            Log.Roll();
        }

        if (place == "clean part")
        {
            Log.Cleaning.TryMarkCleaned(Log.LogEndOffset, Log.Cuts);
        }

        Assert.Equal(1, CleanWhileDue());

        Assert.Equal([0, 6], Log.ReadBatches(0).Select(batch => batch.BaseOffset));
    }

    [Fact]
    public void A_batch_that_is_needed_causes_no_compaction_until_it_is_needless()
    {
        Append(new RecordBatchBuilder { BaseOffset = 0, PartitionLeaderEpoch = 1, ProducerId = 7, ProducerEpoch = 0, BaseSequence = 0 });
        Append(new RecordBatchBuilder { BaseOffset = 1, PartitionLeaderEpoch = 2 });
        Assert.Equal(0, CleanWhileDue());

        AppendRecord("last", offset: 2, epoch: 2, producerId: 7);

        Assert.Equal(1, CleanWhileDue());
        Assert.Equal([2], Log.ReadBatches(0).Select(batch => batch.BaseOffset));
    }

    [Fact]
    public void Epochs_that_begin_with_records_cause_no_compaction()
    {
        AppendRecord("key", offset: 0, epoch: 1);
        AppendRecord("key", offset: 1, epoch: 2);
        Log.Roll();

        Assert.Equal(0, CleanWhileDue());
    }

    private void AppendRecord(string key, long offset, int epoch, long? producerId = null)
    {
        var builder = new RecordBatchBuilder
        {
            BaseOffset = offset,
            PartitionLeaderEpoch = epoch,
            ProducerId = producerId ?? RecordBatch.NoProducerId,
            ProducerEpoch = producerId is null ? RecordBatch.NoProducerEpoch : (short)0,
            BaseSequence = producerId is null ? RecordBatch.NoSequence : 1,
        };
        Append(Keyed.Build(builder, _fixture.NowMs, (key, "value")));
    }

    private void Append(RecordBatchBuilder empty)
    {
        using (empty)
        {
            Append(empty.Build());
        }
    }

    private void Append(byte[] batch)
    {
        Assert.Equal(ErrorCode.None, Log.AppendAsFollower(batch).ErrorCode);
        Log.AdvanceHighWatermark(Log.LogEndOffset);
    }

    private int CleanWhileDue()
    {
        int runs = 0;
        while (_cleaner.CleanNext(_fixture.Cleaner))
        {
            Assert.True(++runs < MaxRuns, "The log stays due.");
        }

        return runs;
    }
}
