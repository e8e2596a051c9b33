namespace Compat.Operations.Pulling;

/// <summary>The limits for size and rate, and what has been used of them.</summary>
internal sealed class PullLimits(PullOptions options, TimeProvider time)
{
    private const int SmallestFetch = 16 << 10, LargestFetch = 1 << 20;
    private const double MaxPauseSeconds = 24 * 60 * 60;

    // A pause, for example during a failover, earns no larger burst than this.
    private const double SecondsOfCredit = 0.05;

    private readonly long _start = time.GetTimestamp();
    private double _dueSeconds;

    public long MaxBytes { get; } = options.MaxBytes;

    public long Rate { get; } = options.Rate;

    /// <summary>The bytes of the batches that were examined.</summary>
    public long Read { get; set; }

    /// <summary>The bytes of the segments.</summary>
    public long Written { get; set; }

    /// <summary>The records that were written.</summary>
    public long Records { get; set; }

    /// <summary>The partitions that share the bytes that are left.</summary>
    public int OpenPartitions { get; set; } = 1;

    /// <summary>A partition's share of the bytes that are left.</summary>
    public long Share => Math.Max(0, MaxBytes - Math.Max(Read, Written)) / OpenPartitions;

    /// <summary>The size of a fetch: a tenth of a second's bytes, and no more than what is left.</summary>
    public int FetchBytes => (int)Math.Clamp(Math.Min(Rate / 10, MaxBytes - Read), SmallestFetch, LargestFetch);

    /// <summary>One partition's part of a fetch.</summary>
    public int PartitionFetchBytes => (int)Math.Clamp(Share, SmallestFetch, FetchBytes);

    public double Seconds => time.GetElapsedTime(_start).TotalSeconds;

    /// <summary>The pause after a response, whose request was sent at the given <see cref="Seconds"/>.</summary>
    public TimeSpan PauseAfter(long bytes, double sentAt)
    {
        _dueSeconds = Math.Max(_dueSeconds, sentAt - SecondsOfCredit) + ((double)bytes / Rate);
        return TimeSpan.FromSeconds(Math.Clamp(_dueSeconds - Seconds, 0, MaxPauseSeconds));
    }
}
