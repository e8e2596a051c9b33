using System.Text.Json;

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

    /// <summary>Writes a group's samples as pairs of time and lag into the current array.</summary>
    public void Write(Utf8JsonWriter json, string group)
    {
        lock (_samples)
        {
            List<long> samples = _samples.GetValueOrDefault(group) ?? [];
            for (int index = 0; index < samples.Count; index += 2)
            {
                json.WriteStartArray();
                json.WriteNumberValue(samples[index]);
                json.WriteNumberValue(samples[index + 1]);
                json.WriteEndArray();
            }
        }
    }

    private string FindOldest()
    {
        (string oldest, long oldestMs) = ("", long.MaxValue);
        foreach ((string group, List<long> samples) in _samples)
        {
            if (samples[^2] < oldestMs)
            {
                (oldest, oldestMs) = (group, samples[^2]);
            }
        }

        return oldest;
    }
}
