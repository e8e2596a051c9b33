using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Faults;

/// <summary>A flush fails, and its bytes stay readable for the next process although the device lacks them.</summary>
public sealed class FailedFlushTests
{
    private const string Folder = "/data/orders-0";

    private static readonly TopicPartition Partition = new("orders", 0);
    private static readonly Uuid TopicId = new(7, 8);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private SimulatedDisk _disk;
    private FaultyStorage _storage;
    private LogManager _logs;

    public FailedFlushTests()
    {
        _disk = new SimulatedDisk(_time);
        _storage = new FaultyStorage(_disk);
        _logs = Open();
    }

    private PartitionLog Log => _logs.GetOrCreate(Partition, TopicId, LogConfig.Default);

    [Theory]
    [InlineData(1)]
    [InlineData(BatchReader.ChunkBytes / 3)]
    [InlineData(BatchReader.ChunkBytes)]
    public void The_next_flush_covers_the_records_of_a_failed_one(int valueBytes)
    {
        string[] values = [.. "abcde".Select(letter => new string(letter, valueBytes))];
        Log.Config = LogConfig.Default with { MaxMessageBytes = int.MaxValue };
        Append(values[0]);
        Log.Flush();
        _logs.WriteRecoveryPoints();
        Array.ForEach(values[1..], Append);
        FailFlushOf(".log");

        Restart(_disk.AfterKill());
        Assert.Equal(1, Log.RecoveryPoint);
        Append("later");
        Log.Flush();
        Restart(_disk.AfterPowerLoss(new Random(1)));

        Assert.Equal([.. values, "later"], ReadValues());
    }

    [Theory]
    [InlineData("partition.metadata")]
    [InlineData("leader-epoch-checkpoint")]
    public void A_clean_stop_covers_a_small_file_of_a_failed_flush(string name)
    {
        // The flush of the records includes the epochs only after a roll.
        Append("a");
        Log.Roll();
        FailFlushOf(name);
        byte[]? content = _disk.ReadAllBytes($"{Folder}/{name}");

        Restart(_disk.AfterKill());
        _logs.Close();

        Assert.NotEmpty(content!);
        Assert.Equal(content, _disk.AfterReboot().ReadAllBytes($"{Folder}/{name}"));
    }

    [Fact]
    public void The_next_flush_covers_the_producer_snapshot_of_a_failed_one()
    {
        Log.AppendAsLeader(Batches.FromProducer(5, 0, 0), 0);
        Log.Flush();
        Log.Roll();
        _logs.WriteRecoveryPoints();
        Append("a");
        FailFlushOf(".snapshot");

        Restart(_disk.AfterKill());
        Log.Flush();

        const string Snapshot = $"{Folder}/00000000000000000001.snapshot";
        Assert.Equal(_disk.ReadAllBytes(Snapshot)!, _disk.AfterReboot().ReadAllBytes(Snapshot));
    }

    [Fact]
    public void A_failed_flush_of_the_snapshot_that_retention_needs_takes_the_directory_offline()
    {
        Log.AppendAsLeader(Batches.FromProducer(5, 0, 0), 0);
        Log.Roll();
        Log.AdvanceHighWatermark(1);
        Log.DeleteRecordsBefore(1);
        _storage.Fault = (operation, path) => operation == StorageOperation.Flush && path.EndsWith(".snapshot", StringComparison.Ordinal) ? new IOException("EIO") : null;

        _logs.DeleteOldSegments();

        Assert.False(_logs.Directories[0].IsOnline);
    }

