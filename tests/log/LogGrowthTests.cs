using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>The log manager skips the work for unchanged logs, and still keeps their state.</summary>
public sealed class LogGrowthTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly QueuedFlushes _flushes = new();

    [Fact]
    public void A_deletion_of_records_keeps_the_start_offsets_of_an_earlier_process()
    {
        var storage = new MemoryStorage(_time);
        using (LogManager before = Open(storage))
        {
            Trim(Fill(before, "old"), 1);
        }

        using LogManager manager = Open(storage);
        Fill(manager, "untouched");
        Trim(Fill(manager, "new"), 2);

        using LogManager again = Open(storage.Copy());
        Assert.Equal([("new", 2L), ("old", 1L), ("untouched", 0L)], again.Logs.Select(log => (log.TopicPartition.Topic, log.LogStartOffset)).Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recreated_log_rewrites_the_checkpoints_only_if_they_have_its_predecessor(bool isCheckpointed)
    {
        var storage = new FaultyStorage(new MemoryStorage(_time));
        using LogManager manager = Open(storage);
        PartitionLog log = Fill(manager, "t");
        if (isCheckpointed)
        {
            manager.WriteHighWatermarks();
        }

        bool isRewritten = false;
        storage.Before = (_, path) => isRewritten |= path.Contains("offset-checkpoint", StringComparison.Ordinal);
        manager.Delete(log.TopicPartition);
        Fill(manager, "t");

        Assert.Equal(isCheckpointed, isRewritten);
    }

    [Fact]
    public void A_second_recovery_does_not_read_a_large_segment_again()
    {
        var first = new MemoryStorage(_time);
        using LogManager writer = Open(first);
        PartitionLog written = Fill(writer, "t", batches: 9, bytes: 500_000);
        written.AppendAsLeader(Batches.FromProducer(7, 0, 0), 0);
        MemoryStorage second = first.Copy();
        using LogManager recovered = Open(second);
        _flushes.RunAll();
        recovered.WriteRecoveryPoints();

        int reads = 0;
        using LogManager again = Open(new FaultyStorage(second.Copy())
        {
            Before = (operation, path) => reads += operation == StorageOperation.Read && path.EndsWith(".log", StringComparison.Ordinal) ? 1 : 0,
        });

        // Only the last headers are read, to see that the segment has its whole length. Its records would take five reads.
        Assert.InRange(reads, 0, 2);
        PartitionLog log = Assert.Single(again.Logs);
        Assert.Equal(written.Epochs, log.Epochs);

        // The producer's retry must still be recognized.
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(7, 0, 0), 0).ErrorCode);
        Assert.Equal(10, log.ReadBatches(0).Count());
    }

    private static PartitionLog Fill(LogManager manager, string topic, int batches = 3, int bytes = 1)
    {
        PartitionLog log = manager.GetOrCreate(new TopicPartition(topic, 0), new Uuid(1, 2), LogConfig.Default);
        for (int index = 0; index < batches; index++)
        {
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1_700_000_000_000, new string('x', bytes)), 0).ErrorCode);
        }

        log.AdvanceHighWatermark(batches);
        return log;
    }

    private static void Trim(PartitionLog log, long offset)
    {
        Assert.Equal((ErrorCode.None, offset), log.DeleteRecordsBefore(offset));
        Assert.Empty(StartOffsets.Store([log]));
    }

    private LogManager Open(IStorage storage)
    {
        LogManager manager = LogManager.Open(
            new LogContext(storage, _time, new Random(1), NullLogger.Instance) { Flushes = _flushes },
            new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        manager.LoadLogs(_ => LogConfig.Default);
        return manager;
    }
}
