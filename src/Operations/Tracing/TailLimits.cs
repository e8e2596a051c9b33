namespace Compat.Operations.Tracing;

/// <summary>How much a <see cref="TailReader"/> reads.</summary>
/// <param name="OffsetsPerPartition">The offsets before the end of each partition.</param>
/// <param name="Bytes">The size of all records that it reads, without compression.</param>
/// <param name="Time">The time for all its requests.</param>
public sealed record TailLimits(long OffsetsPerPartition, long Bytes, TimeSpan Time)
{
    internal const long Megabyte = 1_000_000;

    /// <summary>For a search that only adds to the report of a failure.</summary>
    public static TailLimits AfterFailure { get; } = new(1000, 32 * Megabyte, TimeSpan.FromSeconds(5));

    /// <summary>For a search that the user has asked for.</summary>
    public static TailLimits OfTrace { get; } = new(1_000_000, 2000 * Megabyte, TimeSpan.FromSeconds(30));
}
