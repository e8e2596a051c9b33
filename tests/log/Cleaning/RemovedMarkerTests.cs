namespace Compat.Log.Tests.Cleaning;

/// <summary>Recovery starts at a checkpoint that can be older than a compaction, so it may read segments that have lost their markers.</summary>
public sealed class RemovedMarkerTests
{
    private const long Producer = 7;

    private readonly CleaningFixture _cleaning = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_transaction_stays_ended_after_compaction_has_removed_its_marker(int crashes)
    {
        _cleaning.Append(Keyed.FromProducer(Producer, 0, _cleaning.NowMs, transactional: true, ("a", "aborted")));
        _cleaning.Roll();
        _cleaning.Append(Batches.Marker(commit: false, Producer, epoch: 1, timestamp: _cleaning.NowMs), AppendOrigin.Coordinator);
        _cleaning.Log.DeleteRecordsBefore(1);
        _cleaning.Log.DeleteOldSegments();
        WriteAndClean("first");
        _cleaning.Advance(CleaningFixture.Compacted.DeleteRetentionMs + 1);
        WriteAndClean("second");
        Assert.DoesNotContain(_cleaning.Log.ReadBatches(1), batch => batch.IsControl && batch.RecordCount > 0);

        for (int crash = 0; crash < crashes; crash++)
        {
            _cleaning.Fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 1);
        }

        _cleaning.Log.AdvanceHighWatermark(_cleaning.Log.LogEndOffset);
        Assert.False(_cleaning.Log.HasTransactionBelow(_cleaning.Log.LogEndOffset));
    }

    private void WriteAndClean(string value)
    {
        _cleaning.Append(("b", value));
        Assert.True(_cleaning.RollAndClean());
    }
}
