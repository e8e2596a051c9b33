namespace Compat.Wire.Records;

/// <summary>What the broker that writes dead letters and the tool that reads them agree on.</summary>
public static class DeadLetterTimes
{
    /// <summary>How far a producer's clock may be ahead of the broker's for redrive to find its records.</summary>
    public const int ClockSkewMs = 60_000;
}
