using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Model;

/// <summary>
/// A log that moves to another log directory while it is written to, and a process that ends at any change of a file or name in it, by a
/// kill or a loss of power. Whatever is left has every flushed record once, the producer that wrote them, and the start that was deleted up to.
/// </summary>
public class CrashWhileMovingTests
{
    private const int Start = 3;
    private const int Flushed = 20;

    private static readonly TopicPartition Partition = new("t", 0);
    private static readonly LogConfig Config = LogConfig.Default with { SegmentBytes = 500, FileDeleteDelayMs = 0, FlushMessages = 1 };

    private FakeTimeProvider _time = null!;

    /// <summary>Whether the directories are folders of Windows, in which another program has a segment open.</summary>
    protected virtual bool IsWindowsFolder => false;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Whatever_is_left_is_the_whole_log(bool isPowerLost)
    {
        long changes = Run(long.MaxValue, isPowerLost, seed: 0);
        Assert.InRange(changes, 20, 2000);
        for (long change = 1; change <= changes; change++)
        {
            if (Record.Exception(() => Run(change, isPowerLost, (int)change)) is { } failure)
            {
                Assert.Fail($"The end at change {change} of {changes} fails.\n{failure}");
            }
        }
    }

    private long Run(long change, bool isPowerLost, int seed)
    {
        // A shared clock would keep running the timers of the managers that earlier runs killed.
        _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
        SimulatedDisk disk = new(_time);
        FaultyStorage storage = new(disk) { IsWindowsFolder = IsWindowsFolder };
        QueuedFlushes flushes = new();
        LogManager manager = Open(storage, flushes, seed);
        manager.LoadLogs(_ => Config);
        Uuid told = manager.Directories[0].DirectoryId;
        Uuid target = manager.Directories[1].DirectoryId;
        manager.Mover.OnAssignment = (_, directory) =>
        {
            told = storage.IsKilled ? told : directory.DirectoryId;
            manager.Mover.ConfirmMove(Partition, directory.DirectoryId);
        };
        manager.Start();
        PartitionLog log = manager.GetOrCreate(Partition, new Uuid(1, 2), Config, told);
        for (int index = 0; index < Flushed; index++)
        {
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(7, 0, index), 0).ErrorCode);
        }

        log.Flush();
        flushes.RunAll();
        log.AdvanceHighWatermark(Flushed);
        log.DeleteRecordsBefore(Start);
        manager.WriteLogStartOffsets();
        using IStorageFile? held = IsWindowsFolder ? storage.Open("/a/t-0/00000000000000000000.log", StorageOpenMode.Existing) : null;
        long before = storage.Changes;
        storage.KilledAtChange = change == long.MaxValue ? change : before + change;
        Move(manager, log, storage);
        long changes = storage.Changes - before;

        SimulatedDisk left = isPowerLost ? disk.AfterPowerLoss(new Random(seed)) : disk.AfterKill();
        using LogManager next = Open(new FaultyStorage(left), new QueuedFlushes(), seed + 100_000);
        next.LoadLogs(found => found.DirectoryId == Uuid.Zero || found.DirectoryId == told ? Config : null);
        Assert.True(next.TryGet(Partition, out PartitionLog? again));
        Assert.Equal(Start, again.LogStartOffset);
        Assert.InRange(again.LogEndOffset, Flushed, Flushed + 5);
        Assert.Equal(Enumerable.Range(Start, (int)again.LogEndOffset - Start), again.ReadBatches(Start).Select(batch => (int)batch.BaseOffset));
        Assert.True(again.AppendAsLeader(Batches.FromProducer(7, 0, Flushed - 1), 0) is { IsDuplicate: true } or { ErrorCode: ErrorCode.OutOfOrderSequenceNumber });
        return changes;
    }

    private void Move(LogManager manager, PartitionLog log, FaultyStorage storage)
    {
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        bool IsOver() => storage.IsKilled || !manager.Mover.Moves.Any();
        for (int step = 0; step < 5 && !IsOver(); step++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(1));
            log.AppendAsLeader(Batches.FromProducer(7, 0, Flushed + step), 0);
        }

        SpinWait.SpinUntil(
            () =>
            {
                if (!IsOver())
                {
                    _time.Advance(TimeSpan.FromMilliseconds(1));
                }

                return IsOver();
            },
            TimeSpan.FromSeconds(30));

        Assert.True(storage.IsKilled || Paths.AsUnix(log.DirectoryPath) == "/b/t-0", $"The log is in {log.DirectoryPath}, and {manager.Mover.Moves.Count()} moves remain.");
    }

    private LogManager Open(FaultyStorage storage, QueuedFlushes flushes, int seed) => LogManager.Open(
        new LogContext(TestPlatform.FilesOn(storage), _time, new Random(seed), NullLogger.Instance) { Flushes = flushes },
        new LogManagerOptions { LogDirs = ["/a", "/b"], ClusterId = "cluster", NodeId = 1, HasOtherNodes = true });
}
