using Compat.Log.Cleaning;
using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Cleaning;

/// <summary>The threads that clean, and what they leave beside the logs.</summary>
public sealed class LogCleanerTests : IDisposable
{
    private static readonly LogConfig Compacted = CleaningFixture.Compacted;
    private static readonly TopicPartition First = new("t", 0);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly FaultyStorage _storage;
    private LogManager _manager;

    public LogCleanerTests()
    {
        _storage = new FaultyStorage(new MemoryStorage(_time));
        _manager = Open(new LogCleanerOptions());
    }

    public void Dispose() => _manager.Dispose();

    [Fact]
    public void A_dirty_log_is_cleaned_by_itself_and_the_checkpoint_says_how_far()
    {
        PartitionLog log = Dirty(First);
        Dirty(new TopicPartition("kept", 0), Compacted with { CleanupCompact = false });
        _manager.Start();

        Eventually.Holds(() => log.CleanedOffset == 2 && _storage.FileExists("/data/cleaner-offset-checkpoint"));

        Assert.Equal("t 0 2", _storage.ReadOffsets("/data/cleaner-offset-checkpoint"));
        Assert.Single(Keyed.Records(log.ReadBatches(0)));
        Assert.Equal(0, _manager.Cleaner.DeadThreadCount);
    }

    [Fact]
    public void A_log_that_is_not_due_is_cleaned_when_it_is_asked_for()
    {
        PartitionLog log = Dirty(First, Compacted with { MinCleanableDirtyRatio = 1 });

        Assert.True(_manager.Cleaner.Clean(log));

        Assert.Equal(2, log.CleanedOffset);
        Assert.Single(Keyed.Records(log.ReadBatches(0)));
        Assert.True(_manager.Cleaner.Clean(log));
        Assert.False(_manager.Cleaner.Clean(Dirty(new TopicPartition("kept", 0), Compacted with { CleanupCompact = false })));
    }

    [Fact]
    public void A_restart_goes_on_where_the_checkpoint_says()
    {
        PartitionLog log = Dirty(First);
        _manager.Start();
        Eventually.Holds(() => log.CleanedOffset == 2);

        Reopen(new LogCleanerOptions());
        _manager.LoadLogs(_ => Compacted);

        Assert.True(_manager.TryGet(First, out PartitionLog? again));
        Assert.Equal(2, again.CleanedOffset);
        Assert.False(LogToClean.Of(again, new RetentionTime(_time.GetUtcNow().ToUnixTimeMilliseconds())).IsDue);
    }

    [Fact]
    public void A_deleted_log_leaves_nothing_to_a_new_one_of_its_name()
    {
        PartitionLog log = Dirty(First);
        _manager.Start();
        Eventually.Holds(() => log.CleanedOffset == 2);
        Reopen(new LogCleanerOptions());
        _manager.LoadLogs(_ => Compacted);
        _manager.Delete(First);

        Assert.Null(_manager.GetOrCreate(First, new Uuid(5, 6), Compacted).CleanedOffset);
        Assert.DoesNotContain("t 0", _storage.ReadAllText("/data/cleaner-offset-checkpoint"), StringComparison.Ordinal);
    }

    [Fact]
    public void Without_log_cleaner_enable_nothing_is_cleaned_until_it_is_set()
    {
        Reopen(new LogCleanerOptions { IsEnabled = false });
        PartitionLog log = Dirty(First);
        _manager.Start();
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal((0, null), (_manager.Cleaner.TotalIoBytes, log.CleanedOffset));

        _manager.Cleaner.Reconfigure(new LogCleanerOptions());
        _time.Advance(TimeSpan.FromMilliseconds(1));

        Eventually.Holds(() => log.CleanedOffset == 2);
    }

    [Fact]
    public async Task After_a_look_that_found_nothing_the_next_one_comes_after_the_backoff()
    {
        Reopen(new LogCleanerOptions { BackoffMs = 5000 });
        _manager.Start();
        PartitionLog log = Dirty(First);

        await Eventually.True(() => log.CleanedOffset == 2, _time, TimeSpan.FromMilliseconds(5000));

        // It looks again at once after it has cleaned, and time stands still now.
        Eventually.Holds(() => _manager.Cleaner.TimeSinceLastRunMs == 0);
    }

