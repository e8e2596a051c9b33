using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Files that are deleted under running work are no disk failure.</summary>
public sealed class ConcurrentDeletionTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly ListLogger _logger = new(LogLevel.Warning);
    private readonly QueuedFlushes _flushes = new();
    private readonly FaultyStorage _storage;
    private readonly LogManager _manager;
    private readonly PartitionLog _log;

    public ConcurrentDeletionTests()
    {
        _storage = new FaultyStorage(new MemoryStorage(_time));
        _manager = LogManager.Open(
            new LogContext(_storage, _time, new Random(1), _logger) { Flushes = _flushes },
            new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        LogConfig oneBatchPerSegment = LogConfig.Default with { SegmentBytes = 100, FileDeleteDelayMs = 1 };
        _log = _manager.GetOrCreate(LogFixture.Partition, LogFixture.TopicId, oneBatchPerSegment);
        for (int sequence = 0; sequence < 3; sequence++)
        {
            byte[] batch = Batches.FromProducer(7, 0, sequence, timestamp: _time.GetUtcNow().ToUnixTimeMilliseconds());
            Assert.Equal(ErrorCode.None, _log.AppendAsLeader(batch, 0).ErrorCode);
        }

        _log.AdvanceHighWatermark(3);
    }

    public void Dispose() => _manager.Dispose();

    [Fact]
    public void Deleting_a_log_during_the_flush_of_a_rolled_segment_logs_nothing()
    {
        _storage.Fault = (operation, _) =>
            operation == StorageOperation.FlushDirectory && _manager.Delete(LogFixture.Partition) ? new DirectoryNotFoundException() : null;

        _flushes.RunAll();

        Assert.True(_log.IsDeleted);
        Assert.Empty(_logger.Lines);
    }

    [Fact]
    public void Reading_a_deleted_log_fails_without_a_log_line()
    {
        _manager.Delete(LogFixture.Partition);

        Assert.Equal(ErrorCode.KafkaStorageError, _log.Read(0, 100, FetchIsolation.LogEnd, minOneBatch: true).ErrorCode);
        Assert.Empty(_logger.Lines);
    }

    /// <summary>A read cannot tell whether it took the segments before or after their removal, so it checks the start when it has finished.</summary>
    [Fact]
    public void A_read_that_retention_overtakes_is_out_of_range()
    {
        _storage.Before = (_, _) =>
        {
            _storage.Before = (_, _) => { };
            _log.DeleteRecordsBefore(2);
            _log.DeleteOldSegments();
        };

        using LogReadResult result = _log.Read(0, maxBytes: 1, FetchIsolation.LogEnd, minOneBatch: true);

        Assert.Equal(2, _log.FirstSegmentOffset);
        Assert.Equal((ErrorCode.OffsetOutOfRange, 0, 2), (result.ErrorCode, result.Records.Size, result.LogStartOffset));
    }

    [Fact]
    public void A_flush_covers_the_remaining_segments_when_retention_deletes_files_under_it()
    {
        _storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Open && path.EndsWith(".snapshot", StringComparison.Ordinal))
            {
                _storage.Before = (_, _) => { };
                _log.DeleteRecordsBefore(2);
                _log.DeleteOldSegments();
                _time.Advance(TimeSpan.FromMilliseconds(1));
            }
        };

        _log.Flush();

        Assert.Equal(2, _log.FirstSegmentOffset);
        Assert.Equal(3, _log.RecoveryPoint);
        Assert.Empty(_logger.Lines);
    }

    [Fact]
    public async Task A_deleted_directory_that_is_still_in_use_is_removed_later()
    {
        int attempts = 0;
        _manager.Delete(LogFixture.Partition);
        _storage.Fault = (operation, _) =>
            operation == StorageOperation.Delete && ++attempts == 1 ? new IOException("busy", Errno.Busy) : null;

        await Eventually.True(() => !_storage.DirectoryExists(_log.DirectoryPath), _time, TimeSpan.FromSeconds(1));

        Assert.True(attempts > 1);
        Assert.Empty(_logger.Lines);
    }
}
