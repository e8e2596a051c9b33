using System.Text;
using Compat.Log.Checkpoints;
using Compat.Log.Configuration;
using Compat.Log.Damage;
using Compat.Log.Files;
using Compat.Log.Saving;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>Two logs have 9 records each, and the first has deleted 3 of them. Then the checkpoint of start offsets changes.</summary>
public sealed class StartOffsetDamageTests : IDisposable
{
    private const string Checkpoint = "/data/log-start-offset-checkpoint";
    private static readonly string Copy = "/data/orders-0/" + LogFiles.StartOffset.Name;
    private const int Records = 9;
    private const int Deleted = 3;

    private static readonly TopicPartition Trimmed = new("orders", 0);
    private static readonly TopicPartition Whole = new("orders", 1);

    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly MemoryStorage _storage;
    private readonly LogManager _manager;
    private readonly PartitionLog _log;

    public StartOffsetDamageTests()
    {
        _storage = new MemoryStorage(_time);
        _manager = Open(_storage, new ListLogger());
        _log = Fill(_manager, Trimmed);
        Fill(_manager, Whole);
        Delete(_log, Deleted);
    }

    public void Dispose() => _manager.Dispose();

    [Fact]
    public void The_checksum_is_an_entry_in_Kafkas_format() =>
        Assert.Matches(@"^0\n2\norders 0 3\n\(crc32c\) 0 \d+\n$", _storage.ReadAllText(Checkpoint));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_flipped_bit_changes_a_start_offset(bool isClean)
    {
        MemoryStorage stopped = Stop(isClean);
        byte[] whole = stopped.ReadAllBytes(Checkpoint)!;
        for (int bit = 0; bit < whole.Length * 8; bit++)
        {
            byte[] changed = [.. whole];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            MemoryStorage damaged = stopped.Copy();
            damaged.WriteAllBytes(Checkpoint, changed, flush: false);

            Found found = Start(damaged);

            Assert.Equal((Deleted, 0), (found.Start, found.OtherStart));
            Assert.True(found.IsWarned || char.IsWhiteSpace((char)changed[bit / 8]), Encoding.UTF8.GetString(changed));
        }
    }

    [Theory]
    [InlineData("orders 0 3", "orders 0 8")]
    [InlineData("orders 0 3", "orders 0 30")]
    [InlineData("orders 0 3", "orders 0 1")]
    [InlineData("orders 0 3", "orders 1 3")]
    [InlineData("orders 0 3\n", "")]
    [InlineData("2\norders 0 3\n", "1\n")]
    public void A_changed_entry_is_damage_and_the_copy_replaces_it(string before, string after)
    {
        MemoryStorage stopped = Stop(isClean: true);
        Write(stopped, stopped.ReadAllText(Checkpoint)!.Replace(before, after, StringComparison.Ordinal));

        Assert.Equal(new Found(Deleted, 0, LogLoss.End, IsWarned: true), Start(stopped));
        Assert.Equal(new Found(Deleted, 0, LogLoss.None, IsWarned: false), Start(stopped));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData(null, false)]
    [InlineData("", true)]
    [InlineData("", false)]
    [InlineData("0\n", false)]
    [InlineData("0\n0\n", true)]
    public void A_missing_or_emptied_file_is_damage(string? text, bool isClean)
    {
        MemoryStorage stopped = Stop(isClean);
        Write(stopped, text);

        Assert.Equal(new Found(Deleted, 0, LogLoss.End, IsWarned: true), Start(stopped));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("0\n2\norders 0 30\n(crc32c) 0 1\n")]
    public void With_a_damaged_copy_too_all_records_stay_and_the_start_warns(string? text)
    {
        MemoryStorage stopped = Stop(isClean: true);
        Write(stopped, text);
        stopped.WriteAllBytes(Copy, Encoding.UTF8.GetBytes($"8{stopped.ReadAllText(Copy)![1..]}"), flush: false);

        Assert.Equal(new Found(0, 0, LogLoss.End, IsWarned: true), Start(stopped));
    }

    [Fact]
    public void An_older_whole_checkpoint_brings_no_records_back()
    {
        string older = _storage.ReadAllText(Checkpoint)!;
        Delete(_log, 7);
        MemoryStorage stopped = Stop(isClean: true);
        Write(stopped, older);

        Assert.Equal(7, Start(stopped).Start);
    }

    [Theory]
    [InlineData("0\n1\norders 0 7\n", true, 7)]
    [InlineData("0\r\n1\r\norders 0 7\r\n", false, 7)]
    [InlineData("0\n1\norders 0 1\n", true, 1)]
    [InlineData("0\n0\n", true, 0)]
    [InlineData("", false, 0)]
    [InlineData(null, false, 0)]
    public void The_checkpoint_of_another_program_counts(string? text, bool isClean, long start)
    {
        MemoryStorage stopped = Stop(isClean);
        Write(stopped, text);
        DeleteAsKafkaDoes(stopped);

        Assert.Equal(new Found(start, 0, LogLoss.None, IsWarned: false), Start(stopped));
    }

