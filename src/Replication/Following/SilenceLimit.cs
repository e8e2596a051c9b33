namespace Compat.Replication.Following;

/// <summary>
/// How long a leader may be silent before the follower reconnects. If only the link between two brokers was cut, neither is fenced, and
/// TCP's backoff may stall the old connection for as long again as the outage. Reconnecting is cheap, but a leader with a slow disk must
/// not get the same request repeatedly. So the next limit is twice the duration of the last response, or twice the limit that expired.
/// </summary>
internal sealed class SilenceLimit(ReplicaFetchOptions options)
{
    // An overloaded machine may not run a process for a second or two.
    private const int Margin = 2500;

    private long _lastMs;

    /// <summary>How long the next fetch may go without a single byte of its response.</summary>
    public long Ms => Math.Min(Math.Max(2 * _lastMs, (long)options.MaxWaitMs + Margin), options.SocketTimeoutMs);

    /// <summary>A fetch was answered.</summary>
    public void OnAnswer(long tookMs) => _lastMs = tookMs;

    /// <summary>A fetch timed out.</summary>
    public void OnSilence() => _lastMs = Ms;
}
