namespace Compat.Brokers.Quotas;

/// <summary>
/// A token bucket (KIP-599). It refills at the quota's rate, up to one window's worth. A request may overdraw a bucket that is
/// not in debt, and later ones wait until the debt is repaid. So one large request passes, and the next does not.
/// </summary>
/// <param name="window">The time for which unused quota is kept.</param>
internal sealed class TokenBucket(TimeSpan window) : IQuotaMeter
{
    private readonly Lock _lock = new();
    private double _tokens = double.PositiveInfinity;
    private double _perSecond = 1;
    private TimeSpan _filledAt;
    private double _lastWaitMs;

    /// <summary>Takes tokens.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="amount">The number of tokens.</param>
    /// <param name="perSecond">The refill rate.</param>
    /// <param name="isStrict">Whether to refuse while the bucket is in debt.</param>
    /// <returns>Whether the tokens were taken, and the throttle time.</returns>
    public (bool IsTaken, TimeSpan Wait) Take(TimeSpan now, double amount, double perSecond, bool isStrict)
    {
        lock (_lock)
        {
            _perSecond = perSecond;
            Fill(now);
            bool isTaken = !isStrict || _tokens >= 0;
            _tokens -= isTaken ? amount : 0;

            // An accepted strict request is not throttled. The next one is.
            double wait = isStrict && isTaken ? 0 : Math.Min(ClientRate.LongestWait.TotalSeconds, Math.Max(0, -_tokens / perSecond));
            _lastWaitMs = wait * 1000;
            return (isTaken, TimeSpan.FromSeconds(wait));
        }
    }

    /// <inheritdoc/>
    public bool IsIdle(TimeSpan now)
    {
        lock (_lock)
        {
            Fill(now);
            return _tokens >= _perSecond * window.TotalSeconds;
        }
    }

    /// <inheritdoc/>
    public QuotaUse Measure(TimeSpan now)
    {
        lock (_lock)
        {
            Fill(now);
            double most = _perSecond * window.TotalSeconds;
            return new QuotaUse((most - _tokens) / window.TotalSeconds, _tokens < most ? _lastWaitMs : 0, _tokens);
        }
    }

    private void Fill(TimeSpan now)
    {
        _tokens = Math.Min(_perSecond * window.TotalSeconds, _tokens + ((now - _filledAt).TotalSeconds * _perSecond));
        _filledAt = now;
    }
}