    [Fact]
    public void A_truncation_below_the_start_offset_takes_the_copy_along()
    {
        _log.TruncateFullyAndStartAt(0);
        Fill(_manager, Trimmed);

        Assert.Equal(new Found(0, 0, LogLoss.None, IsWarned: false), Start(Stop(isClean: false)));
    }

    [Fact]
    public void No_power_cut_raises_an_alarm_or_hides_a_new_record()
    {
        var disk = new SimulatedDisk(_time);
        var storage = new FaultyStorage(disk);
        using LogManager manager = Open(storage, new ListLogger());
        PartitionLog log = Fill(manager, Trimmed);
        Fill(manager, Whole).Flush();
        disk.FlushVolume("/");
        long highestStart = 7;
        int cuts = 0;
        storage.Before = (_, _) => CutPower();

        Delete(log, Deleted);
        Delete(log, 7);
        log.TruncateFullyAndStartAt(0);
        highestStart = 0;
        Fill(manager, Trimmed);
        manager.Close();

        Assert.InRange(cuts, 100, int.MaxValue);

        void CutPower()
        {
            for (int round = 0; round < 5; round++)
            {
                Found found = Start(disk.AfterPowerLoss(new Random(cuts++)));
                Assert.False(found.IsWarned);
                Assert.InRange(found.Start, 0, highestStart);
            }
        }
    }

    [Fact]
    public void A_save_of_a_stopped_broker_takes_the_copy_or_tells_that_there_is_none()
    {
        MemoryStorage stopped = Stop(isClean: true);
        Write(stopped, stopped.ReadAllText(Checkpoint)!.Replace("orders 0 3", "orders 0 8", StringComparison.Ordinal));
        Assert.Equal((Deleted, false), Saved());

        DeleteAsKafkaDoes(stopped);
        Assert.Equal((0, true), Saved());

        (long, bool) Saved()
        {
            List<FrozenLog> logs = StoredLogs.Read(stopped, "/data", nodeId: 1);
            logs.ForEach(each => each.Dispose());
            FrozenLog log = logs.Single(each => each.Partition == Trimmed);
            return (log.StartOffset, log.IsStartUnknown);
        }
    }

    private static void DeleteAsKafkaDoes(MemoryStorage storage)
    {
        foreach (StorageEntry entry in storage.List("/data/orders-0").Where(entry => entry.Name.EndsWith(".deleted", StringComparison.Ordinal)))
        {
            storage.DeleteFile($"/data/orders-0/{entry.Name}");
        }
    }

    private static void Write(MemoryStorage storage, string? checkpoint)
    {
        storage.DeleteFile(Checkpoint);
        if (checkpoint is not null)
        {
            storage.ReplaceAllText(Checkpoint, checkpoint, flush: false);
        }
    }

    private static void Delete(PartitionLog log, long before)
    {
        log.DeleteRecordsBefore(before);
        Assert.Empty(StartOffsets.Store([log]));
    }

    private static PartitionLog Fill(LogManager manager, TopicPartition partition)
    {
        PartitionLog log = manager.GetOrCreate(partition, new Uuid(0, 7), LogConfig.Default);
        for (int index = 0; index < Records; index++)
        {
            log.AppendAsLeader(Batches.Of(1_700_000_000_000, "a"), leaderEpoch: 0);
        }

        log.AdvanceHighWatermark(Records);
        return log;
    }

    private MemoryStorage Stop(bool isClean)
    {
        if (isClean)
        {
            _manager.Close();
        }

        return _storage.Copy();
    }

    private Found Start(IStorage storage)
    {
        var logger = new ListLogger();
        using LogManager manager = Open(storage, logger);
        Assert.True(manager.TryGet(Trimmed, out PartitionLog? log));
        Assert.True(manager.TryGet(Whole, out PartitionLog? other));
        Assert.Equal(Records, other.LogEndOffset);
        int warnings = logger.Lines.Count(line => line.Contains("log-start-offset-checkpoint is damaged", StringComparison.Ordinal));
        Assert.InRange(warnings, 0, 1);
        return new Found(log.LogStartOffset, other.LogStartOffset, log.LoadReport.Loss, warnings == 1);
    }

    private LogManager Open(IStorage storage, ListLogger logger)
    {
        storage.CreateDirectory("/data/__cluster_metadata-0");
        var context = new LogContext(storage, _time, new Random(1), logger) { Flushes = new QueuedFlushes() };
        LogManager manager = LogManager.Open(context, new LogManagerOptions { LogDirs = ["/data"], ClusterId = "cluster", NodeId = 1 });
        manager.LoadLogs(_ => LogConfig.Default);
        return manager;
    }

    private sealed record Found(long Start, long OtherStart, LogLoss Loss, bool IsWarned);
}
