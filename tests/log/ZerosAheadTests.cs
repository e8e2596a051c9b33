using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Loading;
using Compat.Log.Segments;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

public sealed class ZerosAheadTests
{
    private const int Warm = 5;

    private static readonly LogConfig Durable = LogConfig.Default with { FlushMessages = 1 };

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly ListLogger _logger = new(LogLevel.Warning);
    private SimulatedDisk _disk;
    private LogContext _context;

    public ZerosAheadTests()
    {
        _disk = new SimulatedDisk(_time);
        _disk.CreateDirectory("/data");
        _disk.FlushVolume("/");
        _context = NewContext();
    }

    [Fact]
    public void Most_small_flushes_leave_the_size_of_the_file_unchanged()
    {
        PartitionLog log = Open();
        HashSet<long> lengths = [];

        for (int count = 0; count < 1_000; count++)
        {
            Commit(log);
            lengths.Add(LengthOf(log));
        }

        Assert.InRange(lengths.Count, 2, 10);
        Assert.Equal(1_000 * Batch().Length, log.Size);
        using LogReadResult read = log.Read(0, int.MaxValue, FetchIsolation.LogEnd, minOneBatch: true);
        Assert.Equal(log.Size, read.Records.Size);
    }

    [Fact]
    public void A_log_that_is_bulk_written_or_never_flushed_gets_none()
    {
        PartitionLog bulk = Open("bulk");
        PartitionLog unflushed = Open("unflushed", LogConfig.Default);

        for (int count = 0; count < Warm; count++)
        {
            Commit(bulk, valueBytes: ZerosAhead.MaxSmallFlushBytes);
            Commit(unflushed);
        }

        Assert.Equal((0, 0), (ZerosOf(bulk), ZerosOf(unflushed)));
    }

    [Fact]
    public void An_idle_log_loses_them()
    {
        PartitionLog idle = WarmUp(Open("idle"));
        _time.Advance(TimeSpan.FromSeconds(10));
        PartitionLog busy = WarmUp(Open("busy"));

        _context.Zeros.TrimIdle();

        Assert.Equal(0, ZerosOf(idle));
        Assert.True(ZerosOf(busy) > 0);
    }

    [Fact]
    public void Their_total_has_a_limit()
    {
        const int ValueBytes = ZerosAhead.MaxBytes / 8;
        int count = (int)(ZeroBudget.MaxBytes / ZerosAhead.MaxBytes) + 10;

        List<PartitionLog> logs = [.. Enumerable.Range(0, count).Select(index => WarmUp(Open($"t{index}"), ValueBytes))];

        Assert.InRange(logs.Sum(ZerosOf), ZeroBudget.MaxBytes / 2, ZeroBudget.MaxBytes);
        Assert.Equal(0, ZerosOf(logs[^1]));
        logs[0].Delete();
        Commit(logs[^1], ValueBytes);
        Assert.True(ZerosOf(logs[^1]) > 0);
    }

    [Theory]
    [InlineData("roll", false)]
    [InlineData("roll", true)]
    [InlineData("close", false)]
    [InlineData("close", true)]
    public void A_segment_is_trimmed_durably_before_it_is_left(string how, bool wasIdle)
    {
        PartitionLog log = WarmUp(Open());
        long size = log.Size;
        if (wasIdle)
        {
            _time.Advance(TimeSpan.FromSeconds(10));
            _context.Zeros.TrimIdle();
        }

        Action leave = how == "roll" ? log.Roll : () => log.Close();
        leave();

        Assert.All(Enumerable.Range(1, 20), seed => Assert.Equal(size, _disk.AfterPowerLoss(new Random(seed)).ReadAllBytes(FirstSegmentOf(log))!.Length));
    }

