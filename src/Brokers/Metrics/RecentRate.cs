namespace Compat.Brokers.Metrics;

/// <summary>
/// The recent growth rate of a counter, for metrics that Kafka reports as rates. It uses the values at the scrapes of the last
/// minute, so nothing runs between scrapes.
/// </summary>
internal sealed class RecentRate
{
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    // This limits the window to 60 samples, however often it is scraped.
    private static readonly TimeSpan MinSampleInterval = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly Queue<(long At, double Total)> _samples = new();
    private readonly Lock _lock = new();
    private long _lastAt;

    /// <summary>Starts with the counter's current value.</summary>
    public RecentRate(TimeProvider time, double total = 0)
    {
        _time = time;
        _lastAt = time.GetTimestamp();
        _samples.Enqueue((_lastAt, total));
    }

    /// <summary>The growth per second since the oldest sample in the window.</summary>
    public double PerSecond(double total)
    {
        lock (_lock)
        {
            long now = _time.GetTimestamp();
            while (_samples.Count > 1 && _time.GetElapsedTime(_samples.Peek().At, now) > Window)
            {
                _samples.Dequeue();
            }

            (long at, double oldest) = _samples.Peek();
            if (_time.GetElapsedTime(_lastAt, now) >= MinSampleInterval)
            {
                _samples.Enqueue((now, total));
                _lastAt = now;
            }

            double seconds = _time.GetElapsedTime(at, now).TotalSeconds;
            return seconds > 0 ? Math.Max(0, total - oldest) / seconds : 0;
        }
    }
}
