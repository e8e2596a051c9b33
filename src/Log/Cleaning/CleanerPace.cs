namespace Compat.Log.Cleaning;

/// <summary>
/// Limits the combined I/O rate of all cleaner threads. A thread that exceeds the rate sleeps until the average is within the limit again.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Compaction has no other throttle. In measurements, extra pauses doubled the median latency of requests. Earlier writeback and a
/// lower thread priority had no effect.
/// </remarks>
/// <param name="time">The clock.</param>
internal sealed class CleanerPace(TimeProvider time)
{
    /// <summary>The period over which bytes are counted before the rate is checked.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private long _windowStart = time.GetTimestamp();
    private double _bytesInWindow;
    private double _maxBytesPerSecond = double.MaxValue;
    private long _totalBytes;

    /// <summary>The rate: <c>log.cleaner.io.max.bytes.per.second</c>.</summary>
    public double MaxBytesPerSecond
    {
        get => Volatile.Read(ref _maxBytesPerSecond);
        set => Volatile.Write(ref _maxBytesPerSecond, value);
    }

    /// <summary>All bytes read and written so far.</summary>
    public long TotalBytes => Volatile.Read(ref _totalBytes);

    /// <summary>Counts bytes that were read or written, and sleeps if they exceed the rate.</summary>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public void Passed(long bytes, CancellationToken cancellation)
    {
        TimeSpan wait = Count(bytes);
        if (wait > TimeSpan.Zero)
        {
            // Blocking is safe, because the cleaner has its own thread.
            Task.Delay(wait, time, cancellation).GetAwaiter().GetResult();
        }
    }

    private TimeSpan Count(long bytes)
    {
        lock (_lock)
        {
            _totalBytes += bytes;
            _bytesInWindow += bytes;
            TimeSpan elapsed = time.GetElapsedTime(_windowStart);
            if (elapsed < Window)
            {
                return TimeSpan.Zero;
            }

            // Wait until the window's average is within the rate. The next window starts after the wait.
            TimeSpan wait = TimeSpan.FromSeconds(Math.Min(_bytesInWindow / Math.Max(MaxBytesPerSecond, 1), TimeSpan.FromDays(1).TotalSeconds)) - elapsed;
            wait = wait > TimeSpan.Zero ? wait : TimeSpan.Zero;
            _windowStart = time.GetTimestamp() + (long)(wait.TotalSeconds * time.TimestampFrequency);
            _bytesInWindow = 0;
            return wait;
        }
    }
}
