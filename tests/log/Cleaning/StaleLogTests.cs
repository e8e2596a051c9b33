using Compat.Log.Cleaning;
using Compat.Log.Configuration;

namespace Compat.Log.Tests.Cleaning;

/// <summary>A coordinator's log shrinks after deletions, although nothing more is written to it.</summary>
public sealed class StaleLogTests : IDisposable
{
    private const int RollBytes = 8000;
    private const int Keys = 100;
    private const int MaxRuns = 10;
    private const long DayMs = 86_400_000;

    private static readonly string Large = new('v', 1000);
    private static readonly LogConfig Internal =
        CleaningFixture.Compacted with { EarlyRollBytes = RollBytes, MinCleanableDirtyRatio = 0.5, DeleteRetentionMs = DayMs };

    private readonly CleaningFixture _fixture = new(Internal);
    private LogCleaner _cleaner;

    public StaleLogTests() => _cleaner = NewCleaner();

    public void Dispose() => _cleaner.Dispose();

    [Theory]
    [InlineData(100, false)]
    [InlineData(60, false)]
    [InlineData(100, true)]
    public void A_mass_deletion_leaves_at_most_twice_the_live_state_and_one_segment(int deleted, bool restarts)
    {
        long recordBytes = WriteCompacted(Keys, Large) / Keys;
        long tombstoneBytes = Write(deleted, value: null);
        if (restarts)
        {
            _cleaner.Dispose();
            _cleaner = NewCleaner();
        }

        CleanWhileDue();

        long liveBytes = ((Keys - deleted) * recordBytes) + tombstoneBytes;
        Assert.InRange(_fixture.Log.Size, liveBytes, (2 * liveBytes) + RollBytes);
        Assert.Equal(Keys - deleted, Keyed.State(_fixture.Log).Count);
    }

    [Fact]
    public void Deletions_add_up_over_several_checks_and_a_few_rewrite_nothing()
    {
        WriteCompacted(Keys, Large);
        Write(30, value: null);
        Assert.Equal((0, 0), (CleanWhileDue(), CleanWhileDue()));

        Write(30, value: null, first: 30);

        Assert.Equal(1, CleanWhileDue());
    }

    [Fact]
    public void An_open_transaction_delays_the_compaction_and_causes_no_further_rolls()
    {
        WriteCompacted(Keys, Large);
        _fixture.Append(Keyed.FromProducer(7, 0, _fixture.NowMs, transactional: true, ("open", "1")));
        Write(60, value: null);
        Assert.Equal(0, CleanWhileDue());
        int segments = _fixture.Log.SegmentCount;
        Write(1, "again");
        Assert.Equal((0, segments), (CleanWhileDue(), _fixture.Log.SegmentCount));

        _fixture.Marker(commit: true, 7);

        Assert.Equal(1, CleanWhileDue());
    }

    [Fact]
    public void Tombstones_go_after_their_retention()
    {
        WriteCompacted(3 * Keys, Large);
        Write(3 * Keys, value: null);
        CleanWhileDue();
        _fixture.Advance(DayMs - 1);
        Assert.Equal((0, 3 * Keys), (CleanWhileDue(), _fixture.Records().Count));

        _fixture.Advance(1);

        Assert.Equal(1, CleanWhileDue());
        Assert.Empty(_fixture.Records());
    }

    [Fact]
    public void Values_that_smaller_ones_have_replaced_go_after_a_day()
    {
        WriteCompacted(Keys, Large);
        long liveBytes = Write(Keys, "small");
        CleanWhileDue();

        _fixture.Advance(DayMs);

        Assert.Equal((1, liveBytes), (CleanWhileDue(), _fixture.Log.Size));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1 << 20)]
    public void An_ordinary_or_small_log_follows_only_its_dirty_ratio(int? earlyRollBytes)
    {
        _fixture.Log.Config = Internal with { EarlyRollBytes = earlyRollBytes };
        WriteCompacted(Keys, Large);
        Write(Keys, value: null);

        _fixture.Advance(DayMs);

        Assert.Equal(0, CleanWhileDue());
    }

    private LogCleaner NewCleaner() => new(_fixture.Fixture.Context, () => [_fixture.Log], _ => { }, new LogCleanerOptions());

    // Returns the bytes written.
    private long Write(int keys, string? value, int first = 0)
    {
        long before = _fixture.Log.Size;
        foreach (int key in Enumerable.Range(first, keys))
        {
            _fixture.Append(($"{key:D3}", value));
        }

        return _fixture.Log.Size - before;
    }

    private long WriteCompacted(int keys, string value)
    {
        long bytes = Write(keys, value);
        _fixture.Roll();
        Assert.Equal(1, CleanWhileDue());
        return bytes;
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
