using Compat.Log.Cleaning;
using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests.Moving;

/// <summary>A broker's logs in three directories, with a log of a partition in the first, and a clock of its own.</summary>
internal sealed class MoveFixture
{
    public static readonly TopicPartition Partition = new("t", 0);
    public static readonly Uuid TopicId = new(1, 2);
    public static readonly LogConfig SmallSegments = LogConfig.Default with { SegmentBytes = 300, FileDeleteDelayMs = 0 };

    private int _processes;

    public MoveFixture()
    {
        Memory = new MemoryStorage(Time);
        Storage = new FaultyStorage(Memory);
    }

    public FakeTimeProvider Time { get; } = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));

    public MemoryStorage Memory { get; }

    public FaultyStorage Storage { get; }

    public ListLogger Logger { get; } = new(LogLevel.Warning);

    /// <summary>What the logs of the process that was started last share.</summary>
    public LogContext Context { get; private set; } = null!;

    public LogManager Start(IStorage? storage = null, Func<FoundLog, LogConfig?>? configOf = null)
    {
        Context = new LogContext(TestPlatform.FilesOn(storage ?? Storage), Time, new Random(++_processes), Logger) { Flushes = new QueuedFlushes() };
        LogManager manager = LogManager.Open(
            Context,
            new LogManagerOptions { LogDirs = ["/a", "/b", "/c"], ClusterId = "cluster", NodeId = 1, HasOtherNodes = true, Cleaner = new LogCleanerOptions { IsEnabled = false } });
        manager.LoadLogs(configOf ?? (_ => SmallSegments));
        manager.Start();
        return manager;
    }

    public static PartitionLog Make(LogManager manager, LogConfig? config = null) =>
        manager.GetOrCreate(Partition, TopicId, config ?? SmallSegments, manager.Directories[0].DirectoryId);

    public static void Append(PartitionLog log, params string[] values)
    {
        foreach (string value in values)
        {
            Append(log, Batches.Of(1, value));
        }

        log.AdvanceHighWatermark(log.LogEndOffset);
    }

    public static void Append(PartitionLog log, byte[] batch) => Assert.Equal(ErrorCode.None, log.AppendAsLeader(batch, 0).ErrorCode);

    public static string[] Numbers(int from, int to) => [.. Enumerable.Range(from, to - from).Select(number => $"{number}")];

    /// <summary>Lets time pass until the partition is in a directory and its move is over.</summary>
    public void UntilIn(LogManager manager, string directory)
    {
        for (int step = 0; step < 1000 && (manager.Mover.Moves.Any() || manager.DirectoryOf(Partition)?.Path != directory); step++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Empty(manager.Mover.Moves);
        Assert.Equal(directory, manager.DirectoryOf(Partition)?.Path);
    }

    /// <summary>Compacts a log once, whatever its settings are.</summary>
    public void Clean(PartitionLog log)
    {
        LogConfig config = log.Config;
        log.Config = config with { CleanupCompact = true, CleanupDelete = false, MinCleanableDirtyRatio = 0 };
        new Cleaner(Context, new CleanerLimits(1 << 20, 0.9, 1000, 1000), new CleanerPace(Time), CancellationToken.None)
            .Clean(LogToClean.Of(log, new RetentionTime(Time.GetUtcNow().ToUnixTimeMilliseconds())));
        log.Config = config;
    }

    public void Pass(double seconds)
    {
        for (int step = 0; step < seconds * 100; step++)
        {
            Time.Advance(TimeSpan.FromMilliseconds(10));
        }
    }

    /// <summary>The names of the directories of partitions in a log directory.</summary>
    public string[] Logs(string directory) => [.. Memory.List(directory).Where(entry => entry.IsDirectory).Select(entry => entry.Name)];

    /// <summary>The files of a directory with their bytes.</summary>
    public Dictionary<string, string> Files(string directory) => Memory.List(directory)
        .ToDictionary(entry => entry.Name, entry => Convert.ToHexString(Memory.ReadAllBytes(Path.Combine(directory, entry.Name))!));
}
