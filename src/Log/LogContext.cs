using System.Collections.Concurrent;
using Compat.Log.Configuration;
using Compat.Log.Flushing;
using Compat.Log.Segments;
using Compat.Log.Timing;
using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <summary>The services that all logs of a broker share, so that each log stays small.</summary>
/// <param name="storage">The file system.</param>
/// <param name="time">The clock.</param>
/// <param name="random">For jitter and unique directory names.</param>
/// <param name="logger">The logger.</param>
public sealed class LogContext(IStorage storage, TimeProvider time, Random random, ILogger logger)
{
    /// <summary>The delay between attempts to delete a directory that is still in use.</summary>
    private static readonly TimeSpan DeletionPause = TimeSpan.FromSeconds(5);

    private readonly Lock _randomLock = new();
    private ConcurrentDictionary<string, SharedFlush>? _deviceFlushes;
    private ConcurrentDictionary<string, SharedFlush>? _nameFlushes;
    private int _hasWarnedOfFlush;

    // Counts the directories that were moved aside. Each log directory has the count at its last flush.
    private long _removals;
    private ConcurrentDictionary<string, long>? _flushedRemovals;

    /// <summary>The file system.</summary>
    public IStorage Storage { get; } = new NameTrackingStorage(storage);

    /// <summary>The clock.</summary>
    public TimeProvider Time { get; } = time;

    /// <summary>The logger.</summary>
    public ILogger Logger { get; } = logger;

    /// <summary>Runs delayed background work.</summary>
    public DelayedActions Later { get; } = new(time, logger);

    /// <summary>Runs flushes in the background.</summary>
    public IFlushScheduler Flushes { get; init; } = new FlushThreads { Time = time };

    /// <summary>
    /// How long a producer without an open transaction is remembered after its last append, ms: <c>producer.id.expiration.ms</c>.
    /// </summary>
    public int ProducerIdExpirationMs { get; set; } = new StorageConfig().ProducerIdExpirationMs;

    /// <summary>
    /// Whether the coordinator must verify the first batch of a transaction (<see cref="PartitionLog.EndVerification"/>):
    /// <c>transaction.partition.verification.enable</c>.
    /// </summary>
    public bool VerifiesTransactions { get; set; }

    /// <summary>
    /// The maximum number of open segment files. Above it, the least used files are closed until their next use. Files that are being read
    /// stay open.
    /// </summary>
    public int MaxOpenSegments
    {
        get => OpenSegments.Limit;
        init => OpenSegments.Limit = value;
    }

    /// <summary>Called on any thread when a read has failed, with its offset if that is known. Set once, before logs are opened.</summary>
    internal Action<PartitionLog, long?>? OnDamageSuspected { get; set; }

    /// <summary>Whether deleted records wait neither for the retention check nor for <c>file.delete.delay.ms</c>.</summary>
    internal bool FreesAtOnce { get; } = storage.IsProcessMemory;

    /// <summary>Logs writes that failed because the disk is full.</summary>
    internal RefusedWrites RefusedWrites { get; } = new(time, logger);

    /// <summary>The zeros ahead of all logs.</summary>
    internal ZeroBudget Zeros { get; } = new(storage, time);

    /// <summary>The segments whose file is open.</summary>
    internal OpenSegments OpenSegments { get; } = new();

    /// <summary>The clock for retention.</summary>
    internal RetentionClock RetentionClock { get; } = new(time, logger);

    /// <summary>The wall clock, ms since 1970.</summary>
    internal long NowMs => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The shared device flushes of a log directory.</summary>
    internal SharedFlush DeviceFlushesOf(string directory) =>
        LazyInitializer.EnsureInitialized(ref _deviceFlushes, static () => new()).GetOrAdd(directory, static _ => new SharedFlush());

    /// <summary>The shared flushes of the names of a log directory's folders.</summary>
    internal SharedFlush NameFlushesOf(string directory) =>
        LazyInitializer.EnsureInitialized(ref _nameFlushes, static () => new()).GetOrAdd(directory, static _ => new SharedFlush());

