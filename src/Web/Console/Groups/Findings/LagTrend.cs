namespace Compat.Web.Console.Groups;

/// <summary>The sums over a group's committed partitions at one time, and the usual time between its commits (0 if unknown).</summary>
internal sealed record LagReading(long TimeMs, int Partitions, long Committed, long Lag, long IntervalMs);

/// <summary>
/// Finds a group that commits, but more slowly than records arrive. Every group's lag grows between commits. The trend therefore compares
/// readings just after commits, called marks, and allows for the records of one commit interval.
/// </summary>
internal sealed record LagTrend
{
    private const long MinPeriodMs = 8000;
    private const long JitterMs = 1000;
    private const long MinGrowth = 10;

    /// <summary>A burst raises the lag at only one mark.</summary>
    private const int MinRises = 2;

    /// <summary>After this many periods without a commit, the rates are outdated.</summary>
    private const int MaxSilentPeriods = 6;

    public LagTrend(LagReading first)
    {
        Start = first;
        Mark = first;
        Last = first;
    }

    public bool IsFallingBehind => Rises >= MinRises && Last.TimeMs - Mark.TimeMs <= MaxSilentPeriods * PeriodOf(Mark);

    /// <summary>Records a second between the last two marks.</summary>
    public double ArrivalRate { get; private init; }

    /// <inheritdoc cref="ArrivalRate"/>
    public double CommitRate { get; private init; }

    /// <summary>The mark since which the lag has risen.</summary>
    private LagReading Start { get; }

    private LagReading Mark { get; init; }

    private LagReading Last { get; init; }

    /// <summary>The consecutive marks with more growth than the commit interval explains.</summary>
    private int Rises { get; init; }

    public LagTrend After(LagReading now)
    {
        bool isComparable = now.Partitions == Last.Partitions && now.Committed >= Last.Committed && now.TimeMs >= Last.TimeMs;
        if (!isComparable || now.Lag < Mark.Lag / 2)
        {
            return new LagTrend(now);
        }

        if (now.Committed == Last.Committed || now.TimeMs - Mark.TimeMs < PeriodOf(now))
        {
            return this with { Last = now };
        }

        if (now.Lag <= Mark.Lag)
        {
            return new LagTrend(now);
        }

        double seconds = (now.TimeMs - Mark.TimeMs) / 1000.0;
        double commitRate = (now.Committed - Mark.Committed) / seconds;
        double arrivalRate = commitRate + ((now.Lag - Mark.Lag) / seconds);
        double explained = Math.Max(MinGrowth, arrivalRate * (now.IntervalMs + JitterMs) / 1000);
        bool hasRisen = now.IntervalMs > 0 && now.Lag - Start.Lag > explained;
        return this with { Mark = now, Last = now, Rises = hasRisen ? Rises + 1 : 0, ArrivalRate = arrivalRate, CommitRate = commitRate };
    }

    private static long PeriodOf(LagReading reading) => Math.Max(MinPeriodMs, reading.IntervalMs - JitterMs);
}
