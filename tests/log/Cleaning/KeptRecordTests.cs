using Compat.Log.Cleaning;
using Compat.Log.Configuration;

namespace Compat.Log.Tests.Cleaning;

/// <summary>Records that neither compaction nor retention may remove.</summary>
public sealed class KeptRecordTests
{
    [Fact]
    public void An_abort_while_the_cleaner_inspects_the_log_does_not_replace_a_committed_record()
    {
        var fixture = new CleaningFixture();
        fixture.Append(("key", "committed"));
        fixture.Append(Keyed.FromProducer(7, 0, fixture.NowMs, transactional: true, ("key", "aborted")));
        fixture.Roll();
        fixture.Append(("other", "v"));

        LogToClean dirty = LogToClean.Of(fixture.Log, new RetentionTime(fixture.NowMs), () =>
        {
            fixture.Roll();
            fixture.Marker(commit: false, 7);
            return fixture.Log.LastStableOffset;
        });

        Assert.True(fixture.Cleaner.Clean(dirty));
        Assert.Equal("committed", Keyed.State(fixture.Log).GetValueOrDefault("key"));
    }

    [Fact]
    public void A_log_with_an_unreadable_setting_loses_no_record_until_that_is_corrected()
    {
        LogConfig config = CleaningFixture.Compacted with { CleanupDelete = true, RetentionMs = 1, RetentionBytes = 0 };
        var fixture = new CleaningFixture(config with { KeepsAllRecords = true });
        using var cleaner = new LogCleaner(fixture.Fixture.Context, () => [fixture.Log], _ => { }, new LogCleanerOptions());
        fixture.Append(("key", "first"));
        fixture.Append(("key", "second"));
        fixture.Roll();
        fixture.Advance(1000);

        Assert.False(cleaner.CleanNext(fixture.Cleaner));
        Assert.Equal(0, fixture.Log.DeleteOldSegments());
        Assert.Equal(2, fixture.Records().Count);

        fixture.Log.Config = config;
        Assert.True(cleaner.CleanNext(fixture.Cleaner));
        Assert.Equal(1, fixture.Log.DeleteOldSegments());
    }

    [Fact]
    public void Recovery_accepts_the_gaps_of_a_compacted_log_whose_policy_cannot_be_read()
    {
        var fixture = new CleaningFixture();
        fixture.Append(("kept", "v"));
        fixture.Append(("replaced", "old"));
        fixture.Roll();
        fixture.Log.Config = CleaningFixture.Compacted with { SegmentBytes = 100 };
        fixture.Append(("replaced", "new"));
        Assert.True(fixture.RollAndClean());

        fixture.Fixture.Config = LogConfig.Default with { KeepsAllRecords = true };
        fixture.Fixture.Reopen(isClean: false, recoveryPoint: 0, logStartOffset: 0);

        Assert.Equal([(0, "kept", "v"), (2, "replaced", "new")], fixture.Records());
    }
}
