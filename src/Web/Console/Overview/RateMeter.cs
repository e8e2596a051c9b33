namespace Compat.Web.Console.Overview;

/// <summary>Turns counters into rates. The requests that ask are the samples, so a counter has no rate before its second step.</summary>
/// <param name="stepMs">The least time between two samples.</param>
internal sealed class RateMeter(int stepMs)
{
    /// <summary>Further counters have no rate until others expire.</summary>
    public const int MaxCounters = 10_000;

    private const int MaxSamples = 5;
    private const int ExpiryMs = 60_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, List<Sample>> _counters = [];
    private long _sweptMs;

    /// <summary>Notes a counter's value, and returns its growth per second over the last steps; null if that is not known yet.</summary>
    public double? Measure(string counter, long total, long nowMs)
    {
        lock (_lock)
        {
            if (SamplesOf(counter, nowMs) is not { } samples)
            {
                return null;
            }

            // Concurrent requests may bring their values out of order, so a value within the step is ignored.
            if (samples.Count == 0 || Math.Abs(nowMs - samples[^1].AtMs) >= stepMs)
            {
                Add(samples, new Sample(nowMs, total));
            }

            return samples is [var first, .., var last] ? (last.Total - first.Total) * 1000.0 / (last.AtMs - first.AtMs) : null;
        }
    }

    private static void Add(List<Sample> samples, Sample next)
    {
        if (samples is [.., var last] && (next.Total < last.Total || next.AtMs - last.AtMs is < 0 or > ExpiryMs))
        {
            samples.Clear();
        }

        if (samples.Count == MaxSamples)
        {
            samples.RemoveAt(0);
        }

        samples.Add(next);
    }

    private List<Sample>? SamplesOf(string counter, long nowMs)
    {
        if (Math.Abs(nowMs - _sweptMs) > ExpiryMs)
        {
            _sweptMs = nowMs;
            foreach ((string name, List<Sample> old) in _counters)
            {
                if (Math.Abs(nowMs - old[^1].AtMs) > ExpiryMs)
                {
                    _counters.Remove(name);
                }
            }
        }

        if (!_counters.TryGetValue(counter, out List<Sample>? samples) && _counters.Count < MaxCounters)
        {
            samples = [];
            _counters.Add(counter, samples);
        }

        return samples;
    }

    private sealed record Sample(long AtMs, long Total);
}
