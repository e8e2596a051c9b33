using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Processes;
using Compat.Wire;
using Microsoft.Extensions.Logging.Abstractions;
using static Compat.Log.Tests.Moving.MoveFixture;

namespace Compat.Log.Tests.Moving;

/// <summary>What else happens to a log while it moves to another log directory.</summary>
public class MoveWhileUsedTests
{
    private readonly MoveFixture _fixture = new();

    /// <summary>What is done to a log of 40 batches of which a copy has been made.</summary>
    public static TheoryData<string> Changes => ["append", "truncate and append", "truncate fully", "delete records", "retention", "compaction", "roll"];

    [Theory]
    [MemberData(nameof(Changes))]
    public void The_copy_follows_the_log(string change)
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager, SmallSegments with { MinCleanableDirtyRatio = 0, RetentionBytes = change == "retention" ? 900 : -1 });
        for (int index = 0; index < 40; index++)
        {
            Append(log, Batches.FromProducer(7, 0, index));
        }

        log.AdvanceHighWatermark(30);
        manager.Mover.OnAssignment = (_, _) => { };
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);
        Assert.Equal(0, Assert.Single(manager.Mover.Moves).OffsetLag);

        Change(log, change);
        _fixture.Pass(0.5);
        Append(log, "last");
        string before = Content(log);
        manager.Mover.ConfirmMove(Partition, manager.Directories[1].DirectoryId);
        _fixture.UntilIn(manager, "/b");

        Assert.Equal(before, Content(log));
        using LogManager next = _fixture.Start(_fixture.Memory.Copy());
        Assert.True(next.TryGet(Partition, out PartitionLog? again));
        Assert.Equal(before, Content(again));
        Assert.Equal(log.Epochs, again.Epochs);
        Assert.Equal(log.ActiveProducers().Select(producer => producer.LastSequence), again.ActiveProducers().Select(producer => producer.LastSequence));
    }

    [Fact]
    public void A_deleted_log_takes_its_copy_with_it()
    {
        using LogManager manager = _fixture.Start();
        Append(Make(manager), "x");
        manager.Mover.OnAssignment = (_, _) => { };
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);
        Assert.Single(_fixture.Logs("/b"));

        manager.Delete(Partition);
        _fixture.Pass(1);

        Assert.Empty(manager.Mover.Moves);
        Assert.Equal((0, 0), (_fixture.Logs("/a").Length, _fixture.Logs("/b").Length));
    }

    [Fact]
    public void A_cleaning_that_the_move_overtakes_is_begun_again()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, Numbers(0, 40));
        manager.Mover.OnAssignment = (_, _) => { };
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);
        _fixture.Storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Write && path.Contains(".cleaned", StringComparison.Ordinal))
            {
                _fixture.Storage.Before = (_, _) => { };
                manager.Mover.ConfirmMove(Partition, manager.Directories[1].DirectoryId);
                _fixture.UntilIn(manager, "/b");
            }
        };

        _fixture.Clean(log);
        Assert.Equal((null, 40), (log.CleanedOffset, Batches.Values(log.ReadBatches(0)).Count));

        _fixture.Clean(log);
        Assert.NotNull(log.CleanedOffset);
        Assert.True(manager.Directories.All(directory => directory.IsOnline));
        Assert.DoesNotContain(_fixture.Files("/b/t-0").Keys, name => name.EndsWith(".cleaned", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Nobody_notices_who_reads_and_writes()
    {
        string root = Path.Combine(Path.GetTempPath(), $"compat-move-{Guid.NewGuid():N}");
        try
        {
            using LogManager manager = LogManager.Open(
                new LogContext(HostMachine.CreateStorage(), TimeProvider.System, new Random(1), NullLogger.Instance),
                new LogManagerOptions { LogDirs = [Path.Combine(root, "a"), Path.Combine(root, "b")], ClusterId = "cluster", NodeId = 1, HasOtherNodes = true });
            manager.LoadLogs(_ => SmallSegments);
            manager.Start();
            // The records are of 1970, and the retention check comes after half a minute.
            PartitionLog log = Make(manager, LogConfig.Default with { SegmentBytes = 1_000_000, FileDeleteDelayMs = 0, FlushMessages = 100, RetentionMs = -1 });
            using CancellationTokenSource stop = new();
            Task<int> writer = Task.Run(() => Write(log, stop.Token));
            Task reader = Task.Run(() => Read(log, stop.Token));

            for (int move = 0; move < 10; move++)
            {
                LogDirectory target = manager.Directories[(move + 1) % 2];
                Assert.Equal(ErrorCode.None, manager.Mover.Move(Partition, target.FullPath));
                Eventually.Holds(() => manager.DirectoryOf(Partition) == target || writer.IsCompleted || reader.IsCompleted);
            }

            await stop.CancelAsync();
            int written = await writer;
            await reader;
            Assert.Equal(Numbers(0, written), Batches.Values(log.ReadBatches(0)).Select(record => record.Value));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static string Content(PartitionLog log) => $"[{log.LogStartOffset}, {log.LogEndOffset}) {string.Join(' ', Batches.Values(log.ReadBatches(log.LogStartOffset)))}";

    private void Change(PartitionLog log, string change)
    {
        switch (change)
        {
            case "append":
                Append(log, Numbers(0, 20));
                break;
            case "truncate and append":
                // As long as before, and of other records.
                log.TruncateTo(31);
                for (int index = 31; index < 40; index++)
                {
                    Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(8, 0, index), 5).ErrorCode);
                }

                break;
            case "truncate fully":
                log.TruncateFullyAndStartAt(100);
                break;
            case "delete records":
                log.DeleteRecordsBefore(25);
                log.DeleteOldSegments();
                break;
            case "retention":
                Assert.NotEqual(0, log.DeleteOldSegments());
                break;
            case "compaction":
                _fixture.Clean(log);
                Assert.NotNull(log.CleanedOffset);
                break;
            case "roll":
                log.Roll();
                break;
        }
    }

    private static int Write(PartitionLog log, CancellationToken stop)
    {
        int written = 0;
        while (!stop.IsCancellationRequested)
        {
            Append(log, Batches.Of(1, $"{written}"));
            written++;
            log.AdvanceHighWatermark(written);
        }

        return written;
    }

    private static void Read(PartitionLog log, CancellationToken stop)
    {
        long next = 0;
        while (!stop.IsCancellationRequested)
        {
            using LogReadResult read = log.Read(next, 10_000, FetchIsolation.HighWatermark, minOneBatch: true);
            Assert.Equal(ErrorCode.None, read.ErrorCode);
            foreach ((long offset, string value) in Batches.Values(read.Records))
            {
                Assert.Equal((next, $"{next}"), (offset, value));
                next++;
            }
        }
    }
}
