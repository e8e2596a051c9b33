namespace Compat.Brokers.Quotas;

/// <summary>Tracks the usage of one quota.</summary>
internal interface IQuotaMeter
{
    /// <summary>Whether all recorded usage has expired.</summary>
    bool IsIdle(TimeSpan now);

    /// <summary>The current values for metrics.</summary>
    QuotaUse Measure(TimeSpan now);
}

/// <summary>The values of a meter.</summary>
/// <param name="PerSecond">The usage per second.</param>
/// <param name="WaitMs">The average throttle time in milliseconds.</param>
/// <param name="Tokens">The remaining burst; null unless the meter is a token bucket.</param>
internal readonly record struct QuotaUse(double PerSecond, double WaitMs, double? Tokens = null);

/// <summary>The meter values of one user or client.</summary>
internal sealed record MeterReading(QuotaKey Key, QuotaUse Use);