    [Fact]
    public void Several_threads_clean_several_logs()
    {
        Reopen(new LogCleanerOptions { Threads = 3, IoBufferBytes = 3000 });
        PartitionLog[] logs = [.. Enumerable.Range(0, 20).Select(partition => Dirty(new TopicPartition("t", partition)))];
        _manager.Start();

        Eventually.Holds(() => Array.TrueForAll(logs, log => log.CleanedOffset == 2));

        Assert.All(logs, log => Assert.Single(Keyed.Records(log.ReadBatches(0))));
    }

    [Fact]
    public void One_scan_serves_all_due_logs_and_skips_those_that_were_deleted_since()
    {
        // Equally dirty logs are cleaned in the order of their names.
        PartitionLog[] logs = [.. Enumerable.Range(10, 20).Select(partition => Dirty(new TopicPartition("t", partition)))];
        var context = new LogContext(_storage, _time, new Random(3), NullLogger.Instance);
        var options = new LogCleanerOptions();
        int scans = 0;
        List<PartitionLog> cleaned = [];
        using var selector = new LogCleaner(context, ListLogs, cleaned.Add, options);
        var cleaner = new Cleaner(context, options.LimitsOfThread, new CleanerPace(_time) { MaxBytesPerSecond = double.MaxValue }, CancellationToken.None);
        Assert.True(selector.CleanNext(cleaner));

        _manager.Delete(logs[1].TopicPartition);

        Assert.All(logs[2..], _ => Assert.True(selector.CleanNext(cleaner)));
        Assert.Equal([logs[0], .. logs[2..]], cleaned);
        Assert.Equal(1, scans);

        PartitionLog[] ListLogs()
        {
            scans++;
            return logs;
        }
    }

