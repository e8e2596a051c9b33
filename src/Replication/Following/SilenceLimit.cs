namespace Compat.Replication.Following;

/// <summary>
/// How long a leader may be silent before the follower replaces the connection. When only the link between two brokers was cut, no broker is
/// fenced, and TCP may need as long again as the cut lasted until the old connection works. A new one costs little. But a leader whose disk is slow
/// must not get the same request again and again, so the next limit is twice the time that the last answer took, or twice the limit that it missed.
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
