namespace Compat.Tools.Producing;

/// <summary>A poll that saw a new commit.</summary>
/// <param name="Seconds">The time since the start of the load.</param>
/// <param name="Sent">The offsets that the load has added.</param>
/// <param name="Committed">The offsets that the group has advanced.</param>
/// <param name="Lag">The lag that commits have left, without the records that only wait for the next commit.</param>
/// <param name="IsSending">Whether the load was still running.</param>
internal sealed record CommitSample(double Seconds, long Sent, long Committed, long Lag, bool IsSending);

/// <summary>The observed commits of a group, and the rate and the trend that they show.</summary>
internal sealed class CommitSeries
{
    public const int MinCommits = 3;

    private const int MaxSamples = 4096;
    private const double CommitJitterSeconds = 1;

    // Growth is certain only if it exceeds all three: a count, a share of the records sent meanwhile, and the records of a moment.
    private const int NoiseRecords = 5;
    private const double NoiseShare = 0.05;
    private const double NoiseSeconds = 0.5;

    private List<CommitSample> _samples = [];
    private long _seen;
    private long _stride = 1;

    /// <summary>The seconds after which a group with this commit interval should have committed again.</summary>
    public static double OverdueAfter(double interval) => (2 * interval) + CommitJitterSeconds;

    /// <summary>A long run keeps evenly spaced samples.</summary>
    public void Add(CommitSample sample)
    {
        if (_seen % _stride == 0)
        {
            _samples.Add(sample);
        }

        _seen++;
        if (_samples.Count == MaxSamples)
        {
            _samples = [.. _samples.Where((_, index) => index % 2 == 0)];
            _stride *= 2;
        }
    }

    /// <summary>Records a second; null for too few commits. A commit after the group ran out of records would lower the rate.</summary>
    public double? FindRate()
    {
        List<CommitSample> busy = _samples.FindAll(sample => sample.IsSending || sample.Lag > 0);
        return busy.Count < MinCommits ? null : (busy[^1].Committed - busy[0].Committed) / (busy[^1].Seconds - busy[0].Seconds);
    }

    /// <summary>Whether the last third of the commits all left more lag than the first third usually did; null if that is unclear.</summary>
    /// <param name="backlog">The lag before the load. Commits reveal it partition by partition, which is no growth.</param>
    public bool? FindGrowth(long backlog)
    {
        int whileSending = _samples.Count(sample => sample.IsSending);
        if (_samples.Count < MinCommits || whileSending < MinCommits - 1)
        {
            return null;
        }

        // A short run also uses the first commit after the load. Its lag is a lower bound of the lag at the end.
        List<CommitSample> samples = _samples.GetRange(0, Math.Max(whileSending, MinCommits));
        int third = samples.Count / 3;
        CommitSample early = samples.Take(third).OrderBy(sample => sample.Lag).ElementAt((third - 1) / 2);
        List<CommitSample> late = [.. samples.TakeLast(Math.Max(third, 2))];
        if (late.TrueForAll(sample => HasRisen(early, sample) && IsLargeShare(early, sample)) && late.Exists(sample => sample.Lag > backlog))
        {
            return true;
        }

        // Growth that is too small or too late to be certain must not be denied either.
        long earlyPeak = samples.Take(third).Max(sample => sample.Lag);
        bool staysHigher = late.TrueForAll(sample => sample.Lag > earlyPeak + NoiseRecords);
        bool endsHigher = _samples.Skip(whileSending - 1).Take(2).Any(sample => HasRisen(early, sample));
        return staysHigher || endsHigher || IsOverdue(whileSending) ? null : false;
    }

    private static bool HasRisen(CommitSample early, CommitSample late) =>
        late.Lag - early.Lag > Math.Max(NoiseRecords, NoiseSeconds * late.Sent / late.Seconds);

    private static bool IsLargeShare(CommitSample early, CommitSample late) => late.Lag - early.Lag > NoiseShare * (late.Sent - early.Sent);

    /// <summary>A group that pauses leaves no samples of its lag.</summary>
    private bool IsOverdue(int index) =>
        index < _samples.Count && GapBefore(index) > OverdueAfter(Enumerable.Range(1, index - 1).Max(GapBefore));

    private double GapBefore(int index) => _samples[index].Seconds - _samples[index - 1].Seconds;
}
