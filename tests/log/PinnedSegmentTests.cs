using Compat.Log.Configuration;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Log.Tests.Faults;
using Compat.Platform;
using Compat.Platform.Files;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>The truncation of a pinned segment replaces its file. It runs only on Linux, so the file rules of Windows do not apply.</summary>
public class PinnedSegmentTests
{
    private const string Folder = "/data/topic-0";

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_truncation_of_uncommitted_records_needs_no_space_even_if_the_roll_has_failed()
    {
        SimulatedDisk disk = PinnedDisk();
        var storage = new FaultyStorage(disk);
        PartitionLog log = Open(storage);
        log.AdvanceHighWatermark(2);
        disk.CapacityBytes = disk.UsedBytes + 1;
        storage.Fault = (_, path) => path.EndsWith("3.log", StringComparison.Ordinal) ? new StorageFullException("full") : null;
        log.RollIfPinned();
        Assert.Equal(1, log.SegmentCount);

        Assert.True(log.TruncateTo(2));

        Assert.True(disk.FileExists(SegmentFile(LogFileNames.PinnedSuffix)));
        disk.CapacityBytes = long.MaxValue;
        Assert.Equal("ab", Recover(disk.AfterKill()));
    }

    [Fact]
    public void A_truncation_of_uncommitted_records_survives_a_disk_that_fills_during_the_copy()
    {
        SimulatedDisk disk = PinnedDisk();
        var storage = new FaultyStorage(disk);
        PartitionLog log = Open(storage);
        const string Copy = LogFileNames.LogSuffix + StorageText.TemporarySuffix;
        storage.Fault = (operation, path) =>
            operation == StorageOperation.Write && path.EndsWith(Copy, StringComparison.Ordinal) ? new StorageFullException("full") : null;

        Assert.True(log.TruncateTo(2));

        Assert.False(disk.FileExists(SegmentFile(Copy)));
        Assert.Equal("ab", Recover(disk.AfterKill()));
    }

    [Fact]
    public void A_truncation_of_committed_records_on_a_full_disk_keeps_all_records_and_leaves_no_copy()
    {
        SimulatedDisk disk = PinnedDisk();
        PartitionLog log = Open(disk);
        log.AdvanceHighWatermark(3);
        disk.CapacityBytes = disk.UsedBytes + 1;

        Assert.Throws<IOException>(() => log.TruncateTo(2));

        Assert.False(disk.FileExists(SegmentFile(LogFileNames.LogSuffix + StorageText.TemporarySuffix)));
        disk.CapacityBytes = long.MaxValue;
        Assert.Equal("abc", Recover(disk.AfterKill()));
    }

    [Fact]
    public void A_power_loss_at_any_step_of_a_truncation_keeps_the_remaining_records()
    {
        bool isComplete = false;
        for (int step = 1; !isComplete; step++)
        {
            SimulatedDisk disk = PinnedDisk();
            var storage = new FaultyStorage(disk);
            PartitionLog log = Open(storage);
            storage.KilledAtChange = storage.Changes + step;
            try
            {
                Assert.True(log.TruncateTo(2));
                isComplete = true;
            }
            catch (IOException) when (storage.IsKilled)
            {
                // The next round gets one step further.
            }

            for (int seed = 0; seed < 10; seed++)
            {
                Assert.Matches(isComplete ? "^ab$" : "^abc?$", Recover(disk.AfterPowerLoss(new Random(seed))));
            }
        }
    }

    private static string SegmentFile(string suffix) => Path.Combine(Folder, LogFileNames.Name(0, suffix));

    private SimulatedDisk PinnedDisk()
    {
        Assert.SkipUnless(Capabilities.HasSendFile, "this platform has no sendfile");
        var disk = new SimulatedDisk(_time);
        PartitionLog log = Open(disk);
        foreach (string value in (string[])["a", "b", "c"])
        {
            log.AppendAsLeader(Batches.Of(_time.GetUtcNow().ToUnixTimeMilliseconds(), value), 0, AppendOrigin.Client);
        }

        log.Close();
        disk.Open(SegmentFile(LogFileNames.PinnedSuffix), StorageOpenMode.OpenOrCreate).Dispose();
        disk.FlushVolume("/");
        return disk.AfterKill();
    }

    private string Recover(SimulatedDisk disk) => string.Concat(Batches.Values(Open(disk).ReadBatches(0)).Select(record => record.Value));

    private PartitionLog Open(IStorage storage)
    {
        var context = new LogContext(storage, _time, new Random(1), NullLogger.Instance) { Flushes = new QueuedFlushes() };
        var options = new LogLoadOptions { TopicPartition = LogFixture.Partition, TopicId = LogFixture.TopicId, Config = LogConfig.Default };
        return PartitionLog.Open(context, Folder, options);
    }
}
