namespace Compat.Brokers.Quotas;

/// <summary>What somebody has used of a quota.</summary>
internal interface IQuotaMeter
{
    /// <summary>Whether nothing was counted for so long that nothing is known any more.</summary>
    bool IsIdle(TimeSpan now);

    /// <summary>What is shown of it.</summary>
    QuotaUse Measure(TimeSpan now);
}

/// <summary>What a meter shows.</summary>
/// <param name="PerSecond">What was used, a second.</param>
/// <param name="WaitMs">The average wait that followed from it, in milliseconds.</param>
/// <param name="Tokens">What may still be used at once, where that is kept.</param>
internal readonly record struct QuotaUse(double PerSecond, double WaitMs, double? Tokens = null);

/// <summary>What the meter of one user or client shows.</summary>
internal sealed record MeterReading(QuotaKey Key, QuotaUse Use);
