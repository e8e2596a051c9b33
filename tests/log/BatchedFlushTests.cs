using System.Collections.Concurrent;
using Compat.Log.Configuration;
using Compat.Log.Flushing;
using Compat.Log.Saving;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Shutdown, seeding and the restart of a restore, which flush in batches.</summary>
public sealed class BatchedFlushTests
{
    private const int PowerLosses = 5;

    private static readonly Uuid TopicId = new(0, 7);
    private static readonly string Root = Path.DirectorySeparatorChar + "data";
    private static readonly string Marker = Path.Combine(Root, ".restart");

    private readonly FakeTimeProvider _time = new();
    private readonly SimulatedDisk _disk;
    private readonly FaultyStorage _storage;

    public BatchedFlushTests()
    {
        _disk = NewDisk();
        _storage = new FaultyStorage(_disk);
    }

    [Fact]
    public void A_stop_of_200_logs_is_durable_with_a_few_full_flushes()
    {
        // The second stop replaces the files of the leader epochs.
        for (int epoch = 0; epoch < 2; epoch++)
        {
            using LogManager manager = Open(_storage);
            Append(manager, partitions: 200, epoch);
            long before = _storage.FullFlushes;

            manager.Close();

            Assert.InRange(_storage.FullFlushes - before, 1, 12);
            AfterPowerLoss(_disk, found =>
            {
                Assert.True(found.Directories[0].WasCleanlyShutDown);
                Assert.All(found.Logs, log => Assert.Equal(TopicId, log.TopicId));
                AssertRecords(found, partitions: 200, records: epoch + 1);
            });
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stop_overlaps_the_flushes_of_its_logs_without_the_thread_pool(bool isAfterRenames)
    {
        const int Partitions = FlushThreads.ThreadsPerDirectory;
        using (LogManager first = Open(_storage))
        {
            Append(first, Partitions, epoch: 0);
        }

        using LogManager manager = Open(_storage);
        Append(manager, Partitions, epoch: 1);
        using ManualResetEventSlim released = new();
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        bool isHolding = !isAfterRenames;
        int held = 0;
        _storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Rename && path.Contains("leader-epoch", StringComparison.Ordinal))
            {
                Volatile.Write(ref isHolding, true);
            }

            // The pool would also overlap blocked flushes in the end, because it slowly adds threads.
            if (operation is StorageOperation.Flush or StorageOperation.FlushDirectory && Volatile.Read(ref isHolding) && !Thread.CurrentThread.IsThreadPoolThread)
            {
                Interlocked.Increment(ref held);
                released.Wait(cancellation);
            }
        };

        Task closing = Task.Factory.StartNew(manager.Dispose, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        try
        {
            await Eventually.True(() => Volatile.Read(ref held) == Partitions);
        }
        finally
        {
            released.Set();
            await closing;
        }

        AfterPowerLoss(_disk, found => AssertRecords(found, Partitions, records: 2));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_power_loss_at_any_step_of_a_stop_keeps_the_flushed_records_and_their_epochs(bool expectsRestart)
    {
        bool isInterrupted = true;
        for (int step = 1; isInterrupted; step++)
        {
            SimulatedDisk disk = NewDisk();
            var storage = new FaultyStorage(disk);
            using (LogManager first = Open(storage))
            {
                Append(first, partitions: 1, epoch: 0);
                first.Logs.Single().Roll();
            }

            using LogManager manager = Open(storage);
            Append(manager, partitions: 1, epoch: 1);
            if (expectsRestart)
            {
                manager.ExpectRestart();
            }

            storage.KilledAtChange = storage.Changes + step;
            manager.Close();
            isInterrupted = storage.IsKilled;

            AfterPowerLoss(disk, found =>
            {
                long end = found.Logs.Single().LogEndOffset;
                Assert.InRange(end, found.Directories[0].WasCleanlyShutDown ? 2 : 1, 2);
                AssertRecords(found, partitions: 1, (int)end);
            });
        }
    }

    [Fact]
    public void A_stop_closes_one_log_at_a_time_if_few_files_may_be_open()
    {
        using LogManager manager = LogManager.Open(
            new LogContext(_storage, _time, new Random(3), NullLogger.Instance) { MaxOpenSegments = 8 },
            new LogManagerOptions { LogDirs = [Root], ClusterId = "cluster", NodeId = 1 });
        manager.LoadLogs(_ => LogConfig.Default);
        Append(manager, partitions: 200, epoch: 0);
        ConcurrentBag<int> threads = [];
        _storage.Before = (_, path) =>
        {
            // The directory's own few files are written together.
            if (path != Root && Path.GetDirectoryName(path) != Root)
            {
                threads.Add(Environment.CurrentManagedThreadId);
            }
        };

        manager.Close();

        Assert.Single(threads.Distinct());
        AfterPowerLoss(_disk, found => AssertRecords(found, partitions: 200, records: 1));
    }

    [Fact]
    public void Loaded_records_are_durable_with_one_full_flush()
    {
        using LogManager manager = Open(_storage);
        Append(manager, partitions: 20, epoch: 0);
        long before = _storage.FullFlushes;

        PartitionLog.FlushLoaded(manager.Logs);

        Assert.Equal(1, _storage.FullFlushes - before);
        AfterPowerLoss(_disk, found => AssertRecords(found, partitions: 20, records: 1));
    }

    [Fact]
    public void A_restart_is_clean_and_leaves_the_flush_to_the_next_stop()
    {
        CloseForRestart();
        Assert.Equal(Enumerable.Repeat(1L, 20), StoredLogs.ReadEndOffsets(_storage, Root).Values);

        // A start that ends before it loads the logs must not declare them durable.
        OpenDirectory(_storage).Close();
        using LogManager manager = Open(_storage);

        Assert.Equal(42, manager.PreviousBrokerEpoch);
        Assert.False(_disk.FileExists(Marker));
        Assert.All(manager.Logs, log => Assert.Equal(0, log.RecoveryPoint));
        manager.Close();
        AfterPowerLoss(_disk, found => AssertRecords(found, partitions: 20, records: 1));
    }

    [Fact]
    public void The_restart_marker_of_another_process_counts_as_a_kill()
    {
        CloseForRestart();
        _disk.ReplaceAllText(Marker, "other" + _disk.ReadAllText(Marker), flush: false);
        Assert.Empty(StoredLogs.ReadEndOffsets(_storage, Root));

        using LogManager manager = Open(_storage);

        Assert.False(manager.Directories[0].WasCleanlyShutDown);
        AssertRecords(manager, partitions: 20, records: 1);
    }

    [Fact]
    public void A_failed_writeback_prevents_a_clean_shutdown()
    {
        using LogManager manager = Open(_storage);
        Append(manager, partitions: 1, epoch: 0);
        _storage.Fault = (operation, path) => operation == StorageOperation.Flush && Path.GetExtension(path) == ".log" ? new IOException("EIO") : null;

        manager.Close();

        AfterPowerLoss(_disk, found => Assert.False(found.Directories[0].WasCleanlyShutDown));
    }

    private static void Append(LogManager manager, int partitions, int epoch)
    {
        for (int partition = 0; partition < partitions; partition++)
        {
            PartitionLog log = manager.GetOrCreate(new TopicPartition("orders", partition), TopicId, LogConfig.Default);
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1, "value"), epoch).ErrorCode);
        }
    }

    // Each record has its own leader epoch.
    private static void AssertRecords(LogManager manager, int partitions, int records)
    {
        Assert.Equal(Enumerable.Repeat<long>(records, partitions), manager.Logs.Select(log => log.LogEndOffset));
        Assert.All(manager.Logs, log => Assert.Equal(Enumerable.Range(0, records), log.Epochs.Select(entry => entry.Epoch)));
    }

    private void CloseForRestart()
    {
        using LogManager manager = Open(_storage);
        Append(manager, partitions: 20, epoch: 0);
        manager.ExpectRestart();
        manager.Close(brokerEpoch: 42);
    }

    private void AfterPowerLoss(SimulatedDisk disk, Action<LogManager> check)
    {
        for (int seed = 0; seed < PowerLosses; seed++)
        {
            SimulatedDisk survivor = disk.AfterPowerLoss(new Random(seed));

            // A real power loss ends the only process that trusts the marker.
            survivor.DeleteFile(Marker);
            using LogManager found = Open(survivor);
            check(found);
        }
    }

    private SimulatedDisk NewDisk()
    {
        var disk = new SimulatedDisk(_time);
        disk.CreateDirectory(Root);
        disk.FlushVolume(Root);
        return disk;
    }

    private LogManager Open(IStorage storage)
    {
        LogManager manager = OpenDirectory(storage);
        manager.LoadLogs(_ => LogConfig.Default);
        return manager;
    }

    private LogManager OpenDirectory(IStorage storage) => LogManager.Open(
        new LogContext(storage, _time, new Random(3), NullLogger.Instance),
        new LogManagerOptions { LogDirs = [Root], ClusterId = "cluster", NodeId = 1 });
}
