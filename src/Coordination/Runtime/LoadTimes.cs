namespace Compat.Coordination.Runtime;

/// <summary>How long a coordinator's partition loads have taken. Any thread may read.</summary>
public sealed class LoadTimes
{
    private readonly Lock _lock = new();
    private long _count;
    private long _totalMs;
    private long _maxMs;

    /// <summary>The average in milliseconds; NaN before the first load.</summary>
    public double AverageMs
    {
        get
        {
            lock (_lock)
            {
                return _count == 0 ? double.NaN : (double)_totalMs / _count;
            }
        }
    }

    /// <summary>The maximum in milliseconds; NaN before the first load.</summary>
    public double MaxMs
    {
        get
        {
            lock (_lock)
            {
                return _count == 0 ? double.NaN : _maxMs;
            }
        }
    }

    internal void Add(long elapsedMs)
    {
        lock (_lock)
        {
            _count++;
            _totalMs += elapsedMs;
            _maxMs = Math.Max(_maxMs, elapsedMs);
        }
    }
}
