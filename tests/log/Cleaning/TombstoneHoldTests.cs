using Compat.Log.Cleaning;
using Compat.Platform.Files;

namespace Compat.Log.Tests.Cleaning;

/// <summary>A replicated log keeps its tombstones and markers until the other replicas have compacted past them.</summary>
public sealed class TombstoneHoldTests : IDisposable
{
    private const int MaxRuns = 10;
    private const long LongMs = 20_000;

    private readonly CleaningFixture _fixture = new(CleaningFixture.Compacted with { MinCleanableDirtyRatio = 0.01 });
    private readonly LogCleaner _cleaner;

    public TombstoneHoldTests()
    {
        _cleaner = new LogCleaner(_fixture.Fixture.Context, () => [_fixture.Log], _ => { }, new LogCleanerOptions());
        _fixture.Log.HasOtherReplicas = true;
    }

    private TombstoneHold Hold => _fixture.Log.Tombstones;

    public void Dispose() => _cleaner.Dispose();

    [Fact]
    public void Without_a_confirmation_only_superseded_and_aborted_records_go()
    {
        WriteTombstoneAndAbort();
        for (int round = 0; round < 5; round++)
        {
            Write("other", $"{round}");
        }

        Assert.Equal([("deleted", null), ("last", "v"), ("other", "4")], Records());
        Assert.Equal(1, Markers());
    }

    [Fact]
    public void An_idle_log_drops_them_after_the_confirmation_and_is_then_left_alone()
    {
        WriteTombstoneAndAbort();
        Write("other", "v");
        Assert.Equal(0, CleanWhileDue());

        Assert.False(Hold.Confirm(1));
        Assert.True(Hold.Confirm(Hold.AwaitedOffset!.Value));
        CleanWhileDue();

        Assert.Equal([("last", "v"), ("other", "v")], Records());
        Assert.Equal(0, Markers());
        Assert.DoesNotContain("delete-horizon", _fixture.FileNames());
        _fixture.Advance(LongMs);
        Assert.Equal(0, CleanWhileDue());
    }

    [Fact]
    public void A_confirmation_frees_only_the_tombstones_below_it()
    {
        Write("first", null);
        long confirmed = Hold.AwaitedOffset!.Value;
        Write("second", null);
        Hold.Confirm(confirmed);

        Write("last", "v");

        Assert.Equal([("second", null), ("last", "v")], Records());
    }

