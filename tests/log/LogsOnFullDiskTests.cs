using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>A broker starts on a full device after a crash, with a log whose damaged records are to be copied aside.</summary>
public class LogsOnFullDiskTests
{
    private const string Segment = "/data/orders-0/00000000000000000000.log";

    private static readonly TopicPartition Damaged = new("orders", 0);
    private static readonly TopicPartition Whole = new("orders", 1);
    private static readonly Uuid Id = new(7, 8);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly MemoryStorage _disk;
    private readonly ListLogger _logger = new();
    private bool _isFull = true;
    private string _refused = "damaged";

    public LogsOnFullDiskTests()
    {
        _disk = new MemoryStorage(_time);
        LogManager killed = Open();
        foreach (TopicPartition partition in new[] { Damaged, Whole })
        {
            PartitionLog log = killed.GetOrCreate(partition, Id, LogConfig.Default);
            for (int record = 0; record < 4; record++)
            {
                Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.Of(1_700_000_000_000, $"{record}"), 0).ErrorCode);
            }

            log.AdvanceHighWatermark(4);
            log.DeleteRecordsBefore(1);
        }

        killed.WriteLogStartOffsets();
        _disk = _disk.Copy();
        byte[] bytes = _disk.ReadAllBytes(Segment)!;
        bytes[(bytes.Length / 2) + 65] ^= 1;
        _disk.WriteAllBytes(Segment, bytes, flush: false);
    }

    [Theory]
    [InlineData("checkpoint")]
    [InlineData("cleanshutdown")]
    public void Close_on_a_full_disk_logs_the_reason_in_one_line(string refused)
    {
        _isFull = false;
        LogManager manager = Start();
        _refused = refused;
        _isFull = true;

        manager.Close();

        Assert.Contains(_logger.Lines, line => line.EndsWith("failed: full", StringComparison.Ordinal));
        Assert.DoesNotContain(_logger.Lines, line => line.EndsWith("failed", StringComparison.Ordinal));
    }

    [Fact]
    public void The_log_stays_closed_until_there_is_room_and_the_directory_online()
    {
        using LogManager manager = Start();
        Assert.True(manager.Directories[0].IsOnline);
        Assert.True(manager.TryGet(Whole, out _));
        Assert.False(manager.TryGet(Damaged, out _));
        Assert.Throws<StorageFullException>(() => manager.GetOrCreate(Damaged, Id, LogConfig.Default));
        Assert.DoesNotContain(_disk.List("/data/orders-0"), entry => entry.Name.Contains("damaged", StringComparison.Ordinal));

        _isFull = false;
        PartitionLog log = manager.GetOrCreate(Damaged, Id, LogConfig.Default);
        Assert.Equal((1, 2), (log.LogStartOffset, log.LogEndOffset));
        Assert.Single(_disk.List("/data/orders-0"), entry => entry.Name.Contains("damaged", StringComparison.Ordinal));
    }

    [Fact]
    public void A_directory_tells_for_a_while_that_it_refused_an_append()
    {
        using LogManager manager = Start();
        Assert.True(manager.TryGet(Whole, out PartitionLog? log));
        TimeSpan window = TimeSpan.FromSeconds(10);
        Assert.Null(manager.RecentRefusal(manager.Directories[0], window));

        _refused = "orders-1";
        Assert.NotEqual(ErrorCode.None, log.AppendAsLeader(Batches.Of(1_700_000_000_000, "more"), 0).ErrorCode);

        Assert.Equal("full", manager.RecentRefusal(manager.Directories[0], window));
        _time.Advance(window);
        Assert.Null(manager.RecentRefusal(manager.Directories[0], window));
    }

    [Fact]
    public void A_stop_before_there_is_room_leaves_the_log_to_the_next_start()
    {
        Start().Close(brokerEpoch: 5);
        _isFull = false;
        using LogManager again = Start();
        Assert.False(again.Directories[0].WasCleanlyShutDown);
        Assert.True(again.TryGet(Damaged, out PartitionLog? log));
        Assert.Equal((1, 2), (log.LogStartOffset, log.LogEndOffset));
    }

    [Fact]
    public void Its_name_is_free_once_the_topic_is_deleted()
    {
        using LogManager manager = Start();
        Assert.True(manager.Delete(Damaged));
        _isFull = false;
        PartitionLog log = manager.GetOrCreate(Damaged, new Uuid(9, 9), LogConfig.Default);
        Assert.Equal((0, 0), (log.LogStartOffset, log.LogEndOffset));
    }

    private LogManager Start()
    {
        LogManager manager = Open();
        manager.LoadLogs(_ => LogConfig.Default);
        return manager;
    }

    private LogManager Open() => LogManager.Open(
        new LogContext(new FaultyStorage(_disk) { Fault = IsFull }, _time, new Random(3), _logger),
        new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });

    private StorageFullException? IsFull(StorageOperation operation, string path) =>
        _isFull && operation == StorageOperation.Write && path.Contains(_refused, StringComparison.Ordinal) ? new StorageFullException("full") : null;
}
