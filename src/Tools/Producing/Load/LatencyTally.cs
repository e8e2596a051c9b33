namespace Compat.Tools.Producing;

/// <summary>Counts inputs, and the latencies of their outputs. Latencies are rounded up to three digits, which bounds its size.</summary>
internal sealed class LatencyTally
{
    private const double UnitsPerMs = 10;
    private const int ExactUnits = 1000;

    private readonly Dictionary<long, long> _countByUnits = [];

    public long Inputs { get; set; }

    public long Answered { get; private set; }

    public long Missing => Inputs - Answered;

    public static LatencyTally Sum(IEnumerable<LatencyTally> parts)
    {
        var sum = new LatencyTally();
        foreach (LatencyTally part in parts)
        {
            sum.Inputs += part.Inputs;
            foreach ((long units, long count) in part._countByUnits)
            {
                sum.Count(units, count);
            }
        }

        return sum;
    }

    public void Answer(double seconds)
    {
        long units = (long)Math.Round(Math.Max(0, seconds) * 1000 * UnitsPerMs);
        long step = 1;
        while (units > ExactUnits * step)
        {
            step *= 10;
        }

        Count((units + step - 1) / step * step, 1);
    }

    /// <summary>The latency that this percentage of the answered inputs did not exceed; null if none was answered.</summary>
    public double? PercentileMs(int percent)
    {
        long[] latencies = [.. _countByUnits.Keys];
        Array.Sort(latencies);
        long seen = 0;
        foreach (long units in latencies)
        {
            seen += _countByUnits[units];
            if (100 * seen >= percent * Answered)
            {
                return units / UnitsPerMs;
            }
        }

        return null;
    }

    private void Count(long units, long count)
    {
        _countByUnits[units] = _countByUnits.GetValueOrDefault(units) + count;
        Answered += count;
    }
}
