using System.Buffers.Binary;
using Compat.Log.Configuration;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Faults;

public class FaultTests
{
    private static readonly Uuid Id = new(7, 8);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly MemoryStorage _memory;
    private readonly FaultyStorage _storage;

    public FaultTests()
    {
        _memory = new MemoryStorage(_time);
        _storage = new FaultyStorage(_memory);
    }

    private static StorageFullException? FullButForRecords(StorageOperation operation, string path) =>
        operation == StorageOperation.Write && !path.EndsWith(".log", StringComparison.Ordinal) ? new StorageFullException("full") : null;

    [Theory]
    [InlineData(0)]
    [InlineData(30)]
    public void A_full_device_refuses_appends_serves_reads_and_recovers_with_room(int tornBytes)
    {
        LogFixture fixture = new(_storage);
        fixture.AppendValues("before");
        _storage.TornBytes = tornBytes;
        _storage.Fault = (operation, _) => operation == StorageOperation.Write ? new StorageFullException("full") : null;

        for (int loop = 0; loop < 3; loop++)
        {
            Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(1, "refused")).ErrorCode);
            Assert.Equal([(0, "before")], fixture.ReadAll());
        }

        _storage.Fault = (_, _) => null;
        Assert.Equal(1, fixture.AppendValues("after").FirstOffset);
        Assert.Equal([(0, "before"), (1, "after")], fixture.ReadAll());
        LogFixture killed = new(_memory.Copy(), isClean: false);
        Assert.Equal([(0, "before"), (1, "after")], killed.ReadAll());
    }

    [Fact]
    public void A_file_system_without_flushes_causes_one_warning()
    {
        LogFixture fixture = new(new FaultyStorage(new MemoryStorage(TimeProvider.System)) { IsFlushUnsupported = true });

        fixture.AppendValues("a");
        fixture.Log.Flush();
        fixture.AppendValues("b");
        fixture.Log.Flush();

        Assert.Contains("does not support fsync", Assert.Single(fixture.Logger.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_full_device_is_one_line_a_minute()
    {
        LogFixture fixture = new(_storage);
        _storage.Fault = (operation, _) => operation == StorageOperation.Write ? new StorageFullException("full") : null;
        void Refuse(int writes) => Assert.All(Enumerable.Range(0, writes), _ => Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(1, "refused")).ErrorCode));

        Refuse(300);
        Assert.Contains("(1 since the last such line", Assert.Single(fixture.Logger.Lines), StringComparison.Ordinal);
        fixture.Time.Advance(TimeSpan.FromMinutes(1));
        Refuse(100);

        Assert.Equal(2, fixture.Logger.Lines.Count);
        Assert.Contains("(300 since the last such line", fixture.Logger.Lines[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_transaction_is_aborted_on_a_device_that_has_only_room_for_the_marker(bool isClean)
    {
        LogFixture fixture = new(_storage);
        Assert.Equal(ErrorCode.None, fixture.Append(Batches.FromProducer(1, 0, 0, transactional: true)).ErrorCode);
        _storage.Fault = FullButForRecords;
        Assert.Equal(ErrorCode.None, fixture.Append(Batches.Marker(false, 1, 0), origin: AppendOrigin.Coordinator).ErrorCode);
        AssertAborted(fixture.Log);
        Assert.Throws<StorageFullException>(fixture.Log.Flush);
        Assert.Equal(0, fixture.Log.RecoveryPoint);

        if (isClean)
        {
            _storage.Heal();
            fixture.Restart();
            AssertAborted(fixture.Log);
            return;
        }

        // Killed, and still without room at the next start and after it.
        LogFixture killed = new(new FaultyStorage(_memory.Copy()) { Fault = FullButForRecords }, isClean: false);
        AssertAborted(killed.Log);
        Assert.Equal(0, killed.Log.RecoveryPoint);
    }

    private static void AssertAborted(PartitionLog log)
    {
        log.AdvanceHighWatermark(log.LogEndOffset);
        using LogReadResult read = log.Read(0, 10_000, FetchIsolation.TransactionCommitted, true);
        Assert.Equal(1, Assert.Single(read.AbortedTransactions!).ProducerId);
    }

    [Fact]
    public void A_roll_that_a_full_device_stops_is_done_again()
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { SegmentBytes = 100 });
        fixture.AppendValues("before");
        _storage.Fault = FullButForRecords;
        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(1, "refused")).ErrorCode);

        _storage.Heal();
        fixture.AppendValues("after");

        Assert.Equal([(0, "before"), (1, "after")], fixture.ReadAll());
        Assert.Equal(2, fixture.Log.SegmentCount);
        fixture.Restart();
        Assert.Equal([(0, "before"), (1, "after")], fixture.ReadAll());
    }

    [Fact]
    public void A_roll_that_a_full_device_stops_leaves_no_file_that_a_start_takes_for_the_end()
    {
        LogFixture fixture = new(_storage);
        fixture.AppendValues("before");
        _storage.Fault = FullButForRecords;
        Assert.Throws<StorageFullException>(fixture.Log.Roll);
        _storage.Heal();

        fixture.AppendValues("after");

        fixture.Restart();
        Assert.Equal([(0, "before"), (1, "after")], fixture.ReadAll());
    }

    [Fact]
    public void A_killed_log_is_opened_again_on_a_full_device()
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { SegmentBytes = 100 });
        fixture.AppendValues("first");
        fixture.AppendValues("second");
        fixture.AppendValues("third");

        FaultyStorage full = new(_memory.Copy()) { Fault = FullButForRecords };
        LogFixture next = new(full, fixture.Config, isClean: false);

        Assert.Equal([(0, "first"), (1, "second"), (2, "third")], next.ReadAll());
    }

    [Fact]
    public void A_batch_below_an_empty_segment_gets_one_that_begins_with_it()
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { SegmentBytes = 100 });
        fixture.AppendValues("before");
        _storage.Fault = (operation, path) => operation == StorageOperation.Write && path.EndsWith("7000000000.log", StringComparison.Ordinal) ? new StorageFullException("full") : null;
        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Log.AppendAsFollower(At(7_000_000_000, "not written")).ErrorCode);
        _storage.Heal();

        // Of another leader, which has not compacted as much.
        Assert.Equal(ErrorCode.None, fixture.Log.AppendAsFollower(At(1, "after")).ErrorCode);

        Assert.Equal(1, fixture.Log.Segments.Active.BaseOffset);
        Assert.DoesNotContain(fixture.FileNames(), name => name.EndsWith("7000000000.snapshot", StringComparison.Ordinal));
        LogFixture killed = new(_memory.Copy(), fixture.Config, isClean: false);
        Assert.Equal([(0, "before"), (1, "after")], killed.ReadAll());
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(5, 2)]
    [InlineData(14_000_000_000, 2)]
    public void A_new_replica_keeps_its_start_after_a_failed_write_at_a_high_offset(long offset, int segments)
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { CleanupCompact = true, Preallocate = true, SegmentBytes = 1000 });
        _storage.Fault = (operation, path) => operation == StorageOperation.Write && path.EndsWith("7000000000.log", StringComparison.Ordinal) ? new StorageFullException("full") : null;
        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Log.AppendAsFollower(At(7_000_000_000, "not written")).ErrorCode);
        _storage.Heal();

        Assert.Equal(ErrorCode.None, fixture.Log.AppendAsFollower(At(offset, "after")).ErrorCode);
        fixture.Flushes.RunAll();

        Assert.Equal(segments, fixture.Log.SegmentCount);
        LogFixture killed = new(_memory.Copy(), fixture.Config, isClean: false);
        Assert.Equal(0, killed.Log.LogStartOffset);
        Assert.Equal([(offset, "after")], killed.ReadAll());
    }

    private static byte[] At(long offset, string value)
    {
        byte[] batch = Batches.Of(1, value);
        BinaryPrimitives.WriteInt64BigEndian(batch, offset);
        return batch;
    }

    [Fact]
    public void Retention_makes_room_on_a_full_device_before_it_needs_some()
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { SegmentBytes = 100, RetentionMs = 1000 });
        fixture.AppendValues("first");
        fixture.AppendValues("second");
        fixture.Log.AdvanceHighWatermark(fixture.Log.LogEndOffset);
        fixture.Time.Advance(TimeSpan.FromSeconds(2));
        _storage.Fault = FullButForRecords;

        Assert.Throws<StorageFullException>(() => fixture.Log.DeleteOldSegments());

        Assert.Equal((1, 1), (fixture.Log.LogStartOffset, fixture.Log.SegmentCount));
        _storage.Heal();
        Assert.Equal(1, fixture.Log.DeleteOldSegments());
        Assert.Equal((2, 2), (fixture.Log.LogStartOffset, fixture.Log.LogEndOffset));
    }

    [Fact]
    public void After_a_failed_flush_nothing_is_acknowledged_any_more()
    {
        LogFixture fixture = new(_storage, LogConfig.Default with { FlushMessages = 1 });
        fixture.AppendValues("durable");
        fixture.Flushes.RunAll();
        _storage.Fault = (operation, path) => operation == StorageOperation.Flush && path.EndsWith(".log", StringComparison.Ordinal) ? new IOException("EIO") : null;

        fixture.AppendValues("lost");
        fixture.Flushes.RunAll();
        _storage.Fault = (_, _) => null;

        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(1, "later")).ErrorCode);
        fixture.Flushes.RunAll();
        fixture.Log.AdvanceHighWatermark(fixture.Log.LogEndOffset);
        Assert.Equal((1, 1, 1), (fixture.Log.RecoveryPoint, fixture.Log.AcknowledgeableOffset, fixture.Log.HighWatermark));
        Assert.True(fixture.Log.IsFailed);
    }

    [Fact]
    public void A_failing_device_takes_its_directory_offline_and_the_others_serve_on()
    {
        using LogManager manager = Open("/a", "/b");
        List<LogDirectory> offline = [];
        manager.OnDirectoryOffline = offline.Add;
        PartitionLog first = manager.GetOrCreate(new TopicPartition("t", 0), Id, LogConfig.Default);
        PartitionLog second = manager.GetOrCreate(new TopicPartition("t", 1), Id, LogConfig.Default);
        Assert.StartsWith("/a", first.DirectoryPath, StringComparison.Ordinal);
        Assert.StartsWith("/b", second.DirectoryPath, StringComparison.Ordinal);
        _storage.Fault = (operation, path) => operation == StorageOperation.Write && path.StartsWith("/a", StringComparison.Ordinal) ? new IOException("EIO") : null;

        Assert.Equal(ErrorCode.KafkaStorageError, first.AppendAsLeader(Batches.Of(1, "x"), 0).ErrorCode);
        _time.Advance(TimeSpan.FromMilliseconds(1));

        Eventually.Holds(() => offline.Count == 1);
        Assert.Equal("/a", offline[0].Path);
        Assert.Equal([false, true], manager.Directories.Select(directory => directory.IsOnline));
        Assert.False(manager.TryGet(first.TopicPartition, out _));
        Assert.Equal(ErrorCode.KafkaStorageError, first.AppendAsLeader(Batches.Of(1, "x"), 0).ErrorCode);
        Assert.Equal(ErrorCode.None, second.AppendAsLeader(Batches.Of(1, "x"), 0).ErrorCode);
        Assert.StartsWith("/b", manager.GetOrCreate(new TopicPartition("t", 2), Id, LogConfig.Default).DirectoryPath, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_log_that_finds_a_failed_device_is_made_on_another()
    {
        using LogManager manager = Open("/a", "/b");
        _storage.Fault = (_, path) => path.StartsWith("/a", StringComparison.Ordinal) ? new IOException("EIO") : null;

        PartitionLog log = manager.GetOrCreate(new TopicPartition("t", 0), Id, LogConfig.Default);

        Assert.StartsWith("/b", log.DirectoryPath, StringComparison.Ordinal);
        Assert.Equal([false, true], manager.Directories.Select(directory => directory.IsOnline));
        _storage.Fault = (_, _) => new IOException("EIO");
        Assert.Throws<IOException>(() => manager.GetOrCreate(new TopicPartition("t", 1), Id, LogConfig.Default));
    }

    [Fact]
    public void A_directory_that_cannot_be_read_is_offline_from_the_start_and_the_last_one_stops_it()
    {
        Open("/a", "/b").Close();
        _storage.Fault = (operation, path) => operation == StorageOperation.Open && path.StartsWith("/a", StringComparison.Ordinal) ? new IOException("EIO") : null;

        using (LogManager manager = Open("/a", "/b"))
        {
            Assert.Equal([false, true], manager.Directories.Select(directory => directory.IsOnline));
        }

        _storage.Fault = (operation, _) => operation == StorageOperation.Open ? new IOException("EIO") : null;
        Assert.Throws<LogDirectoryException>(() => Open("/a", "/b"));
    }

    [Fact]
    public void No_log_is_made_in_place_of_one_in_a_directory_that_is_offline()
    {
        TopicPartition[] partitions = [new("t", 0), new("t", 1)];
        Uuid missing;
        using (LogManager manager = Open("/a", "/b"))
        {
            Array.ForEach(partitions, partition => manager.GetOrCreate(partition, Id, LogConfig.Default).AppendAsLeader(Batches.Of(1, "x"), 0));
            missing = manager.DirectoryOf(partitions[1])!.DirectoryId;
        }

        _storage.Fault = (_, path) => path.StartsWith("/b", StringComparison.Ordinal) ? new IOException("EIO") : null;
        using (LogManager manager = Open("/a", "/b"))
        {
            manager.LoadLogs(_ => LogConfig.Default);
            Assert.Throws<IOException>(() => manager.GetOrCreate(partitions[1], Id, LogConfig.Default, missing));
            Assert.StartsWith("/a", manager.GetOrCreate(new TopicPartition("new", 0), Id, LogConfig.Default).DirectoryPath, StringComparison.Ordinal);
        }

        _storage.Fault = (_, _) => null;
        using LogManager again = Open("/a", "/b");
        again.LoadLogs(_ => LogConfig.Default);
        Assert.Equal(1, again.GetOrCreate(partitions[1], Id, LogConfig.Default, missing).LogEndOffset);
    }

    [Fact]
    public void A_truncation_that_the_device_refuses_takes_the_log_offline()
    {
        LogFixture fixture = new(_storage);
        fixture.AppendValues("a");
        fixture.AppendValues("b");
        _storage.Fault = (operation, _) => operation == StorageOperation.Truncate ? new IOException("EIO") : null;

        Assert.Throws<IOException>(() => fixture.Log.TruncateTo(1));

        _storage.Fault = (_, _) => null;
        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Append(Batches.Of(1, "c")).ErrorCode);
    }

    [Fact]
    public void A_stop_that_could_not_write_everything_is_no_clean_one()
    {
        LogManager manager = Open("/a");
        manager.GetOrCreate(new TopicPartition("t", 0), Id, LogConfig.Default).AppendAsLeader(Batches.Of(1, "x"), 0);
        _storage.Fault = (operation, path) => operation == StorageOperation.Open && path.EndsWith(".snapshot", StringComparison.Ordinal) ? new IOException("EIO") : null;

        manager.Close();

        Assert.False(_memory.FileExists("/a/.kafka_cleanshutdown"));
        _storage.Fault = (_, _) => null;
        using LogManager again = Open("/a");
        again.LoadLogs(_ => LogConfig.Default);
        Assert.True(again.TryGet(new TopicPartition("t", 0), out PartitionLog? log));
        Assert.Equal(1, log.LogEndOffset);
    }

    [Fact]
    public void A_read_that_fails_is_a_storage_error()
    {
        LogFixture fixture = new(_storage);
        for (int index = 0; index < 30; index++)
        {
            fixture.AppendValues("x");
        }

        _storage.Fault = (operation, _) => operation == StorageOperation.Read ? new IOException("EIO") : null;

        Assert.Equal(ErrorCode.KafkaStorageError, fixture.Log.Read(0, 1, FetchIsolation.LogEnd, true).ErrorCode);
    }

    private LogManager Open(params string[] directories) => LogManager.Open(
        new LogContext(_storage, _time, new Random(3), NullLogger.Instance),
        new LogManagerOptions { LogDirs = directories, ClusterId = "cluster", NodeId = 1, HasOtherNodes = true });
}