    [Fact]
    public void Recovery_writes_no_record_again_once_many_flushed_bytes_have_caused_a_checkpoint()
    {
        string value = new('x', 1_000_000);
        Append("a");
        AwaitCheckpoint();
        while (Log.Size < LogManager.MaxBytesBetweenCheckpoints)
        {
            Append(value);
        }

        Log.Flush();
        AwaitCheckpoint();
        List<string> written = [];
        Restart(_disk.AfterKill(), storage => storage.Distort = (path, _) => written.Add(path));

        Assert.DoesNotContain(written, path => path.EndsWith(".log", StringComparison.Ordinal));

        void AwaitCheckpoint() => Eventually.Holds(() =>
        {
            _time.Advance(LogManager.EarlyCheckpointDelay);
            return _disk.ReadOffsets("/data/recovery-point-offset-checkpoint") == $"orders 0 {Log.RecoveryPoint}";
        });
    }

    [Fact]
    public void A_recovery_that_is_killed_at_any_change_keeps_the_flushed_records()
    {
        Append("a");
        Log.Flush();
        Append("b");
        FailFlushOf(".log");
        SimulatedDisk failed = _disk.AfterKill();

        for (int change = 1; change < 20; change++)
        {
            _ = Record.Exception(() => Restart(failed.AfterKill(), storage => (storage.KilledAtChange, storage.TornBytes) = (change, change * 7)));
            Restart(_disk.AfterPowerLoss(new Random(change)));

            Assert.Equal("a", ReadValues()[0]);
        }
    }

    [Fact]
    public void A_power_cut_within_a_truncation_of_flushed_records_looks_like_no_loss()
    {
        Append("a");
        Append("b");
        Log.Flush();
        _logs.WriteRecoveryPoints();
        List<SimulatedDisk> cuts = [];
        _storage.Before = (_, _) => cuts.Add(_disk.AfterPowerLoss(new Random(cuts.Count)));

        Log.TruncateTo(1);

        Assert.All(cuts, disk =>
        {
            Restart(disk);
            Assert.Equal(LogLoss.None, Log.LoadReport.Loss);
        });
    }

    [Fact]
    public void A_log_is_readable_but_confirms_nothing_while_a_full_disk_refuses_to_overwrite_its_records()
    {
        Append("a");
        FailFlushOf(".log");

        Restart(_disk.AfterKill(), storage => storage.Fault = (operation, _) => operation == StorageOperation.Write ? new StorageFullException("full") : null);
        Assert.Equal(["a"], ReadValues());
        Assert.Throws<StorageFullException>(Log.Flush);
        Assert.Equal(0, Log.RecoveryPoint);
        _storage.Heal();
        Log.Flush();
        Restart(_disk.AfterReboot());

        Assert.Equal(["a"], ReadValues());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_close_reports_whether_its_flush_has_failed(bool fails)
    {
        Append("a");
        _storage.Fault = (operation, _) => fails && operation == StorageOperation.Flush ? new IOException("EIO") : null;

        _logs.Close();

        Assert.Equal(fails, _logs.HasFailedToClose);
    }

    private void Append(string value) => Assert.Equal(ErrorCode.None, Log.AppendAsLeader(Batches.Of(0, value), 0).ErrorCode);

    private string[] ReadValues() => [.. Batches.Values(Log.ReadBatches(0)).Select(record => record.Value)];

    private void FailFlushOf(string suffix)
    {
        _storage.Fault = (operation, path) => operation == StorageOperation.Flush && path.EndsWith(suffix, StringComparison.Ordinal) ? new IOException("EIO") : null;
        Assert.Throws<IOException>(Log.Flush);
    }

    private void Restart(SimulatedDisk disk, Action<FaultyStorage>? prepare = null)
    {
        _disk = disk;
        _storage = new FaultyStorage(disk);
        prepare?.Invoke(_storage);
        _logs = Open();
    }

    private LogManager Open()
    {
        _disk.CreateDirectory("/data/__cluster_metadata-0");
        _disk.FlushDirectory("/");
        var context = new LogContext(_storage, _time, new Random(1), NullLogger.Instance) { Flushes = new QueuedFlushes() };
        LogManager logs = LogManager.Open(context, new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        logs.LoadLogs(_ => LogConfig.Default);
        return logs;
    }
}
