using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>A truncated segment describes the records that remain, and none of those that were removed.</summary>
public sealed class TruncatedSegmentTests
{
    private readonly LogFixture _fixture = new();

    private PartitionLog Log => _fixture.Log;

    [Fact]
    public void The_remaining_records_are_found_by_time()
    {
        _fixture.AppendValues("kept");
        _fixture.AppendValues("removed");

        Log.TruncateTo(1);

        Assert.Equal(0, Log.OffsetForTimestamp(_fixture.NowMs)?.Offset);
    }

    [Fact]
    public void A_removed_abort_leaves_the_index_file()
    {
        _fixture.Append(Batches.FromProducer(9, 0, 0, transactional: true));
        _fixture.Append(Batches.Marker(commit: false, 9, 0), origin: AppendOrigin.Coordinator);
        string index = Path.Combine(_fixture.Directory, LogFileNames.Name(0, LogFileNames.TransactionIndexSuffix));

        Log.TruncateTo(1);

        Assert.Empty(_fixture.Storage.ReadAllBytes(index)!);
        Log.Close();
        Assert.False(_fixture.Storage.FileExists(index));
    }

    [Fact]
    public void Recovery_drops_the_epochs_of_removed_records()
    {
        _fixture.Append(Batches.Of(1, "kept"), leaderEpoch: 1);
        _fixture.Append(Batches.Of(1, "removed"), leaderEpoch: 3);
        Log.Flush();
        string checkpoint = Path.Combine(_fixture.Directory, "leader-epoch-checkpoint");
        byte[] stale = _fixture.Storage.ReadAllBytes(checkpoint)!;
        Log.TruncateTo(1);
        _fixture.Append(Batches.Of(1, "new"), leaderEpoch: 1);

        _fixture.Crash(damage: storage => storage.WriteAllBytes(checkpoint, stale, flush: false));

        Assert.Equal([(1, 0L)], Log.Epochs.Select(entry => (entry.Epoch, entry.StartOffset)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_truncation_into_a_compacted_gap_ends_the_log_there(bool isFirstSegmentEmpty)
    {
        _fixture.AppendValues("a");
        _fixture.AppendValues("b", "c", "d");
        Log.Roll();
        _fixture.AppendValues("removed");
        Log.Close();
        byte[] retained = isFirstSegmentEmpty ? [] : Batches.Of(_fixture.NowMs, "a");
        _fixture.Storage.WriteAllBytes(Path.Combine(_fixture.Directory, LogFileNames.Name(0, LogFileNames.LogSuffix)), retained, flush: false);
        _fixture.Restart();

        Log.TruncateTo(2);

        Assert.Equal(retained.Length, Log.Size);
        _fixture.AppendValues("next");
        Assert.Equal([(2, "next")], _fixture.ReadAll(1));
    }
}
