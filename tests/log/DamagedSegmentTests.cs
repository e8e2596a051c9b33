using Compat.Log.Configuration;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Tests;

/// <summary>An active segment with ten batches of one record, whose files are damaged.</summary>
public sealed class DamagedSegmentTests
{
    private const int Count = 10;

    private readonly LogFixture _fixture = new(config: LogConfig.Default with { IndexIntervalBytes = 1 });
    private readonly int _batchBytes;

    public DamagedSegmentTests()
    {
        for (int offset = 0; offset < Count; offset++)
        {
            _fixture.Append(Batches.Of(TimestampOf(offset), $"{offset}"));
        }

        _batchBytes = (int)Log.Size / Count;
    }

    private PartitionLog Log => _fixture.Log;

    [Theory]
    [InlineData(0, 0, false)]
    [InlineData(5, 5, false)]
    [InlineData(4, 5, false)]
    [InlineData(9, 9, false)]
    [InlineData(4, 5, true)]
    public void A_truncation_within_damage_continues_after_the_last_readable_record(int firstDamaged, int lastDamaged, bool isRestarted)
    {
        Overwrite(LogFileNames.LogSuffix, firstDamaged * _batchBytes, new byte[(lastDamaged - firstDamaged + 1) * _batchBytes]);
        if (isRestarted)
        {
            _fixture.Restart();
        }

        Log.TruncateTo(lastDamaged);
        _fixture.AppendValues("next");

        List<(long, string)> expected = [.. Enumerable.Range(0, firstDamaged).Select(offset => ((long)offset, $"{offset}")), (firstDamaged, "next")];
        Assert.Equal(expected, _fixture.ReadAll());
        _fixture.Crash();
        Assert.Equal(expected, _fixture.ReadAll());
    }

    [Fact]
    public void A_truncation_within_damage_keeps_the_records_after_earlier_damage()
    {
        Overwrite(LogFileNames.LogSuffix, 2 * _batchBytes, new byte[_batchBytes]);
        Overwrite(LogFileNames.LogSuffix, 5 * _batchBytes, new byte[_batchBytes]);

        Log.TruncateTo(5);

        Assert.Equal([0, 1, 3, 4], _fixture.ReadAll().Select(record => record.Offset));
    }

    [Fact]
    public void A_read_that_a_truncation_overtakes_marks_no_records_as_damaged()
    {
        Segment segment = Log.Segments.Active;
        int sizeBefore = segment.Size;
        Log.TruncateTo(5);
        using SharedFile file = segment.Records.Acquire();

        Assert.False(segment.TryFindBatch(file.File, offset: 7, sizeBefore, out _, out _));

        Assert.DoesNotContain(_fixture.Logger.Lines, line => line.Contains("damaged", StringComparison.Ordinal));
    }

    [Fact]
    public void Recovery_keeps_no_batch_whose_offset_goes_back()
    {
        // The checksum does not cover the base offset.
        Overwrite(LogFileNames.LogSuffix, (Count - 1) * _batchBytes, new byte[sizeof(long)]);

        _fixture.Crash();

        Assert.Equal(Count - 1, _fixture.AppendValues("next").FirstOffset);
    }

    [Fact]
    public void A_wrong_time_index_entry_does_not_make_a_search_skip_records()
    {
        Log.Close();
        Overwrite(LogFileNames.TimeIndexSuffix, sizeof(long), [0, 0, 0, 8]);
        _fixture.Restart();

        Assert.Equal(2, Log.OffsetForTimestamp(TimestampOf(2))?.Offset);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(TimeIndex.EntrySize + 1)]
    public void An_append_rebuilds_a_truncated_time_index(int length)
    {
        Log.Close();
        using (IStorageFile file = Open(LogFileNames.TimeIndexSuffix))
        {
            file.Truncate(length);
        }

        _fixture.Restart();
        _fixture.Append(Batches.Of(TimestampOf(0), "late"));

        Assert.Equal(7, Log.OffsetForTimestamp(TimestampOf(7))?.Offset);
    }

    [Fact]
    public void A_batch_with_a_negative_length_is_skipped()
    {
        Overwrite(LogFileNames.LogSuffix, (8 * _batchBytes) + RecordBatch.LogOverhead - sizeof(int), [0xff]);

        Assert.Equal([7, 9], _fixture.ReadAll(7).Select(record => record.Offset));
    }

    [Fact]
    public void A_negative_position_in_the_offset_index_is_repaired()
    {
        Log.Close();
        Overwrite(LogFileNames.OffsetIndexSuffix, sizeof(int), [0xff]);
        _fixture.Restart();

        Assert.Equal((1, "1"), _fixture.ReadAll(1)[0]);
    }

    [Fact]
    public void A_segment_above_the_size_limit_is_not_opened_with_a_part_of_its_records()
    {
        Log.Close();
        FaultyStorage storage = new(_fixture.Storage) { ReportedLength = (1L << 32) + _batchBytes };
        LogContext context = new(storage, _fixture.Time, new Random(1), _fixture.Logger);
        LogLoadOptions options = new() { TopicPartition = LogFixture.Partition, Config = _fixture.Config };

        IOException refusal = Assert.Throws<IOException>(() => PartitionLog.Open(context, _fixture.Directory, options));

        Assert.Contains("more than a segment can have", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_torn_end_is_removed_even_after_a_clean_shutdown()
    {
        Log.Close();
        Overwrite(LogFileNames.LogSuffix, Count * _batchBytes, [1, 2, 3]);
        _fixture.Restart();
        _fixture.AppendValues("next");

        _fixture.Crash();

        Assert.Equal([(Count, "next")], _fixture.ReadAll(Count));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_search_by_time_continues_after_damage(int damaged)
    {
        Overwrite(LogFileNames.LogSuffix, damaged * _batchBytes, new byte[_batchBytes]);

        Assert.Equal(damaged + 1, Log.OffsetForTimestamp(TimestampOf(damaged + 1))?.Offset);
    }

    private long TimestampOf(int offset) => _fixture.NowMs + offset;

    private IStorageFile Open(string suffix) => _fixture.Storage.Open(Path.Combine(_fixture.Directory, LogFileNames.Name(0, suffix)), StorageOpenMode.Existing);

    private void Overwrite(string suffix, int position, byte[] bytes)
    {
        using IStorageFile file = Open(suffix);
        file.Write(bytes, position);
    }
}
