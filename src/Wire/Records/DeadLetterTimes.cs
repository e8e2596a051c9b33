namespace Compat.Wire.Records;

/// <summary>The constants shared by the broker's dead-letter writer and the redrive tool.</summary>
public static class DeadLetterTimes
{
    /// <summary>How far a producer's clock may be ahead of the broker's for redrive to find its records.</summary>
    public const int ClockSkewMs = 60_000;
}