    /// <summary>A random number from 0 up to, but excluding, a bound.</summary>
    internal long NextRandom(long bound)
    {
        lock (_randomLock)
        {
            return bound <= 0 ? 0 : random.NextInt64(bound);
        }
    }

    /// <summary>The time by which a new segment rolls before <c>segment.ms</c>.</summary>
    internal long NextRollJitterMs(LogConfig config) => NextRandom(Math.Min(config.SegmentJitterMs, config.SegmentMs));

    /// <summary>A new id.</summary>
    internal Uuid NextUuid()
    {
        lock (_randomLock)
        {
            return Uuid.Create(random);
        }
    }

    /// <summary>32 random hexadecimal digits, which make the name of a directory that is to be deleted unique.</summary>
    internal string NextUniqueName()
    {
        Span<byte> bytes = stackalloc byte[16];
        lock (_randomLock)
        {
            random.NextBytes(bytes);
        }

        return Convert.ToHexStringLower(bytes);
    }

    /// <summary>
    /// Deletes a directory after a delay, and retries until it is gone. Where open files keep their names, the deletion has to wait for the
    /// responses that still read them. The next startup deletes any leftovers.
    /// </summary>
    internal void DeleteLater(TimeSpan delay, string path, Action? delete = null, Action? whenGone = null)
    {
        long removal = Interlocked.Increment(ref _removals);
        Later.AddDeletion(delay, () =>
        {
            FlushNameOf(path, removal);
            DeleteUnlessInUse(delete ?? (() => Storage.DeleteDirectory(path)));
            if (Storage.DirectoryExists(path))
            {
                DeleteLater(DeletionPause, path, delete, whenGone);
            }
            else
            {
                whenGone?.Invoke();
            }
        });
    }

    /// <summary>Runs the deletion of a directory. The directory stays if it is in use, which is no failure of the device.</summary>
    internal static void DeleteUnlessInUse(Action delete)
    {
        try
        {
            delete();
        }
        catch (IOException exception) when (Errno.IsDirectoryInUse(exception.HResult))
        {
            // NFS keeps an open file under another name, and the cleaner or a background flush may have just created one.
        }
    }

    /// <summary>Runs a background task of a log; false if the device fails, which is logged.</summary>
    internal bool Try(PartitionLog log, Action action)
    {
        try
        {
            action();
            return true;
        }
        catch (Exception exception) when (log.IsDeleted && exception is IOException or UnauthorizedAccessException)
        {
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogMessages.TaskFailed(Logger, log.DirectoryPath, exception);
            return false;
        }
        catch (ObjectDisposedException)
        {
            // Deleted meanwhile.
            return true;
        }
    }

    /// <summary>Whether a flush has shown that a file system cannot flush files.</summary>
    public bool LacksFlushes => Volatile.Read(ref _hasWarnedOfFlush) != 0;

    /// <summary>Logs once that a file system cannot flush files.</summary>
    internal void WarnOfUnsupportedFlush(string path)
    {
        if (Interlocked.Exchange(ref _hasWarnedOfFlush, 1) == 0)
        {
            LogMessages.FlushUnsupported(Logger, path);
        }
    }

    // A power failure could otherwise bring a renamed directory back under its log's name, without its topic id or some segments.
    // One flush serves all earlier removals.
    private void FlushNameOf(string directory, long removal)
    {
        string parent = Path.GetDirectoryName(directory)!;
        ConcurrentDictionary<string, long> flushed = LazyInitializer.EnsureInitialized(ref _flushedRemovals, static () => new());
        if (flushed.GetValueOrDefault(parent) >= removal)
        {
            return;
        }

        try
        {
            long removals = Interlocked.Read(ref _removals);
            Storage.FlushDirectory(parent);
            flushed[parent] = removals;
        }
        catch (Exception exception) when (exception is StorageFullException or DirectoryNotFoundException)
        {
            // Only the deletion frees a full disk, and a directory without its parent cannot come back.
        }
    }
}
