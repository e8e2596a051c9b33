using Compat.Log;
using Compat.Replication.Partitions;

namespace Compat.Web.Console.Topics;

/// <summary>
/// How many records a partition had received at the starts of the last steps. The requests that ask are the samples. For a time without requests,
/// the records' timestamps stand in.
/// </summary>
internal sealed class PartitionMeter
{
    public const int StepMs = 5000;

    /// <summary>The steps of a chart, without the current one.</summary>
    public const int ChartSteps = 60;

    private const int MaxSampleGapMs = 2 * StepMs;

    private long[] _totals = [];
    private long _lastMs;
    private long _lastTotal;

    /// <summary>Records per second in the current step and the one before it.</summary>
    public double Rate(Partition partition, long nowMs)
    {
        lock (this)
        {
            Sample(partition, nowMs, steps: 1);
            return (_lastTotal - TotalAt((_lastMs / StepMs) - 1)) * 1000.0 / (StepMs + (_lastMs % StepMs));
        }
    }

    /// <summary>Adds the records of the last complete steps, oldest first.</summary>
    public void AddHistory(Partition partition, long nowMs, long[] records)
    {
        lock (this)
        {
            Sample(partition, nowMs, ChartSteps);
            long first = (_lastMs / StepMs) - ChartSteps;
            for (int index = 0; index < ChartSteps; index++)
            {
                records[index] += TotalAt(first + index + 1) - TotalAt(first + index);
            }
        }
    }

    private ref long TotalAt(long step) => ref _totals[(int)((ulong)step % (ulong)_totals.Length)];

    private void Sample(Partition partition, long nowMs, int steps)
    {
        PartitionLog log = partition.Log;
        long total = log.LogEndOffset - partition.Counters.Markers;

        // Concurrent requests may arrive out of order. A larger step back is the clock's, or a truncation.
        if (_totals.Length <= steps || nowMs < _lastMs - StepMs || total < _lastTotal - 1)
        {
            (_totals, _lastMs, _lastTotal) = (new long[Math.Max(steps + 1, _totals.Length)], long.MinValue / 2, long.MinValue / 2);
        }

        (nowMs, total) = (Math.Max(nowMs, _lastMs), Math.Max(total, _lastTotal));
        bool isSampled = nowMs - _lastMs <= MaxSampleGapMs;
        long future = isSampled ? 0 : log.OffsetsSince(nowMs + StepMs);
        long previous = _lastTotal;
        for (long step = Math.Max(_lastMs / StepMs, (nowMs / StepMs) - _totals.Length) + 1; step <= nowMs / StepMs; step++)
        {
            long value = previous == total ? total
                : isSampled ? _lastTotal + ((total - _lastTotal) * ((step * StepMs) - _lastMs) / (nowMs - _lastMs))
                : total - log.OffsetsSince(step * StepMs) + future;
            TotalAt(step) = previous = Math.Clamp(value, previous, total);
        }

        (_lastMs, _lastTotal) = (nowMs, total);
    }
}