    [Fact]
    public void A_log_that_cannot_be_read_is_left_alone_and_the_others_are_cleaned()
    {
        PartitionLog damaged = Dirty(First);
        PartitionLog other = Dirty(new TopicPartition("u", 0));
        using (IStorageFile file = _storage.Open("/data/t-0/00000000000000000000.log", StorageOpenMode.Existing))
        {
            file.Write([99], 70);
        }

        _manager.Start();

        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return other.CleanedOffset == 2 && _manager.Cleaner.Uncleanable.Count == 1;
        });
        Assert.Equal([damaged], _manager.Cleaner.Uncleanable);
        Assert.True(_manager.Cleaner.CleanableBytes(damaged) > 0);
        Assert.True(_manager.Directories[0].IsOnline);

        damaged.TruncateFullyAndStartAt(0);

        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return _manager.Cleaner.Uncleanable.Count == 0;
        });
    }

    [Fact]
    public void A_log_whose_segments_are_deleted_while_it_is_cleaned_is_cleaned_again_later()
    {
        PartitionLog log = Dirty(First);
        _storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Open && path.EndsWith(".log.cleaned", StringComparison.Ordinal) && log.LogStartOffset == 0)
            {
                log.DeleteRecordsBefore(2);
                log.DeleteOldSegments();
                Eventually.Holds(() =>
                {
                    _time.Advance(TimeSpan.FromMinutes(1));
                    return !_storage.List("/data/t-0").Any(file => file.Name.EndsWith(".log.deleted", StringComparison.Ordinal));
                });
            }
        };
        _manager.Start();
        Eventually.Holds(() => log.LogStartOffset == 2);

        Dirty(First);

        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return log.CleanedOffset == 4;
        });
        Assert.Empty(_manager.Cleaner.Uncleanable);
    }

    [Fact]
    public void Segments_below_the_log_start_may_be_deleted_while_their_log_is_cleaned()
    {
        PartitionLog log = Dirty(First);
        Dirty(First);
        log.DeleteRecordsBefore(2);
        int deleted = 0;
        _storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Read && path.EndsWith("2.log", StringComparison.Ordinal) && deleted == 0)
            {
                deleted = log.DeleteOldSegments();
                Eventually.Holds(() =>
                {
                    _time.Advance(TimeSpan.FromMinutes(1));
                    return !_storage.List("/data/t-0").Any(file => file.Name.EndsWith(".log.deleted", StringComparison.Ordinal));
                });
            }
        };
        _manager.Cleaner.Start();

        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return log.CleanedOffset == 4;
        });
        Assert.Equal(1, deleted);
        Assert.Empty(_manager.Cleaner.Uncleanable);
    }

    [Fact]
    public void A_truncation_takes_the_checkpoint_back_with_it()
    {
        PartitionLog log = Dirty(First);
        _manager.Start();
        Eventually.Holds(() => _storage.FileExists("/data/cleaner-offset-checkpoint"));

        log.TruncateTo(1);

        Assert.Equal("t 0 0", _storage.ReadOffsets("/data/cleaner-offset-checkpoint"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_log_that_lacks_memory_does_not_block_others_and_is_retried(int failing)
    {
        PartitionLog[] logs = [Dirty(First), Dirty(new TopicPartition("t", 1))];
        int tries = 0;
        _storage.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.Contains($"t-{failing}") && path.EndsWith(".cleaned", StringComparison.Ordinal) && ++tries > 0
                ? new InsufficientMemoryException()
                : null;
        _manager.Cleaner.Start();
        Eventually.Holds(() => IsCleanedAfterBackoff(logs[1 - failing]) && tries > 0);

        _storage.Fault = (_, _) => null;

        Eventually.Holds(() => IsCleanedAfterBackoff(logs[failing]));
        Assert.Empty(_manager.Cleaner.Uncleanable);

        bool IsCleanedAfterBackoff(PartitionLog log)
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return log.CleanedOffset == 2;
        }
    }

    [Fact]
    public void A_full_device_is_tried_again_and_a_failing_one_goes_offline()
    {
        PartitionLog log = Dirty(First);
        int tries = 0;
        _storage.Fault = (operation, path) => operation == StorageOperation.Write && path.EndsWith(".cleaned", StringComparison.Ordinal) && ++tries > 0 ? new StorageFullException("full") : null;
        _manager.Start();
        Eventually.Holds(() => tries > 0);
        Assert.True(_manager.Directories[0].IsOnline);

        _storage.Fault = (operation, path) => operation == StorageOperation.Rename && path.EndsWith(".cleaned", StringComparison.Ordinal) ? new IOException("EIO") : null;
        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return !_manager.Directories[0].IsOnline;
        });
        Assert.Null(log.CleanedOffset);
    }

    [Fact]
    public void A_log_that_lacked_space_is_cleaned_while_another_waits_for_its_replicas()
    {
        PartitionLog log = Dirty(First);
        Dirty(new TopicPartition("replicated", 0)).HasOtherReplicas = true;
        int tries = 0;
        _storage.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.EndsWith(".cleaned", StringComparison.Ordinal) && ++tries == 1 ? new StorageFullException("full") : null;
        _manager.Start();

        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromSeconds(15));
            return log.CleanedOffset == 2;
        });
        Assert.True(tries > 1);
    }

    [Fact]
    public void The_rate_of_reading_and_writing_is_held()
    {
        CleanerPace pace = new(_time) { MaxBytesPerSecond = 1000 };
        pace.Passed(5000, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(1));
        Task waiting = Task.Run(() => pace.Passed(0, CancellationToken.None));

        // 5000 bytes are worth five seconds, of which one has passed.
        Eventually.Holds(() =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return waiting.IsCompleted;
        });
        Assert.InRange(_time.GetUtcNow().ToUnixTimeMilliseconds() - 1_700_000_000_000, 5000, long.MaxValue);
        Assert.Equal(5000, pace.TotalBytes);

        pace.MaxBytesPerSecond = double.MaxValue;
        pace.Passed(1 << 30, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(1));
        pace.Passed(1 << 30, CancellationToken.None);
    }

    [Fact]
    public async Task A_wait_for_the_rate_ends_with_the_cleaner()
    {
        CleanerPace pace = new(_time) { MaxBytesPerSecond = 1 };
        using CancellationTokenSource end = new();
        _time.Advance(TimeSpan.FromSeconds(1));
        Task waiting = Task.Run(() => pace.Passed(5000, end.Token), TestContext.Current.CancellationToken);
        await end.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public void Disposal_waits_until_the_cleaner_has_left_its_log()
    {
        Dirty(First);
        using ManualResetEventSlim isCleaning = new();
        using ManualResetEventSlim mayContinue = new();
        _storage.Before = (_, path) =>
        {
            if (path.EndsWith(".cleaned", StringComparison.Ordinal))
            {
                isCleaning.Set();
                mayContinue.Wait(Eventually.Patience);
            }
        };
        _manager.Cleaner.Start();
        Assert.True(isCleaning.Wait(Eventually.Patience));
        _storage.Before = (_, _) => { };
        bool hasWaited = false;
        var disposing = new Thread(() =>
        {
            _manager.Cleaner.Dispose();
            hasWaited = mayContinue.IsSet;
        });

        disposing.Start();
        Eventually.Holds(() => !disposing.IsAlive || disposing.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        mayContinue.Set();

        Assert.True(disposing.Join(Eventually.Patience));
        Assert.True(hasWaited);
    }

    [Fact]
    public void A_run_that_a_truncation_overtakes_reports_no_success_and_leaves_no_files()
    {
        PartitionLog log = Dirty(First);
        log.AppendAsLeader(Keyed.Batch(1, ("b", "1")), 0);
        _storage.Before = (_, path) =>
        {
            if (path.EndsWith(".log.cleaned", StringComparison.Ordinal))
            {
                log.TruncateTo(2);
            }
        };

        Assert.False(_manager.Cleaner.Clean(log));

        Assert.Null(log.CleanedOffset);
        Assert.DoesNotContain(_storage.List("/data/t-0"), file => file.Name.EndsWith(".cleaned", StringComparison.Ordinal));
    }

    [Fact]
    public void Records_without_keys_are_removed_with_a_warning()
    {
        LogFixture fixture = new();
        fixture.AppendValues("written before the topic was compacted");
        fixture.Log.AdvanceHighWatermark(1);
        fixture.Log.Roll();
        fixture.Log.Config = Compacted;
        using var cleaner = new LogCleaner(fixture.Context, () => [], _ => { }, new LogCleanerOptions());

        Assert.True(cleaner.Clean(fixture.Log));

        Assert.Empty(fixture.ReadAll());
        Assert.Contains("key", Assert.Single(fixture.Logger.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void Retained_records_that_overflow_an_index_continue_in_another_segment()
    {
        Reopen(new LogCleanerOptions { IoBufferBytes = 0 });
        PartitionLog log = _manager.GetOrCreate(First, new Uuid(3, 4), Compacted);
        string[] keys = [.. Enumerable.Range(0, 12).Select(key => $"{key}")];
        Array.ForEach(keys, key => log.AppendAsLeader(Keyed.Batch(1, (key, "value")), 0));
        log.AdvanceHighWatermark(log.LogEndOffset);
        log.Roll();
        log.Config = Compacted with { IndexIntervalBytes = 1, SegmentIndexBytes = 40 };

        Assert.True(_manager.Cleaner.Clean(log));

        Assert.Equal([0, 6, 12], log.Segments.AsSpan().ToArray().Select(segment => segment.BaseOffset));
        Assert.Equal(keys, Keyed.Records(log.ReadBatches(0)).Select(record => record.Key));
    }

    // Two records of one key in a closed segment.
    private PartitionLog Dirty(TopicPartition partition, LogConfig? config = null)
    {
        PartitionLog log = _manager.GetOrCreate(partition, new Uuid(3, 4), config ?? Compacted);
        log.AppendAsLeader(Keyed.Batch(1, ("a", "1"), ("a", "2")), 0);
        log.AdvanceHighWatermark(log.LogEndOffset);
        log.Roll();
        return log;
    }

    private void Reopen(LogCleanerOptions options)
    {
        _manager.Close();
        _manager = Open(options);
    }

    private LogManager Open(LogCleanerOptions options) => LogManager.Open(
        new LogContext(_storage, _time, new Random(3), NullLogger.Instance),
        new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1, Cleaner = options });
}