    [Fact]
    public void A_confirmation_does_not_free_a_marker_whose_records_were_replaced_later()
    {
        _fixture.Append(Keyed.FromProducer(7, 0, _fixture.NowMs, transactional: true, ("key", "committed")));
        _fixture.Marker(commit: true, 7);
        _fixture.Append(Keyed.FromProducer(7, 1, _fixture.NowMs, transactional: true, ("live", "committed")));
        _fixture.Marker(commit: true, 7);
        Write("deleted", null);
        Hold.Confirm(Hold.AwaitedOffset!.Value);

        for (int round = 0; round < 4; round++)
        {
            Write("key", "later");
        }

        Assert.Equal(2, Markers());
        Hold.Confirm(Hold.AwaitedOffset!.Value);
        CleanWhileDue();
        Assert.Equal(1, Markers());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void An_idle_log_drops_them_after_the_other_replicas_were_removed(bool restarts, bool losesPower)
    {
        WriteTombstoneAndAbort();
        Write("other", "v");
        if (losesPower)
        {
            _fixture.Storage.ReplaceAllText(Path.Combine(_fixture.Log.DirectoryPath, "delete-horizon"), "", flush: false);
        }

        if (restarts)
        {
            long cleaned = _fixture.Log.CleanedOffset!.Value;
            _fixture.Restart();
            _fixture.Log.Cleaning.TryMarkCleaned(cleaned, _fixture.Log.Cuts);
        }

        _fixture.Log.HasOtherReplicas = false;
        CleanWhileDue();

        Assert.Equal([("last", "v"), ("other", "v")], Records());
    }

    [Fact]
    public void A_log_that_never_had_another_replica_keeps_them_until_the_next_write()
    {
        _fixture.Log.HasOtherReplicas = false;
        Write("deleted", null);

        Assert.Equal(0, CleanWhileDue());
        Assert.Equal([("deleted", null)], Records());
    }

    [Fact]
    public void A_request_of_another_replica_compacts_the_active_segment_once_it_is_committed()
    {
        _fixture.Append(("key", "old"));
        _fixture.Append(("key", null));
        Hold.Request(3);
        Assert.Equal(0, CleanWhileDue());

        _fixture.Append(("last", "v"));

        Assert.Equal(1, CleanWhileDue());
        Assert.Equal(3, _fixture.Log.Cleaning.FirstDirtyOffset);
        Assert.Equal([("key", null), ("last", "v")], Records());
    }

    [Fact]
    public void A_request_compacts_no_further_than_its_offset_and_leaves_the_rest_dirty()
    {
        WriteLargeTable();
        long requested = _fixture.Append(("early", null)).LastOffset + 1;
        _fixture.Append(("late", null));
        Hold.Request(requested);

        Assert.Equal(1, CleanWhileDue());

        Assert.Equal(requested, _fixture.Log.Cleaning.FirstDirtyOffset);
        Assert.Equal(requested, Hold.AwaitedOffset);
        Assert.Equal([true, false], _fixture.Log.ReadBatches(requested - 1).Select(batch => batch.HasDeleteHorizon));
    }

    [Fact]
    public void New_tombstones_and_markers_do_not_prolong_the_removal_of_old_ones()
    {
        WriteLargeTable();
        Hold.Request(_fixture.Append(("early", null)).LastOffset + 1);
        CleanWhileDue();
        _fixture.Append(("late", null));
        _fixture.Marker(commit: true, producerId: 7);
        _fixture.Roll();
        _fixture.Advance(LongMs);
        Hold.Confirm(Hold.AwaitedOffset!.Value);

        Assert.Equal(1, CleanWhileDue());

        Assert.Null(Hold.AwaitedOffset);
        Assert.Equal(["large", "late"], Records().Select(record => record.Key));
        _fixture.Advance(LongMs);
        Assert.Equal(0, CleanWhileDue());
    }

    [Fact]
    public void A_restart_finds_the_tombstones_that_lie_after_an_old_cleaned_offset()
    {
        WriteLargeTable();
        long checkpoint = _fixture.Log.Cleaning.FirstDirtyOffset;
        Hold.Request(_fixture.Append(("deleted", null)).LastOffset + 1);
        CleanWhileDue();
        _fixture.Append(("last", "v"));
        _fixture.Restart();
        _fixture.Log.Cleaning.TryMarkCleaned(checkpoint, _fixture.Log.Cuts);
        _fixture.Log.Config = _fixture.Log.Config with { MinCleanableDirtyRatio = 1 };
        _fixture.Advance(LongMs);

        CleanWhileDue();

        Assert.Equal(["large", "last"], Records().Select(record => record.Key));
    }

    [Fact]
    public void A_truncation_withdraws_the_confirmation_of_its_offsets()
    {
        Write("a", "v");
        Write("b", "v");
        Write("c", null);
        Hold.Confirm(Hold.AwaitedOffset!.Value);
        _fixture.Log.TruncateTo(1);

        Write("a", null);
        Write("last", "v");

        Assert.Equal([("a", null), ("last", "v")], Records());
    }

    [Fact]
    public void An_idle_log_drops_them_after_a_truncation_has_made_their_segment_active()
    {
        _fixture.Append(("deleted", null));
        _fixture.Append(("kept", "v"));
        Write("truncated", "v");
        _fixture.Log.TruncateTo(2);

        // The confirmation from before the truncation does not count.
        for (int round = 0; round < 3; round++)
        {
            Hold.Confirm(long.MaxValue);
            CleanWhileDue();
            _fixture.Advance(LongMs);
        }

        Assert.Equal([("kept", "v")], Records());
    }

    private void WriteTombstoneAndAbort()
    {
        _fixture.Append(("deleted", "v"));
        _fixture.Append(Keyed.FromProducer(7, 0, _fixture.NowMs, transactional: true, ("aborted", "v")));
        _fixture.Marker(commit: false, 7);
        _fixture.Append(("deleted", null));

        // A later batch of the producer lets the aborted one go.
        _fixture.Append(Keyed.FromProducer(7, 1, _fixture.NowMs, transactional: false, ("last", "v")));
        _fixture.Roll();
        CleanWhileDue();
        _fixture.Advance(LongMs);
    }

    // A few further records stay below the dirty ratio.
    private void WriteLargeTable() => Write("large", new string('v', 100_000));

    private void Write(string key, string? value)
    {
        _fixture.Append((key, value));
        _fixture.Roll();
        CleanWhileDue();
        _fixture.Advance(LongMs);
    }

    private List<(string? Key, string? Value)> Records() =>
        [.. Keyed.Records(_fixture.Log.ReadBatches(0).Where(batch => !batch.IsControl)).Select(record => (record.Key, record.Value))];

    private int Markers() => _fixture.Log.ReadBatches(0).Count(batch => batch is { IsControl: true, RecordCount: > 0 });

    private int CleanWhileDue()
    {
        int runs = 0;
        while (CleanNextAfterFlushes())
        {
            Assert.True(++runs < MaxRuns, "The log stays due.");
        }

        return runs;
    }

    private bool CleanNextAfterFlushes()
    {
        FlushHold flushes = _fixture.Log.ReplicaFlushes;
        flushes.Request();
        flushes.Confirm(flushes.Awaited!);
        return _cleaner.CleanNext(_fixture.Cleaner);
    }
}
