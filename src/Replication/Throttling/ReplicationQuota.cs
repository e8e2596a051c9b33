namespace Compat.Replication.Throttling;

/// <summary>
/// A rate limit over a sliding window, like Kafka's replication quotas. The rate is the bytes in the window's samples divided by the time that they cover. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="samples">replication.quota.window.num.</param>
/// <param name="sample">replication.quota.window.size.seconds.</param>
public sealed class ReplicationQuota(TimeProvider time, int samples, TimeSpan sample)
{
    /// <summary>The rate that throttles nothing.</summary>
    public const long Unlimited = long.MaxValue;

    private readonly Lock _lock = new();
    private readonly List<(TimeSpan Start, long Bytes)> _samples = [];
    private readonly TimeSpan _window = sample * samples;
    private long _bytesPerSecond = Unlimited;

    /// <summary>The limit in bytes per second.</summary>
    public long BytesPerSecond
    {
        get => Interlocked.Read(ref _bytesPerSecond);
        set => Interlocked.Exchange(ref _bytesPerSecond, value);
    }

    /// <summary>Whether more was copied than the rate allows.</summary>
    public bool IsExceeded
    {
        get
        {
            long limit = BytesPerSecond;
            if (limit == Unlimited)
            {
                return false;
            }
            lock (_lock)
            {
                TimeSpan now = Forget();
                if (_samples.Count == 0)
                {
                    return false;
                }
                // At least one sample's time counts, because the first moments of a window would give an inflated rate.
                TimeSpan covered = now - _samples[0].Start;
                return _samples.Sum(each => each.Bytes) / (covered > sample ? covered : sample).TotalSeconds > limit;
            }
        }
    }

    /// <summary>Counts replicated bytes.</summary>
    public void Record(long bytes)
    {
        lock (_lock)
        {
            TimeSpan now = Forget();
            if (_samples.Count == 0 || now - _samples[^1].Start >= sample)
            {
                _samples.Add((now, 0));
            }
            _samples[^1] = _samples[^1] with { Bytes = _samples[^1].Bytes + bytes };
        }
    }

    private TimeSpan Forget()
    {
        TimeSpan now = time.GetElapsedTime(0);
        _samples.RemoveAll(each => now - each.Start >= _window);
        return now;
    }
}
