namespace Compat.Web.Console.Groups;

/// <summary>The lag of groups over the last minutes. The polls of open pages take the samples, so there are none from before.</summary>
internal sealed class LagHistory
{
    public const int MaxGroups = 500;
    public const long SpanMs = 5 * 60_000;
    private const long IntervalMs = 1000;

    /// <summary>Concurrent polls arrive out of order, because each waits for other brokers. A larger step back is the clock's.</summary>
    private const long MaxLateMs = 30_000;

    // Times and lags alternate.
    private readonly Dictionary<string, List<long>> _samples = [];

    /// <summary>Takes a sample. When the table is full, only a group whose own page is open is added.</summary>
    public void Add(string group, long nowMs, long lag, bool isWatched)
    {
        lock (_samples)
        {
            if (!_samples.TryGetValue(group, out List<long>? samples))
            {
                if (_samples.Count >= MaxGroups && !(isWatched && _samples.Remove(FindOldest())))
                {
                    return;
                }

                _samples[group] = samples = [];
            }

            if (samples.Count > 0 && nowMs < samples[^2] - MaxLateMs)
            {
                samples.Clear();
            }

            if (samples.Count == 0 || nowMs - samples[^2] >= IntervalMs)
            {
                samples.Add(nowMs);
                samples.Add(lag);
            }

            int expired = 0;
            while (samples[expired] < nowMs - SpanMs)
            {
                expired += 2;
            }

            samples.RemoveRange(0, expired);
        }
    }

    public void Forget(string group)
    {
        lock (_samples)
        {
            _samples.Remove(group);
        }
    }

    /// <summary>A group's samples as pairs of time and lag.</summary>
    public List<long[]> SamplesOf(string group)
    {
        lock (_samples)
        {
            return _samples.TryGetValue(group, out List<long>? samples) ? [.. samples.Chunk(2)] : [];
        }
    }

    private string FindOldest() => _samples.Keys.MinBy(group => _samples[group][^2])!;
}
