using Compat.Log.Configuration;
using Compat.Log.Saving;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Model;

/// <summary>Deleting a log, mostly where a directory with open files cannot be renamed.</summary>
public class CrashWhileDeletingTests
{
    private const string Root = "/data";
    private const int Count = 8;

    private static readonly TopicPartition Deleted = new("deleted", 0);
    private static readonly TopicPartition Other = new("other", 0);
    private static readonly Uuid OldId = new(1, 1);
    private static readonly Uuid NewId = new(2, 2);
    private static readonly LogConfig Config = LogConfig.Default with { SegmentBytes = 200 };

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private int _processes;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_crash_at_any_step_leaves_the_whole_log_or_none_and_a_successor_inherits_nothing(bool isPowerLost)
    {
        int change = 0;
        FaultyStorage storage;
        do
        {
            change++;
            SimulatedDisk disk = new(_time);
            storage = new FaultyStorage(disk) { IsWindowsFolder = true };
            LogManager manager = Fill(storage);
            disk.FlushVolume(Root);
            storage.KilledAtChange = storage.Changes + change;
            Exception? failure = Record.Exception(() =>
            {
                manager.Delete(Deleted);
                manager.PurgeDeleted();
            });
            Assert.True(failure is null || storage.IsKilled, $"{failure}");

            SimulatedDisk left = isPowerLost ? disk.AfterPowerLoss(new Random(change)) : disk.AfterKill();
            AssertWholeOrGone(left.AfterKill());
            AssertSuccessorIsNew(left);
        }
        while (storage.IsKilled);

        Assert.InRange(change, 15, 100);
    }

    [Fact]
    public void A_power_loss_brings_no_partly_deleted_log_back_under_its_name()
    {
        const int Outcomes = 100;
        SimulatedDisk disk = new(_time);
        using LogManager manager = Fill(new FaultyStorage(disk));
        disk.FlushVolume(Root);

        manager.Delete(Deleted);
        _time.Advance(TimeSpan.FromMilliseconds(Config.FileDeleteDelayMs));

        Assert.DoesNotContain(disk.List(Root), entry => entry.Name.StartsWith(Deleted.Topic, StringComparison.Ordinal));
        foreach (int outcome in Enumerable.Range(1, Outcomes))
        {
            SimulatedDisk left = disk.AfterPowerLoss(new Random(outcome));
            AssertWholeOrGone(left.AfterKill());
            AssertSuccessorIsNew(left);
        }
    }

    [Theory]
    [InlineData("full disk")]
    [InlineData("file vanishes")]
    [InlineData("file appears")]
    public void A_deletion_frees_the_name_beside_other_trouble(string trouble)
    {
        MemoryStorage memory = new(_time);
        FaultyStorage storage = new(memory) { IsWindowsFolder = true };
        using LogManager manager = Fill(storage);
        IStorageFile? ofCleaner = null;
        storage.Fault = (operation, path) =>
        {
            bool movesSegment = operation == StorageOperation.Rename && path.EndsWith(".log", StringComparison.Ordinal);
            if (movesSegment && trouble == "file vanishes")
            {
                memory.DeleteFile(path);
            }
            else if (movesSegment && trouble == "file appears")
            {
                ofCleaner ??= storage.Open($"{path}.cleaned", StorageOpenMode.OpenOrCreate);
            }

            return operation == StorageOperation.CreateDirectory && trouble == "full disk" ? new StorageFullException("No space left") : null;
        };

        Assert.True(manager.Delete(Deleted));

        storage.Heal();
        ofCleaner?.Dispose();
        Assert.Equal(0, manager.GetOrCreate(Deleted, NewId, Config).LogEndOffset);
        AssertWhole(manager, Other);
    }

    [Fact]
    public void A_purge_leaves_a_directory_that_has_just_got_a_file_to_the_delayed_deletion()
    {
        int notEmpty = OperatingSystem.IsMacOS() ? 66 : 39;
        FaultyStorage storage = new(new MemoryStorage(_time));
        using LogManager manager = Fill(storage);
        manager.Delete(Deleted);
        storage.Fault = (operation, _) => operation == StorageOperation.Delete ? new IOException("Directory not empty", notEmpty) : null;

        manager.PurgeDeleted();

        Assert.True(HasDeletedDirectory());
        storage.Fault = (operation, _) => operation == StorageOperation.Delete ? new IOException("EIO") : null;
        Assert.Throws<IOException>(manager.PurgeDeleted);

        storage.Heal();
        _time.Advance(TimeSpan.FromMilliseconds(Config.FileDeleteDelayMs));
        Assert.False(HasDeletedDirectory());

        bool HasDeletedDirectory() => storage.List(Root).Any(entry => entry.Name.EndsWith("-delete", StringComparison.Ordinal));
    }

    private static void AssertWhole(LogManager manager, TopicPartition partition)
    {
        Assert.True(manager.TryGet(partition, out PartitionLog? log));
        Assert.Equal(Enumerable.Range(1, Count - 1), log.ReadBatches(log.LogStartOffset).Select(batch => (int)batch.BaseOffset));
    }

    // The metadata has the old id again if the replica was assigned back to this broker.
    private void AssertWholeOrGone(SimulatedDisk disk)
    {
        int saved = StoredLogs.Read(disk, Root, nodeId: 1).Count;
        using LogManager manager = Open(disk, OldId);
        Assert.Equal(saved, manager.Count);
        AssertWhole(manager, Other);
        if (manager.TryGet(Deleted, out _))
        {
            AssertWhole(manager, Deleted);
        }
    }

    private void AssertSuccessorIsNew(SimulatedDisk disk)
    {
        using LogManager manager = Open(disk, NewId);
        Assert.Equal(0, manager.GetOrCreate(Deleted, NewId, Config).LogEndOffset);
    }

    private LogManager Fill(FaultyStorage storage)
    {
        LogManager manager = Open(storage, OldId);
        foreach (PartitionLog log in new[] { manager.GetOrCreate(Deleted, OldId, Config), manager.GetOrCreate(Other, new Uuid(3, 3), Config) })
        {
            for (int index = 0; index < Count; index++)
            {
                Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(7, 0, index), 0).ErrorCode);
            }

            log.AdvanceHighWatermark(Count);
            log.DeleteRecordsBefore(1);
        }

        manager.WriteLogStartOffsets();
        return manager;
    }

    private LogManager Open(IStorage storage, Uuid idInMetadata)
    {
        LogManager manager = LogManager.Open(
            new LogContext(storage, _time, new Random(++_processes), NullLogger.Instance) { Flushes = new QueuedFlushes() },
            new LogManagerOptions { LogDirs = [Root], ClusterId = "cluster", NodeId = 1, HasOtherNodes = true });
        manager.LoadLogs(found => found.TopicPartition == Other || found.TopicId == Uuid.Zero || found.TopicId == idInMetadata ? Config : null);
        return manager;
    }
}
