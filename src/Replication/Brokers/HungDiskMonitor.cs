using Compat.Platform.Files;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Brokers;

/// <summary>
/// Detects a file operation that makes no progress for a whole broker session. The node then withdraws as a whole, because the blocked threads and their
/// locks also serve its other directories and its metadata.
/// </summary>
/// <remarks>
/// It counts checks instead of elapsed time, so that a paused process or a jump of the clock is no hang. A check takes no lock that a file operation can hold.
/// </remarks>
/// <param name="operations">The node's file operations.</param>
/// <param name="directories">The paths of its log directories.</param>
/// <param name="sessionTimeout">broker.session.timeout.ms.</param>
/// <param name="time">For the timer.</param>
/// <param name="logger">Logs the start and the end of a hang.</param>
internal sealed partial class HungDiskMonitor(
    PendingOperations operations, IReadOnlyList<string> directories, TimeSpan sessionTimeout, TimeProvider time, ILogger<HungDiskMonitor> logger) : IDisposable
{
    /// <summary>A busy disk can delay an operation for longer than a short session.</summary>
    private const int MinChecks = 3;

    private readonly Lock _lock = new();
    private ITimer? _timer;
    private string? _hungDirectory;
    private bool _hasWithdrawn;

    /// <summary>Whether other brokers can continue a partition without this one while a directory hangs.</summary>
    public required Func<string, bool> CanBeReplaced { get; init; }

    /// <summary>Called when a hang begins and ends. It must not block.</summary>
    public required Action<bool> SetHung { get; init; }

    /// <summary>Called when the broker is to leave its cluster, and when it is to return. It must not block.</summary>
    public required Action<bool> SetWithdrawn { get; init; }

    private static TimeSpan Interval => TimeSpan.FromSeconds(1);

    /// <summary>Starts the checks.</summary>
    public void Start()
    {
        lock (_lock)
        {
            _timer = time.CreateTimer(_ => OnTimer(), null, Interval, Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Stops the checks.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            _timer = null;
        }
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            if (_timer is null)
            {
                return;
            }

            if (operations.Check() is { Checks: >= MinChecks } stalled && stalled.Checks * Interval >= sessionTimeout)
            {
                OnHang(stalled);
            }
            else
            {
                OnProgress();
            }

            _timer.Change(Interval, Timeout.InfiniteTimeSpan);
        }
    }

    private void OnHang(StalledOperation stalled)
    {
        string directory = DirectoryOf(stalled.Path);
        bool begins = _hungDirectory is null;
        bool withdraws = !_hasWithdrawn && CanBeReplaced(directory);
        if (begins || withdraws)
        {
            LogHung(directory, stalled.Path, (stalled.Checks * Interval).TotalSeconds, withdraws
                ? "This broker gives up its leaderships and refuses clients until the disk responds"
                : "This node keeps any partitions that it leads, because no other broker can take them over");
        }

        _hungDirectory = directory;
        if (begins)
        {
            SetHung(true);
        }

        if (withdraws)
        {
            _hasWithdrawn = true;
            SetWithdrawn(true);
        }
    }

    private void OnProgress()
    {
        if (_hungDirectory is null)
        {
            return;
        }

        LogResponds(_hungDirectory);
        _hungDirectory = null;
        _hasWithdrawn = false;
        SetHung(false);
        SetWithdrawn(false);
    }

    private string DirectoryOf(string path) => directories
        .Where(directory => path.StartsWith(Path.TrimEndingDirectorySeparator(directory) + Path.DirectorySeparatorChar, StringComparison.Ordinal))
        .MaxBy(directory => directory.Length) ?? path;

    [LoggerMessage(Level = LogLevel.Error, Message = "The disk of log directory {Directory} hangs: an operation on {Path} has not returned for {Seconds} s. {Consequence}")]
    private partial void LogHung(string directory, string path, double seconds, string consequence);

    [LoggerMessage(Level = LogLevel.Information, Message = "The disk of log directory {Directory} responds again")]
    private partial void LogResponds(string directory);
}
