using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <summary>
/// The clock for time-based deletion. It follows the wall clock, but ignores a forward jump relative to the monotonic clock, because
/// deletion is irreversible. A jump that persists is accepted as a correction.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs a jump.</param>
public sealed class RetentionClock(TimeProvider time, ILogger logger)
{
    /// <summary>How long a forward jump must persist before it is accepted.</summary>
    public static readonly TimeSpan JumpDelay = TimeSpan.FromHours(1);

    // Clocks are adjusted by small steps all the time.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private DateTimeOffset _wall = time.GetUtcNow();
    private long _timestamp = time.GetTimestamp();
    private long? _aheadSince;

    /// <summary>The time now, ms since 1970.</summary>
    public long NowMs
    {
        get
        {
            lock (_lock)
            {
                return Now().ToUnixTimeMilliseconds();
            }
        }
    }

    private DateTimeOffset Now()
    {
        DateTimeOffset wall = time.GetUtcNow();
        long timestamp = time.GetTimestamp();
        DateTimeOffset steady = _wall + time.GetElapsedTime(_timestamp, timestamp);
        if (wall <= steady + Tolerance || (_aheadSince is { } since && time.GetElapsedTime(since, timestamp) >= JumpDelay))
        {
            (_wall, _timestamp, _aheadSince) = (wall, timestamp, null);
            return wall;
        }

        if (_aheadSince is null)
        {
            _aheadSince = timestamp;
            LogMessages.ClockJumped(logger, (wall - steady).TotalSeconds, JumpDelay.TotalSeconds);
        }

        return steady;
    }
}
