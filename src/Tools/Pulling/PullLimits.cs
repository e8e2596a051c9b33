using System.Globalization;
using Compat.Tools.Framework;

namespace Compat.Tools.Pulling;

/// <summary>The limits for size and rate, and what has been used of them.</summary>
internal sealed class PullLimits(ParsedArguments arguments, TimeProvider time)
{
    private const int SmallestFetch = 16 << 10, LargestFetch = 1 << 20;

    // A pause, for example during a failover, earns no larger burst than this.
    private const double SecondsOfCredit = 0.05;

    private readonly long _start = time.GetTimestamp();
    private double _dueSeconds;

    public long MaxBytes { get; } = SizeOf(arguments, "max-bytes");

    public long Rate { get; } = SizeOf(arguments, "rate");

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

    public static string Text(long bytes) => bytes switch
    {
        >= 1_000_000_000 => $"{JavaText.Fixed(bytes / 1e9, 1)} GB",
        >= 1_000_000 => $"{JavaText.Fixed(bytes / 1e6, 1)} MB",
        >= 1_000 => $"{JavaText.Fixed(bytes / 1e3, 1)} kB",
        _ => $"{bytes} bytes",
    };

    /// <summary>The pause after a response, whose request was sent at the given <see cref="Seconds"/>.</summary>
    public TimeSpan PauseAfter(long bytes, double sentAt)
    {
        _dueSeconds = Math.Max(_dueSeconds, sentAt - SecondsOfCredit) + ((double)bytes / Rate);
        return TimeSpan.FromSeconds(Math.Clamp(_dueSeconds - Seconds, 0, TimeSpan.SecondsPerDay));
    }

    private static long SizeOf(ParsedArguments arguments, string option)
    {
        string text = arguments.Text(option)!, size = text.ToUpperInvariant().Replace("/S", "", StringComparison.Ordinal).TrimEnd('B');
        bool isBinary = size is [.., 'K' or 'M' or 'G' or 'T', 'I'];
        size = isBinary ? size[..^1] : size;
        int power = size is [.., var unit] ? "KMGT".IndexOf(unit, StringComparison.Ordinal) + 1 : 0;
        return double.TryParse(power > 0 ? size[..^1] : size, NumberStyles.AllowDecimalPoint | NumberStyles.AllowTrailingWhite, CultureInfo.InvariantCulture, out double number)
            && number * Math.Pow(isBinary ? 1024 : 1000, power) is >= 1 and < 1e18 and var bytes
            ? (long)bytes
            : throw new UsageException($"--{option} needs a size such as 500kB, 20MB or 1GB, not {text}");
    }
}
