namespace Compat.Brokers.Quotas;

/// <summary>
/// Limits clients to a rate. As in Kafka, a burst may use the whole window except its last sample. Kafka forgets usage that is older than the window, so
/// clients that are throttled for longer start again from zero and exceed their quota. Here the excess remains as debt, which the rate pays off.
/// </summary>
/// <param name="samples">How many samples are kept.</param>
/// <param name="sample">The time that each covers.</param>
internal sealed class ClientRate(int samples, TimeSpan sample) : IQuotaMeter
{
    /// <summary>Longer than any client waits, and within the range of a timer.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    // Clients abandon a connection that is throttled for longer, and the user's next client should not inherit that debt.
    private static readonly TimeSpan MaxDebt = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Queue<Sample> _before = [];
    private readonly TimeSpan _burst = sample * Math.Max(1, samples - 1);
    private Sample _newest = Sample.None;
    private double _total;

    // The debt and the allowed rate at the last count.
    private double _debt;
    private double _perSecond;
    private TimeSpan _countedAt;

    /// <summary>Counts usage, and returns the delay that brings the rate back within the limit.</summary>
    /// <param name="now">The monotonic time.</param>
    /// <param name="amount">The usage.</param>
    /// <param name="perSecond">The allowed usage per second.</param>
    /// <param name="longestWait">The maximum result.</param>
    public TimeSpan Count(TimeSpan now, double amount, double perSecond, TimeSpan longestWait)
    {
        lock (_lock)
        {
            Add(now, amount);
            PayUntil(now, perSecond);
            _debt += amount;
            double wait = (_debt / perSecond) - _burst.TotalSeconds;
            TimeSpan result = wait <= 0 ? TimeSpan.Zero : wait >= longestWait.TotalSeconds ? longestWait : TimeSpan.FromSeconds(wait);
            _newest.WaitMs += result.TotalMilliseconds;

            // With short waits, many clients could otherwise build up a debt that lasts long after they have left.
            double longestDebt = Math.Min(MaxDebt.TotalSeconds, longestWait.TotalSeconds * samples);
            _debt = Math.Min(_debt, (longestDebt + _burst.TotalSeconds) * perSecond);
            return result;
        }
    }

    /// <summary>Records one event whose delay was computed elsewhere.</summary>
    public void Note(TimeSpan now, TimeSpan wait)
    {
        lock (_lock)
        {
            Add(now, 1);
            _newest.WaitMs += wait.TotalMilliseconds;
        }
    }

    /// <summary>Undoes the last count, for usage that did not happen.</summary>
    public void TakeBack(double amount)
    {
        lock (_lock)
        {
            _newest.Amount -= amount;
            _total -= amount;
            _debt -= amount;
        }
    }

    /// <inheritdoc/>
    public bool IsIdle(TimeSpan now)
    {
        lock (_lock)
        {
            Forget(now);
            return _newest.Start == Sample.None.Start && _debt <= (now - _countedAt).TotalSeconds * _perSecond;
        }
    }

    /// <inheritdoc/>
    public QuotaUse Measure(TimeSpan now)
    {
        lock (_lock)
        {
            Forget(now);
            if (_newest.Start == Sample.None.Start)
            {
                return default;
            }

            long counts = _newest.Counts + _before.Sum(each => each.Counts);
            double waitMs = _newest.WaitMs + _before.Sum(each => each.WaitMs);
            return new QuotaUse(_total / Math.Max(sample.TotalSeconds, WindowAt(now).TotalSeconds), waitMs / Math.Max(1, counts));
        }
    }

    private void PayUntil(TimeSpan now, double perSecond)
    {
        _debt = Math.Max(0, _debt - ((now - _countedAt).TotalSeconds * _perSecond));
        if (perSecond < _perSecond)
        {
            // Usage that a higher quota allowed must not throttle the client for longer under a lower one.
            _debt *= perSecond / _perSecond;
        }

        (_countedAt, _perSecond) = (now, perSecond);
    }

    private void Add(TimeSpan now, double amount)
    {
        Forget(now);
        if (_newest.Start == Sample.None.Start)
        {
            _newest = new Sample { Start = now };
        }
        else if (now - _newest.Start >= sample)
        {
            _before.Enqueue(_newest);
            _newest = new Sample { Start = now };
        }

        _newest.Amount += amount;
        _newest.Counts++;
        _total += amount;
    }

    private TimeSpan WindowAt(TimeSpan now)
    {
        TimeSpan covered = now - (_before.TryPeek(out Sample oldest) ? oldest.Start : _newest.Start);
        int missing = samples - 1 - (int)(covered / sample);
        return covered + (sample * Math.Max(0, missing));
    }

    private void Forget(TimeSpan now)
    {
        TimeSpan window = sample * samples;
        while (_before.TryPeek(out Sample oldest) && now - oldest.Start >= window)
        {
            _total -= _before.Dequeue().Amount;
        }

        if (_newest.Start != Sample.None.Start && now - _newest.Start >= window)
        {
            // A reset avoids the rounding errors that subtraction would accumulate.
            _total = 0;
            _newest = Sample.None;
        }
    }

    private struct Sample
    {
        public static readonly Sample None = new() { Start = TimeSpan.MinValue };

        public TimeSpan Start;
        public double Amount;
        public double WaitMs;
        public long Counts;
    }
}
