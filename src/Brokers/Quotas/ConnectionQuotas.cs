using System.Collections.Concurrent;
using System.Net;
using Compat.Brokers.Transport;

namespace Compat.Brokers.Quotas;

/// <summary>
/// Enforces max.connection.creation.rate for the broker and each listener, and the quotas of IP addresses (KIP-612). A listener over its rate delays accepting.
/// A connection from an address over its quota is accepted and closed after a delay, so that the client does not retry immediately.
/// </summary>
/// <param name="quotas">The quotas of addresses.</param>
/// <param name="limits">The current settings.</param>
/// <param name="time">The clock.</param>
/// <param name="windows">The measurement windows.</param>
internal sealed class ConnectionQuotas(QuotaTable quotas, Func<ConnectionLimits> limits, TimeProvider time, QuotaWindows windows) : IConnectionQuota
{
    private readonly ClientRate _ofBroker = new(windows.Samples, windows.Sample);
    private readonly ConcurrentDictionary<string, ClientRate> _ofListeners = new();
    private readonly ConcurrentDictionary<string, ClientRate> _delayed = new();
    private readonly ConcurrentDictionary<string, ClientRate> _closed = new();
    private readonly MeterTable<IPAddress, ClientRate> _ofAddresses = new(() => new ClientRate(windows.Samples, windows.Sample), time, windows.Sample);

    /// <inheritdoc/>
    public TimeSpan CountOfListener(string listenerName)
    {
        ConnectionLimits current = limits();
        TimeSpan now = time.GetElapsedTime(0);
        TimeSpan wait = listenerName == current.ProtectedListener ? TimeSpan.Zero : _ofBroker.Count(now, 1, current.MaxConnectionRate, windows.Sample);
        TimeSpan ofListener = RateOf(_ofListeners, listenerName)
            .Count(now, 1, current.MaxConnectionRateByListener.GetValueOrDefault(listenerName, int.MaxValue), windows.Sample);
        wait = wait > ofListener ? wait : ofListener;
        RateOf(_delayed, listenerName).Note(now, wait);
        return wait;
    }

    /// <inheritdoc/>
    public TimeSpan CountOfAddress(string listenerName, IPAddress address)
    {
        if (quotas.Find(address) is not { } limit)
        {
            return TimeSpan.Zero;
        }

        TimeSpan now = time.GetElapsedTime(0);
        ClientRate rate = _ofAddresses.Get(address, IPAddress.None);
        TimeSpan wait = rate.Count(now, 1, limit, windows.Sample);
        if (wait > TimeSpan.Zero)
        {
            // A rejected connection does not count, or an address that keeps retrying would never be accepted.
            rate.TakeBack(1);
            RateOf(_closed, listenerName).Note(now, wait);
        }

        return wait;
    }

    /// <summary>A listener's rates and delays of accepted connections, and of those that an address quota closed.</summary>
    public (QuotaUse Accepted, QuotaUse Closed) Measure(string listenerName)
    {
        TimeSpan now = time.GetElapsedTime(0);
        return (RateOf(_delayed, listenerName).Measure(now), RateOf(_closed, listenerName).Measure(now));
    }

    private ClientRate RateOf(ConcurrentDictionary<string, ClientRate> rates, string listenerName) =>
        rates.GetOrAdd(listenerName, _ => new ClientRate(windows.Samples, windows.Sample));
}
