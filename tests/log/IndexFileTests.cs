using Compat.Platform.Files;

namespace Compat.Log.Tests;

/// <summary>The index files of the active segment, as Kafka's tools and the next start find them.</summary>
public class IndexFileTests
{
    private const string First = "00000000000000000000";

    [Fact]
    public void A_log_without_records_has_the_files_of_a_segment() =>
        Assert.Equal([$"{First}.index", $"{First}.log", $"{First}.timeindex", "partition.metadata"], new LogFixture().FileNames());

    [Fact]
    public void A_first_segment_that_is_preallocated_waits_for_its_first_append()
    {
        LogFixture fixture = new(config: new LogFixture().Config with { Preallocate = true });
        Assert.Equal(["partition.metadata"], fixture.FileNames());
    }

    [Fact]
    public void A_segment_has_index_files_while_it_is_active()
    {
        LogFixture fixture = new();
        fixture.AppendValues("a");
        fixture.Log.Roll();
        fixture.AppendValues("b");
        Assert.Contains("00000000000000000001.index", fixture.FileNames());
        Assert.Contains("00000000000000000001.timeindex", fixture.FileNames());
    }

    [Fact]
    public void Records_without_timestamps_cause_no_rebuild()
    {
        LogFixture fixture = new();
        fixture.Append(Batches.Of(-1, "a"));
        fixture.Restart();
        Assert.Null(fixture.Log.OffsetForTimestamp(0));
        fixture.AppendValues("b");
        Assert.DoesNotContain(fixture.Logger.Lines, line => line.Contains("Rebuilding", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("retention")]
    [InlineData("search")]
    [InlineData("append")]
    public void A_time_index_with_its_earlier_content_hides_no_new_record(string firstUse)
    {
        const long DayMs = 86_400_000;
        LogFixture fixture = new(config: new LogFixture().Config with { RetentionMs = DayMs });
        string index = Path.Combine(fixture.Directory, $"{First}.timeindex");
        long old = fixture.NowMs - (2 * DayMs);
        fixture.Append(Batches.Of(old, "old"));
        fixture.Restart();
        byte[] earlier = fixture.Storage.ReadAllBytes(index)!;
        fixture.AppendValues("new");
        fixture.Append(Batches.Of(old, "late"));
        fixture.Log.Close();
        fixture.Storage.WriteAllBytes(index, earlier, flush: false);
        fixture.Reopen(isClean: true, recoveryPoint: 0, logStartOffset: 0);
        if (firstUse == "append")
        {
            fixture.Append(Batches.Of(old, "later"));
        }

        fixture.Log.AdvanceHighWatermark(fixture.Log.LogEndOffset);

        if (firstUse == "retention")
        {
            Assert.Equal(0, fixture.Log.DeleteOldSegments());
        }

        Assert.Equal(1, fixture.Log.OffsetForTimestamp(old + 1)?.Offset);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void An_empty_offset_index_is_rebuilt_only_if_a_batch_follows_the_large_one(int batches, bool isRebuilt)
    {
        LogFixture fixture = new(config: new LogFixture().Config with { MaxMessageBytes = 4 << 20, SegmentBytes = 8 << 20 });
        for (int batch = 0; batch < batches; batch++)
        {
            fixture.AppendValues(new string('v', 2 << 20));
        }

        fixture.Log.Roll();
        fixture.Storage.ReplaceAllText(Path.Combine(fixture.Directory, $"{First}.index"), "", flush: false);

        Assert.NotNull(fixture.Log.OffsetForTimestamp(0));
        fixture.Log.Segments.First.EnsureIndexesLoaded();
        Assert.Equal(isRebuilt, fixture.Logger.Lines.Any(line => line.Contains("Rebuilding", StringComparison.Ordinal)));
    }

    /// <summary>After a loss of power the file may be as empty as it was created.</summary>
    [Fact]
    public void An_empty_time_index_beside_timestamps_is_rebuilt_before_an_append()
    {
        LogFixture fixture = new();
        fixture.Append(Batches.Of(-1, "a"));
        fixture.Append(Batches.Of(500, "b"));
        fixture.Log.Close();
        fixture.Storage.WriteAllBytes(Path.Combine(fixture.Directory, $"{First}.timeindex"), [], flush: true);
        fixture.Restart();
        fixture.Append(Batches.Of(100, "c"));
        Assert.Equal(1, fixture.Log.OffsetForTimestamp(200)?.Offset);
    }
}
