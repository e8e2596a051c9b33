using System.Globalization;

namespace Compat.Tools.Producing;

/// <summary>Counts delivered records and their latencies since a start. Its memory depends on the range of latencies, not on the number of records.</summary>
internal sealed class LatencyStatistics(long startMs)
{
    private const int MaxExactLatencyMs = 1 << 20;
    private const double Megabyte = 1024 * 1024;

    private long[] _countByLatency = new long[1024];
    private long _totalLatency;
    private int _maxLatency;

    public long StartMs => startMs;

    public long Count { get; private set; }

    public long Bytes { get; private set; }

    public double AverageLatency => _totalLatency / (double)Count;

    public void Add(int latencyMs, int bytes)
    {
        int index = Math.Clamp(latencyMs, 0, MaxExactLatencyMs);
        if (index >= _countByLatency.Length)
        {
            Array.Resize(ref _countByLatency, 2 * index);
        }

        _countByLatency[index]++;
        (Count, Bytes, _totalLatency, _maxLatency) = (Count + 1, Bytes + bytes, _totalLatency + latencyMs, Math.Max(_maxLatency, latencyMs));
    }

    /// <summary>The line of one reporting interval.</summary>
    public string DescribeInterval(long nowMs) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Count} records sent, {PerSecond(Count, nowMs):F1} records/sec ({PerSecond(Bytes, nowMs) / Megabyte:F2} MB/sec), {AverageLatency:F1} ms avg latency, {_maxLatency:F1} ms max latency.");

    /// <summary>The summary line, with <paramref name="noun"/> for "records".</summary>
    public string DescribeTotal(long nowMs, string noun) => string.Create(
        CultureInfo.InvariantCulture,
        $"{Count} {noun} sent, {PerSecond(Count, nowMs):F6} records/sec ({PerSecond(Bytes, nowMs) / Megabyte:F2} MB/sec), {AverageLatency:F2} ms avg latency, "
        + $"{_maxLatency:F2} ms max latency, {Percentile(0.5)} ms 50th, {Percentile(0.95)} ms 95th, {Percentile(0.99)} ms 99th, {Percentile(0.999)} ms 99.9th.");

    public double PerSecond(long amount, long nowMs) => 1000.0 * amount / Math.Max(1, nowMs - startMs);

    private int Percentile(double share)
    {
        int latency = 0;
        for (long below = (long)(share * Count); Count > 0 && below >= _countByLatency[latency]; latency++)
        {
            below -= _countByLatency[latency];
        }

        return latency;
    }
}
