namespace Compat.Security.Tls;

/// <summary>
/// Counts a connection's running encryptions and decryptions. The runtime serializes these two but not close_notify, and the TLS library
/// allows one operation per connection at a time. So close_notify is created only when the count is zero, and no operation starts after it.
/// </summary>
internal sealed class TlsUse
{
    // Far enough from 0 that later increments cannot reach it.
    private const int Ended = int.MinValue / 2;

    private int _users;

    /// <summary>Starts an operation.</summary>
    /// <exception cref="IOException">The connection has ended.</exception>
    public void Enter()
    {
        if (Interlocked.Increment(ref _users) <= 0)
        {
            throw new IOException("the connection was ended");
        }
    }

    /// <summary>Called after each <see cref="Enter"/>, also after one that failed.</summary>
    public void Leave() => Interlocked.Decrement(ref _users);

    /// <summary>Ends the connection's use of TLS if no operation is running.</summary>
    public bool TryEnd() => Interlocked.CompareExchange(ref _users, Ended, 0) == 0;
}