    [Fact]
    public void A_clean_stop_trims_durably()
    {
        _disk.CreateDirectory("/data/__cluster_metadata-0");
        LogManager manager = LogManager.Open(_context, new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        manager.LoadLogs(_ => Durable);
        PartitionLog log = WarmUp(manager.GetOrCreate(new TopicPartition("t", 0), LogFixture.TopicId, Durable));
        long size = log.Size;
        Assert.NotEqual(0, ZerosOf(log));

        manager.Close();

        Assert.All(Enumerable.Range(1, 20), seed => Assert.Equal(size, _disk.AfterPowerLoss(new Random(seed)).ReadAllBytes(FirstSegmentOf(log))!.Length));
    }

    [Fact]
    public void A_full_disk_gives_them_up_before_it_refuses_a_record()
    {
        PartitionLog other = WarmUp(Open("other"));
        PartitionLog log = Open();
        Commit(log);
        _disk.CapacityBytes = _disk.UsedBytes;

        Commit(log, valueBytes: 1_000);
        WarmUp(other);

        Assert.Equal(0, ZerosOf(other));
    }

    [Fact]
    public void Records_need_no_room_for_zeros()
    {
        PartitionLog log = Open();
        Commit(log);
        _disk.CapacityBytes = _disk.UsedBytes + 2_000;

        for (int count = 0; count < 2 * Warm; count++)
        {
            Commit(log);
        }

        Assert.Equal(0, ZerosOf(log));
    }

    [Fact]
    public void A_kill_leaves_no_loss_and_no_warning()
    {
        WarmUp(Open(config: Durable with { KeepsLostEnds = true }));

        PartitionLog log = Restart(_disk.AfterKill(), Durable with { KeepsLostEnds = true });

        Assert.Equal((Warm, 0, false), (log.LogEndOffset, ZerosOf(log), log.Damage.HasKnownLosses));
        Assert.Empty(_logger.Lines);
    }

    [Fact]
    public void A_power_failure_warns_of_nothing_in_whatever_order_the_sectors_arrive()
    {
        int reordered = 0;
        TestSeeds.Run(quick: 200, all: 1_000, seed =>
        {
            var test = new ZerosAheadTests();
            var random = new Random(seed);
            PartitionLog written = test.WarmUp(test.Open(), random.Next(1, 600));
            int unflushed = random.Next(1, 8);
            for (int count = 0; count < unflushed; count++)
            {
                Assert.Equal(ErrorCode.None, written.AppendAsLeader(Batch(random.Next(1, 1_500)), 0).ErrorCode);
            }

            PartitionLog log = test.Restart(test._disk.AfterPowerLoss(random));

            Assert.InRange(log.LogEndOffset, Warm, Warm + unflushed);
            Assert.Equal((LogLoss.None, 0), (log.LoadReport.Loss, test.ZerosOf(log)));
            Assert.Empty(test._logger.Lines);
            Interlocked.Add(ref reordered, test._disk.FileExists(Path.Combine(log.DirectoryPath, LogFiles.TornEnd.Name)) ? 1 : 0);
        });

        Assert.True(reordered > 0 || Environment.GetEnvironmentVariable("COMPAT_SEEDS") is not null, "No seed has kept a batch after a missing sector.");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Warm - 1)]
    public void A_changed_bit_before_the_zeros_is_still_damage(int batch)
    {
        PartitionLog written = WarmUp(Open());
        SimulatedDisk killed = _disk.AfterKill();
        using (IStorageFile file = killed.Open(FirstSegmentOf(written), StorageOpenMode.Existing))
        {
            file.Write("w"u8, ((batch + 1) * Batch().Length) - 10);
        }

        PartitionLog log = Restart(killed);

        Assert.Equal(batch, log.LogEndOffset);
        Assert.Contains("wrong checksum", Assert.Single(_logger.Lines), StringComparison.Ordinal);
    }

    private static byte[] Batch(int valueBytes = 100) => Batches.Of(1_700_000_000_000, new string('v', valueBytes));

    private static string FirstSegmentOf(PartitionLog log) => Path.Combine(log.DirectoryPath, LogFileNames.Name(0, LogFileNames.LogSuffix));

    private static void Commit(PartitionLog log, int valueBytes = 100)
    {
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batch(valueBytes), 0).ErrorCode);
        log.Flush();
    }

    private PartitionLog WarmUp(PartitionLog log, int valueBytes = 100)
    {
        for (int count = 0; count < Warm; count++)
        {
            _time.Advance(TimeSpan.FromMicroseconds(1));
            Commit(log, valueBytes);
        }

        return log;
    }

    private long LengthOf(PartitionLog log)
    {
        using IStorageFile file = _disk.Open(FirstSegmentOf(log), StorageOpenMode.Existing);
        return file.Length;
    }

    private long ZerosOf(PartitionLog log) => LengthOf(log) - log.Size;

    private LogContext NewContext() => new(_disk, _time, new Random(1), _logger) { Flushes = new QueuedFlushes() };

    private PartitionLog Restart(SimulatedDisk disk, LogConfig? config = null)
    {
        _disk = disk;
        _context = NewContext();
        return Open(config: config);
    }

    private PartitionLog Open(string topic = "t", LogConfig? config = null) => PartitionLog.Open(_context, $"/data/{topic}-0", new LogLoadOptions
    {
        TopicPartition = new TopicPartition(topic, 0),
        TopicId = LogFixture.TopicId,
        Config = config ?? Durable,
    });
}
