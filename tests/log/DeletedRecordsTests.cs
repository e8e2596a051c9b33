using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Records are deleted before anything has flushed them, and then the machine loses power.</summary>
public sealed class DeletedRecordsTests : IDisposable
{
    private const long ProducerId = 7;
    private const int Deleted = 3;
    private const int PowerCuts = 30;

    private static readonly TopicPartition Partition = new("orders", 0);
    private static readonly Uuid TopicId = new(0, 7);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly SimulatedDisk _disk;
    private readonly LogManager _manager;
    private readonly PartitionLog _log;

    public DeletedRecordsTests()
    {
        _disk = new SimulatedDisk(_time);
        _manager = Open(_disk);
        _disk.FlushVolume("/");
        _log = _manager.GetOrCreate(Partition, TopicId, LogConfig.Default);
        AppendRecords(_log);
    }

    public void Dispose() => _manager.Dispose();

    [Fact]
    public void The_log_still_knows_their_producer()
    {
        _log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([_log]));

        AfterEachPowerCut(log =>
        {
            Assert.Equal(Deleted, log.LogStartOffset);
            Assert.True(log.AppendAsLeader(Batches.FromProducer(ProducerId, epoch: 0, Deleted - 1), leaderEpoch: 0).IsDuplicate);
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(ProducerId, epoch: 0, Deleted), leaderEpoch: 0).ErrorCode);
        });
    }

    [Theory]
    [InlineData("confirmed")]
    [InlineData("periodic checkpoint")]
    [InlineData("restart at the leader's start")]
    public void A_start_offset_never_outlives_the_topic_id(string how)
    {
        if (how == "restart at the leader's start")
        {
            _log.TruncateFullyAndStartAt(Deleted + 1);
        }
        else if (how == "confirmed")
        {
            _log.DeleteRecordsBefore(Deleted);
            StartOffsets.Store([_log]);
        }
        else
        {
            _log.DeleteRecordsBefore(Deleted);
            _manager.WriteLogStartOffsets();
        }

        // A recreated topic would adopt a log without an id.
        AfterEachPowerCut(log => Assert.True(log.LogStartOffset == 0 || log.TopicId == TopicId));
    }

    [Fact]
    public void A_deletion_is_stored_although_retention_had_reached_it_before_a_kill()
    {
        _log.Roll();
        _disk.FlushVolume("/");
        _time.Advance(TimeSpan.FromDays(30));
        _log.DeleteOldSegments();
        SimulatedDisk afterKill = _disk.AfterKill();
        using LogManager restarted = Open(afterKill);
        PartitionLog log = Assert.Single(restarted.Logs);
        Assert.Equal(Deleted, log.LogStartOffset);

        log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([log]));

        AfterEachPowerCut(survivor => Assert.Equal(Deleted, survivor.LogStartOffset), afterKill);
    }

    [Fact]
    public void A_deletion_from_before_a_clean_stop_holds_after_its_segment_was_removed()
    {
        _log.Roll();
        _log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([_log]));
        _manager.Dispose();
        using LogManager restarted = Open(_disk);

        Assert.Equal(1, Assert.Single(restarted.Logs).DeleteOldSegments());
        restarted.WriteLogStartOffsets();

        AfterEachPowerCut(survivor => Assert.Equal(Deleted, survivor.LogStartOffset));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_former_start_offset_hides_no_record_after_a_truncation_below_it(bool isEmptied)
    {
        _log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([_log]));
        Action truncate = isEmptied ? () => _log.TruncateFullyAndStartAt(0) : () => _log.TruncateTo(0);

        truncate();
        _log.AppendAsLeader(Batches.FromProducer(ProducerId + 1, epoch: 0, sequence: 0), leaderEpoch: 1);
        _log.Flush();

        AfterEachPowerCut(log => Assert.Equal((0, 1), (log.LogStartOffset, log.LogEndOffset)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_log_takes_no_record_while_a_full_disk_keeps_its_former_start_offset(bool isLeader)
    {
        var disk = new SimulatedDisk(_time);
        var storage = new FaultyStorage(disk);
        using LogManager manager = Open(storage);
        disk.FlushVolume("/");
        PartitionLog log = manager.GetOrCreate(Partition, TopicId, LogConfig.Default);
        AppendRecords(log);
        log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([log]));
        storage.Fault = RefuseStartOffsets;

        log.TruncateFullyAndStartAt(0);
        ErrorCode whileFull = Append();
        storage.Heal();
        ErrorCode afterwards = Append();
        log.Flush();

        Assert.Equal((ErrorCode.KafkaStorageError, ErrorCode.None), (whileFull, afterwards));
        AfterEachPowerCut(survivor => Assert.Equal((0, 1), (survivor.LogStartOffset, survivor.LogEndOffset)), disk);

        ErrorCode Append()
        {
            byte[] batch = Batches.FromProducer(ProducerId + 1, epoch: 0, sequence: 0);
            return (isLeader ? log.AppendAsLeader(batch, leaderEpoch: 1) : log.AppendAsFollower(batch)).ErrorCode;
        }
    }

    [Fact]
    public void A_truncation_that_frees_a_full_disk_removes_the_former_start_offset()
    {
        _log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([_log]));
        _disk.CapacityBytes = _disk.UsedBytes;

        _log.TruncateFullyAndStartAt(0);

        AfterEachPowerCut(log => Assert.Equal((0, 0), (log.LogStartOffset, log.LogEndOffset)));
    }

    [Fact]
    public void A_deletion_frees_a_full_disk_to_store_its_start_offset()
    {
        _log.Roll();
        AppendRecords(_log, ProducerId + 1);
        _log.Flush();
        _disk.CapacityBytes = _disk.UsedBytes;
        _log.DeleteRecordsBefore(Deleted + 1);

        Assert.Empty(StartOffsets.Store([_log]));

        AfterEachPowerCut(log => Assert.Equal(Deleted + 1, log.LogStartOffset));
    }

    [Fact]
    public void A_deletion_that_cannot_free_a_full_disk_is_not_stored()
    {
        _disk.CapacityBytes = _disk.UsedBytes;
        _log.DeleteRecordsBefore(1);

        Assert.Single(StartOffsets.Store([_log]));
        Assert.False(_log.IsFailed);
    }

    [Fact]
    public void Compaction_first_stores_a_deletion_that_a_full_disk_has_refused()
    {
        var disk = new SimulatedDisk(_time);
        var storage = new FaultyStorage(disk);
        using LogManager manager = Open(storage);
        disk.FlushVolume("/");
        PartitionLog log = manager.GetOrCreate(Partition, TopicId, LogConfig.Default);
        AppendRecords(log);
        log.Roll();
        log.Config = LogConfig.Default with { CleanupCompact = true };
        storage.Fault = RefuseStartOffsets;
        log.DeleteRecordsBefore(1);
        storage.Heal();

        Assert.True(manager.Cleaner.Clean(log));

        AfterEachPowerCut(survivor => Assert.Equal(1, survivor.LogStartOffset), disk);
    }

    [Fact]
    public void A_start_offset_must_be_stored_again_after_a_truncation_below_it()
    {
        _log.DeleteRecordsBefore(Deleted);
        Assert.Empty(StartOffsets.Store([_log]));
        _log.TruncateFullyAndStartAt(0);
        AppendRecords(_log);

        _log.DeleteRecordsBefore(Deleted);

        Assert.Equal((Deleted, false), (_log.LogStartOffset, _log.StoredStart.IsCurrent));
    }

    [Fact]
    public void A_segment_that_expired_before_its_flush_does_not_return_as_damage()
    {
        _log.Roll();
        _time.Advance(TimeSpan.FromDays(30));
        Assert.Equal(1, _log.DeleteOldSegments());

        _log.Flush();
        _manager.WriteRecoveryPoints();

        AfterEachPowerCut(log => Assert.Equal((LogLoss.None, Deleted), (log.LoadReport.Loss, log.LogStartOffset)));
    }

    private static StorageFullException? RefuseStartOffsets(StorageOperation operation, string path) =>
        operation == StorageOperation.Write && path.Contains("log-start-offset", StringComparison.Ordinal) ? new StorageFullException("full") : null;

    private static void AppendRecords(PartitionLog log, long producerId = ProducerId)
    {
        for (int sequence = 0; sequence < Deleted; sequence++)
        {
            log.AppendAsLeader(Batches.FromProducer(producerId, epoch: 0, sequence), leaderEpoch: 0);
        }

        log.AdvanceHighWatermark(log.LogEndOffset);
    }

    private void AfterEachPowerCut(Action<PartitionLog> check, SimulatedDisk? disk = null)
    {
        int survivors = 0;
        for (int seed = 0; seed < PowerCuts; seed++)
        {
            using LogManager manager = Open((disk ?? _disk).AfterPowerLoss(new Random(seed)));
            foreach (PartitionLog log in manager.Logs)
            {
                survivors++;
                check(log);
            }
        }

        Assert.NotEqual(0, survivors);
    }

    private LogManager Open(IStorage storage)
    {
        storage.CreateDirectory("/data/__cluster_metadata-0");
        var context = new LogContext(storage, _time, new Random(1), NullLogger.Instance) { Flushes = new QueuedFlushes() };
        LogManager manager = LogManager.Open(context, new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        manager.LoadLogs(_ => LogConfig.Default);
        return manager;
    }
}
