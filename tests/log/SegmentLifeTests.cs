using Compat.Log.Configuration;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;

namespace Compat.Log.Tests;

public class SegmentLifeTests
{
    [Fact]
    public void Files_that_are_not_used_are_closed_above_the_limit_and_opened_again()
    {
        LogFixture fixture = new();
        fixture.Context.OpenSegments.Limit = 4;
        PartitionLog[] logs = [.. Enumerable.Range(0, 50).Select(index => Another(fixture, index))];

        for (int round = 0; round < 3; round++)
        {
            foreach (PartitionLog log in logs)
            {
                Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(fixture.NowMs, $"{round}"), 0).ErrorCode);
                Assert.InRange(fixture.Context.OpenSegments.Count, 1, 4);
            }
        }

        Assert.All(logs, log => Assert.Equal(["0", "1", "2"], Batches.Values(log.ReadBatches(0)).Select(record => record.Value)));
    }

    [Fact]
    public void Answers_under_way_hold_no_files_open()
    {
        LogFixture fixture = new();
        fixture.Context.OpenSegments.Limit = 4;
        List<LogReadResult> answers = ReadMany(fixture, out PartitionLog[] logs);
        Assert.InRange(fixture.Context.OpenSegments.Count, 1, 4);

        for (int index = 0; index < logs.Length; index++)
        {
            Assert.Equal([(0L, $"{index}")], Batches.Values(answers[index].Records));
            answers[index].Dispose();
            Assert.InRange(fixture.Context.OpenSegments.Count, 1, 4);
        }
    }

    [Fact]
    public void Of_logs_that_are_deleted_answers_hold_no_more_files_than_half_of_the_limit()
    {
        LogFixture fixture = new();
        fixture.Context.OpenSegments.Limit = 8;
        List<LogReadResult> answers = ReadMany(fixture, out PartitionLog[] logs);
        foreach (PartitionLog log in logs)
        {
            log.Delete();
        }

        Assert.Equal(4, fixture.Context.OpenSegments.Count);
        Assert.All(answers[..4].Index(), answer => Assert.Equal([(0L, $"{answer.Index}")], Batches.Values(answer.Item.Records)));
        Assert.All(answers[4..], answer => Assert.Throws<RecordsGoneException>(() => Batches.Values(answer.Records)));
        answers.ForEach(answer => answer.Dispose());
        Assert.Equal(0, fixture.Context.OpenSegments.Count);
    }

    [Fact]
    public void When_the_process_has_too_many_files_open_those_of_other_segments_make_room()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        LogFixture fixture = new(storage);
        PartitionLog[] logs = [.. Enumerable.Range(0, 10).Select(index => Another(fixture, index))];
        storage.Fault = (operation, path) => operation == StorageOperation.Open && path.EndsWith(".log", StringComparison.Ordinal)
            && fixture.Context.OpenSegments.Count >= 3 ? new TooManyOpenFilesException(path) : null;

        Assert.All(logs, log => Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(fixture.NowMs, "a"), 0).ErrorCode));
        Assert.All(logs, log => Assert.Equal(["a"], Batches.Values(log.ReadBatches(0)).Select(record => record.Value)));

        // With none left a request is refused, and nothing is offline.
        storage.Fault = (operation, path) => operation == StorageOperation.Open ? new TooManyOpenFilesException(path) : null;
        AppendResult refused = Another(fixture, 10).AppendAsLeader(Batches.Of(fixture.NowMs, "b"), 0);
        Assert.Equal(ErrorCode.KafkaStorageError, refused.ErrorCode);
        Assert.Contains("as many files open as it may", refused.ErrorMessage, StringComparison.Ordinal);
        storage.Heal();
        Assert.All(logs, log => Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(fixture.NowMs, "c"), 0).ErrorCode));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_file_that_was_deleted_while_it_was_closed_is_not_made_again(bool hasRecords)
    {
        LogFixture fixture = new();
        fixture.Context.OpenSegments.Limit = 1;
        fixture.AppendValues("a");
        if (!hasRecords)
        {
            fixture.Log.TruncateFullyAndStartAt(1);
        }

        Assert.Equal(ErrorCode.None, Another(fixture, 0).AppendAsLeader(Batches.Of(fixture.NowMs, "b"), 0).ErrorCode);
        Assert.Equal(1, fixture.Context.OpenSegments.Count);
        string file = Assert.Single(Logs(fixture));
        fixture.Storage.DeleteFile(Path.Combine(fixture.Directory, file));

        using (LogReadResult read = fixture.Log.Read(fixture.Log.LogStartOffset, 1000, FetchIsolation.LogEnd, minOneBatch: true))
        {
            Assert.Equal(hasRecords ? ErrorCode.KafkaStorageError : ErrorCode.None, read.ErrorCode);
        }

        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(fixture.NowMs, "lost")).ErrorCode);
        Assert.True(fixture.Log.IsFailed);
        Assert.Empty(Logs(fixture));
    }

    [Fact]
    public void Room_that_Kafka_reserved_with_zeros_is_given_back_after_a_crash()
    {
        LogFixture fixture = new(config: LogConfig.Default with { Preallocate = true });
        fixture.AppendValues("a");
        string path = Path.Combine(fixture.Directory, Logs(fixture)[0]);
        long length = 0;

        fixture.Crash(damage: left =>
        {
            using IStorageFile file = left.Open(path, StorageOpenMode.Existing);
            length = file.Length;
            file.Write(new byte[1 << 20], length);
        });

        Assert.Equal([(0L, "a")], fixture.ReadAll());
        Assert.Equal(1, fixture.AppendValues("b").FirstOffset);
        using IStorageFile left = fixture.Storage.Open(path, StorageOpenMode.Existing);
        Assert.Equal(2 * length, left.Length);
    }

    [Theory]
    [InlineData("roll")]
    [InlineData("close")]
    [InlineData("roll after a crash")]
    public void What_was_reserved_for_a_segment_and_not_used_is_given_back(string when)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "stat tells what a file takes on the device");
        string root = Directory.CreateTempSubdirectory("compat-reserve-").FullName;
        try
        {
            LogConfig config = LogConfig.Default with { Preallocate = true, SegmentBytes = 8 << 20 };
            LogFixture fixture = new(new FileSystemStorage(), config, root);
            fixture.AppendValues("a");
            Assert.SkipUnless(BytesOnDevice(fixture) >= config.SegmentBytes, "the file system reserves nothing");
            if (when == "close")
            {
                fixture.Log.Close();
            }
            else
            {
                // A second fixture finds what a process leaves that is killed.
                (when == "roll" ? fixture : new LogFixture(new FileSystemStorage(), config, root, isClean: false)).Log.Roll();
            }

            Assert.InRange(BytesOnDevice(fixture), 1, 64 << 10);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static long BytesOnDevice(LogFixture fixture)
    {
        using var stat = System.Diagnostics.Process.Start(new System.Diagnostics.ProcessStartInfo("stat", ["-c", "%b", $"{fixture.Directory}/00000000000000000000.log"]) { RedirectStandardOutput = true })!;
        string blocks = stat.StandardOutput.ReadToEnd();
        stat.WaitForExit();
        return 512 * long.Parse(blocks, System.Globalization.CultureInfo.InvariantCulture);
    }

    // What an answer does that has very many partitions, or very many answers to slow clients.
    private static List<LogReadResult> ReadMany(LogFixture fixture, out PartitionLog[] logs)
    {
        logs = [.. Enumerable.Range(0, 50).Select(index => Another(fixture, index))];
        List<LogReadResult> answers = [];
        foreach (PartitionLog log in logs)
        {
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(fixture.NowMs, $"{answers.Count}"), 0).ErrorCode);
            answers.Add(log.Read(0, 1000, FetchIsolation.LogEnd, minOneBatch: true));
        }

        return answers;
    }

    private static PartitionLog Another(LogFixture fixture, int partition) => PartitionLog.Open(fixture.Context, $"/data/many-{partition}", new LogLoadOptions
    {
        TopicPartition = new TopicPartition("many", partition),
        Config = LogConfig.Default,
    });

    private static readonly int BatchSize = Batches.Of(0, "1234567890").Length;

    [Fact]
    public void A_full_segment_is_rolled()
    {
        LogFixture fixture = new(config: LogConfig.Default with { SegmentBytes = 2 * BatchSize });
        for (int index = 0; index < 5; index++)
        {
            fixture.AppendValues("1234567890");
        }

        Assert.Equal(3, fixture.Log.SegmentCount);
        Assert.Equal(["00000000000000000000.log", "00000000000000000002.log", "00000000000000000004.log"], Logs(fixture));
        Assert.Equal(5, fixture.ReadAll().Count);
    }

    [Fact]
    public void A_batch_larger_than_a_segment_is_refused()
    {
        LogFixture fixture = new(config: LogConfig.Default with { SegmentBytes = BatchSize - 1 });

        Assert.Equal(ErrorCode.RecordListTooLarge, fixture.Append(Batches.Of(0, "1234567890")).ErrorCode);
    }

    [Fact]
    public void A_segment_is_rolled_when_the_time_of_its_records_spans_segment_ms()
    {
        LogFixture fixture = new(config: LogConfig.Default with { SegmentMs = 1000 });
        fixture.Append(Batches.Of(fixture.NowMs, "a"));
        fixture.Append(Batches.Of(fixture.NowMs + 1000, "b"));
        Assert.Equal(1, fixture.Log.SegmentCount);

        fixture.Append(Batches.Of(fixture.NowMs + 1001, "c"));

        Assert.Equal(2, fixture.Log.SegmentCount);
    }

    [Fact]
    public void A_segment_is_rolled_by_time_after_a_restart_as_well()
    {
        LogFixture fixture = new(config: LogConfig.Default with { SegmentMs = 1000 });
        fixture.Append(Batches.Of(fixture.NowMs, "a"));
        fixture.Restart();

        fixture.Append(Batches.Of(fixture.NowMs + 1001, "b"));

        Assert.Equal(2, fixture.Log.SegmentCount);
    }

    [Fact]
    public void A_full_index_rolls_the_segment()
    {
        LogFixture fixture = new(config: LogConfig.Default with { IndexIntervalBytes = 0, SegmentIndexBytes = 24 });
        for (int index = 0; index < 5; index++)
        {
            fixture.AppendValues("a");
        }

        Assert.True(fixture.Log.SegmentCount > 1);
        Assert.Equal(5, fixture.ReadAll().Count);
    }

    [Fact]
    public void Rolling_an_empty_segment_does_nothing()
    {
        LogFixture fixture = new();
        fixture.Log.Roll();
        fixture.AppendValues("a");
        fixture.Log.Roll();
        fixture.Log.Roll();

        Assert.Equal(2, fixture.Log.SegmentCount);
    }

    [Fact]
    public void Segments_older_than_retention_ms_go_and_take_the_log_start_along()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionMs = 10_000 });
        fixture.Time.Advance(TimeSpan.FromMilliseconds(6500));

        Assert.Equal(2, fixture.Log.DeleteOldSegments());

        Assert.Equal((2, 3), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.Read(1, 10, FetchIsolation.LogEnd, true).ErrorCode);
        Assert.Contains("00000000000000000000.log.deleted", fixture.FileNames());
        fixture.Time.Advance(TimeSpan.FromMilliseconds(fixture.Config.FileDeleteDelayMs));
        Eventually.Holds(() => !fixture.FileNames().Exists(name => name.EndsWith(".deleted", StringComparison.Ordinal)));
        Assert.Equal(["00000000000000000002.log"], Logs(fixture));
    }

    [Fact]
    public void When_everything_is_too_old_an_empty_segment_remembers_the_end()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionMs = 10_000 });
        fixture.Time.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(3, fixture.Log.DeleteOldSegments());
        Assert.Equal(0, fixture.Log.DeleteOldSegments());
        fixture.Restart();

        Assert.Equal((3, 3, 1), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset, fixture.Log.SegmentCount));
        Assert.Equal(3, fixture.AppendValues("next").FirstOffset);
    }

    [Fact]
    public void Segments_beyond_retention_bytes_go_oldest_first()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionBytes = BatchSize });

        Assert.Equal(2, fixture.Log.DeleteOldSegments());

        Assert.Equal((2, BatchSize), (fixture.Log.LogStartOffset, fixture.Log.Size));
    }

    [Fact]
    public void Nothing_at_or_above_the_high_watermark_is_deleted()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionBytes = 0 }, highWatermark: 1);

        Assert.Equal(1, fixture.Log.DeleteOldSegments());

        Assert.Equal(1, fixture.Log.LogStartOffset);
    }

    [Fact]
    public void A_log_that_lost_all_its_records_goes_on_where_its_start_was()
    {
        LogFixture fixture = new();
        fixture.AppendValues("a", "b", "c");

        // The start was known to lie further on than what reached the device.
        fixture.Crash(logStartOffset: 5);
        Assert.Equal((5, 5), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));

        // By now the checkpoint leaves it to the first segment to say so.
        fixture.Crash();
        Assert.Equal((5, 5), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void A_read_below_the_first_segment_finds_what_comes_next()
    {
        LogFixture fixture = new();
        fixture.Log.TruncateFullyAndStartAt(100, logStartOffset: 0);
        fixture.AppendValues("a");
        fixture.Log.AdvanceHighWatermark(101);

        using LogReadResult result = fixture.Log.Read(0, 1000, FetchIsolation.HighWatermark, minOneBatch: true);
        Assert.NotEqual(0, result.Records.Size);
    }

    [Fact]
    public void A_compacted_log_loses_only_what_lies_below_its_start()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionBytes = 0, RetentionMs = 1 });
        fixture.Log.Config = fixture.Log.Config with { CleanupDelete = false };
        Assert.Equal(0, fixture.Log.DeleteOldSegments());

        fixture.Log.DeleteRecordsBefore(1);

        Assert.Equal(1, fixture.Log.DeleteOldSegments());
    }

    [Fact]
    public void A_time_index_that_lies_does_not_get_a_segment_deleted()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionMs = 3_600_000 });
        fixture.Log.Close();
        fixture.Storage.WriteAllBytes($"{fixture.Directory}/00000000000000000000.timeindex", new byte[12], flush: false);
        fixture.Restart();
        fixture.Log.AdvanceHighWatermark(3);

        Assert.Equal(0, fixture.Log.DeleteOldSegments());
        Assert.Equal(0, fixture.Log.OffsetForTimestamp(1)!.Value.Offset);
    }

    [Fact]
    public void DeleteRecords_moves_the_start_up_to_the_high_watermark_and_no_further()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default, highWatermark: 2);

        Assert.Equal((ErrorCode.None, 1), fixture.Log.DeleteRecordsBefore(1));
        Assert.Equal((ErrorCode.None, 1), fixture.Log.DeleteRecordsBefore(0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.DeleteRecordsBefore(3).ErrorCode);
        Assert.Equal((ErrorCode.None, 2), fixture.Log.DeleteRecordsBefore(-1));
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.DeleteRecordsBefore(-2).ErrorCode);
        Assert.Equal(ErrorCode.OffsetOutOfRange, fixture.Log.Read(1, 100, FetchIsolation.LogEnd, true).ErrorCode);
    }

    [Fact]
    public void Truncation_removes_records_segments_and_epochs()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default);

        Assert.True(fixture.Log.TruncateTo(1));

        Assert.Equal((1, 1, 2), (fixture.Log.LogEndOffset, fixture.Log.HighWatermark, fixture.Log.SegmentCount));
        Assert.Equal(0, fixture.Log.LatestEpoch);
        Assert.Equal(1, fixture.AppendValues("again").FirstOffset);
        fixture.Crash();
        Assert.Equal([(0, "1234567890"), (1, "again")], fixture.ReadAll());
    }

    [Fact]
    public void Offsets_written_again_after_a_truncation_are_found_where_they_are_now()
    {
        LogFixture fixture = new();
        fixture.AppendValues("first");
        for (int index = 0; index < 10; index++)
        {
            fixture.AppendValues(new string('x', 200));
        }

        fixture.Log.TruncateTo(1);
        for (int index = 1; index <= 4; index++)
        {
            fixture.AppendValues($"y{index}");
        }

        for (int index = 1; index <= 4; index++)
        {
            using LogReadResult read = fixture.Log.Read(index, 1, FetchIsolation.LogEnd, minOneBatch: true);
            Assert.Equal([(index, $"y{index}")], Batches.Values(read.Records));
        }
    }

    [Fact]
    public void Truncation_within_a_batch_removes_the_whole_batch()
    {
        LogFixture fixture = new();
        fixture.AppendValues("a", "b");
        fixture.AppendValues("c", "d");

        fixture.Log.TruncateTo(3);

        Assert.Equal(2, fixture.Log.LogEndOffset);
        Assert.Equal(2, fixture.ReadAll().Count);
    }

    [Fact]
    public void Truncation_at_or_beyond_the_end_keeps_all_records()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default);

        Assert.False(fixture.Log.TruncateTo(3));

        Assert.Equal(3, fixture.Log.LogEndOffset);
    }

    [Fact]
    public void A_log_can_begin_anew_at_an_offset()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default);

        fixture.Log.TruncateFullyAndStartAt(100);
        Assert.Equal((100, 100, 100), (fixture.Log.LogStartOffset, fixture.Log.HighWatermark, fixture.Log.LogEndOffset));
        fixture.Restart();

        Assert.Equal(100, fixture.AppendValues("a").FirstOffset);
        Assert.Equal(["00000000000000000100.log"], Logs(fixture));
    }

    [Fact]
    public void Truncating_below_the_first_segment_begins_anew_there()
    {
        LogFixture fixture = ThreeSegments(LogConfig.Default with { RetentionBytes = BatchSize });
        fixture.Log.DeleteOldSegments();

        fixture.Log.TruncateTo(1);

        Assert.Equal((1, 1), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void A_rolled_segment_is_flushed_beside_the_requests_and_what_follows_it_is_not()
    {
        LogFixture fixture = new();
        fixture.AppendValues("a");
        fixture.Log.Roll();
        fixture.AppendValues("b");

        fixture.Flushes.RunAll();

        Assert.Equal(1, fixture.Log.RecoveryPoint);
    }

    private static LogFixture ThreeSegments(LogConfig config, long highWatermark = 3)
    {
        LogFixture fixture = new(config: config);
        for (int index = 0; index < 3; index++)
        {
            fixture.Time.Advance(TimeSpan.FromSeconds(1));
            fixture.Append(Batches.Of(fixture.NowMs, "1234567890"), leaderEpoch: index);
            if (index < 2)
            {
                fixture.Log.Roll();
            }
        }

        fixture.Time.Advance(TimeSpan.FromSeconds(3));
        fixture.Log.AdvanceHighWatermark(highWatermark);
        return fixture;
    }

    private static List<string> Logs(LogFixture fixture) =>
        [.. fixture.FileNames().Where(name => name.EndsWith(".log", StringComparison.Ordinal))];

    [Fact]
    public void A_device_is_told_to_begin_with_what_was_appended_a_few_megabytes_at_a_time()
    {
        FaultyStorage storage = new(new MemoryStorage(TimeProvider.System));
        LogFixture fixture = new(storage);
        string value = new('v', 1_000_000);
        Append(10);
        long length = storage.StartedFlushes[0].Length;
        Assert.InRange(length, 4 << 20, 6_000_000);
        Assert.Equal([(0, length), (length, length)], storage.StartedFlushes);

        fixture.Log.TruncateTo(1);
        Append(4);
        Assert.Equal([(0, length), (length, length), (0, length)], storage.StartedFlushes);

        void Append(int count)
        {
            for (int i = 0; i < count; i++)
            {
                fixture.AppendValues(value);
                fixture.Log.StartFlush();
            }
        }
    }
}
