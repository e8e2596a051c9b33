using Compat.Log.Tests.Faults;

namespace Compat.Log.Tests.Cleaning;

/// <summary>Compaction leaves gaps, and the log can tell where each begins.</summary>
public sealed class GapTests
{
    private readonly CleaningFixture _fixture = new();

    public GapTests()
    {
        Log.HasOtherReplicas = true;
        Append("first", epoch: 0);
        foreach (int epoch in (int[])[0, 1, 1, 1, 2, 2, 3, 3])
        {
            Append("replaced", epoch);
        }

        Log.AdvanceHighWatermark(Log.LogEndOffset);
        Assert.True(_fixture.RollAndClean());
    }

    private PartitionLog Log => _fixture.Log;

    [Fact]
    public void A_change_of_leader_leaves_no_empty_batch() => Assert.Equal([0, 8], Log.ReadBatches(0).Select(batch => batch.BaseOffset));

    [Theory]
    [InlineData(0, 8, false)]
    [InlineData(1, 8, true)]
    [InlineData(7, 8, true)]
    [InlineData(7, 9, false)]
    [InlineData(9, 10, false)]
    public void A_gap_lies_between_two_batches(long from, long to, bool expected) => Assert.Equal(expected, Log.IsGap(from, to));

    [Theory]
    [InlineData(0, 1, 1)]
    [InlineData(0, 7, 1)]
    [InlineData(3, 7, 3)]
    public void A_gap_starts_after_the_last_batch_or_at_the_log_start(long logStart, long offsetInGap, long expected)
    {
        Log.DeleteRecordsBefore(logStart);

        Assert.Equal(expected, Log.FindGapStart(offsetInGap));
    }

    [Fact]
    public void A_failed_read_is_no_answer()
    {
        _fixture.Storage.Fault = (operation, _) => operation == StorageOperation.Read ? new IOException("failed") : null;

        Assert.Throws<IOException>(() => Log.IsGap(1, 8));
    }

    private void Append(string key, int epoch) => Log.AppendAsLeader(Keyed.Batch(_fixture.NowMs, (key, "value")), epoch);
}
