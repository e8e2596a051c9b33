using Microsoft.Extensions.Logging;

namespace Compat.Log;

/// <summary>
/// The clock for time-based deletion. Deletion is irreversible, so a forward jump of the wall clock ages the data from before it only
/// after <see cref="JumpDelay"/>. Later data ages normally, because every sleep of a laptop is such a jump.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="logger">Logs a jump.</param>
public sealed class RetentionClock(TimeProvider time, ILogger logger)
{
    /// <summary>How long a forward jump must persist before it is accepted.</summary>
    public static readonly TimeSpan JumpDelay = TimeSpan.FromHours(1);

    // Further jumps are merged with the latest one.
    private const int MaxJumps = 64;

    private readonly Lock _lock = new();
    private readonly List<ClockJump> _jumps = [];
    private long _wallMs = time.GetUtcNow().ToUnixTimeMilliseconds();
    private long _timestamp = time.GetTimestamp();

    /// <summary>Reads the clock.</summary>
    public RetentionTime Read()
    {
        lock (_lock)
        {
            long wallMs = time.GetUtcNow().ToUnixTimeMilliseconds();
            long timestamp = time.GetTimestamp();
            long expectedMs = _wallMs + (long)time.GetElapsedTime(_timestamp, timestamp).TotalMilliseconds;
            if (wallMs - expectedMs > ClockJump.ToleranceMs)
            {
                Add(new ClockJump(_wallMs, expectedMs, wallMs - expectedMs, timestamp));
            }
            else
            {
                Undo(expectedMs - wallMs);
            }

            while (_jumps.Count > 0 && time.GetElapsedTime(_jumps[0].SeenAt, timestamp) >= JumpDelay)
            {
                _jumps.RemoveAt(0);
            }

            _wallMs = wallMs;
            _timestamp = timestamp;
            return new RetentionTime(wallMs, [.. _jumps]);
        }
    }

    private void Add(ClockJump jump)
    {
        LogMessages.ClockJumped(logger, jump.SizeMs / 1000, JumpDelay.TotalSeconds);
        if (_jumps.Count < MaxJumps)
        {
            _jumps.Add(jump);
            return;
        }

        long earlierMs = _jumps[^1].SizeMs;
        _jumps[^1] = jump with { EarliestMs = jump.EarliestMs - earlierMs, SizeMs = jump.SizeMs + earlierMs };
    }

    // A wrong clock that is set back cancels its jumps, the latest first.
    private void Undo(long backMs)
    {
        while (backMs > ClockJump.ToleranceMs && _jumps.Count > 0)
        {
            ClockJump latest = _jumps[^1];
            _jumps.RemoveAt(_jumps.Count - 1);
            if (latest.SizeMs - backMs > ClockJump.ToleranceMs)
            {
                _jumps.Add(latest with { SizeMs = latest.SizeMs - backMs });
            }

            backMs -= latest.SizeMs;
        }
    }
}
