namespace Compat.Security.Tls;

/// <summary>
/// Counts who encrypts or decrypts for a connection just now. The runtime keeps these two apart, but not the message that ends TLS, and the library
/// beneath it may only do one thing at a time for a connection. So that message is made when nobody is at work, and nobody begins after it.
/// </summary>
internal sealed class TlsUse
{
    // Far enough from 0 that those who leave later do not reach it.
    private const int Ended = int.MinValue / 2;

    private int _users;

    /// <summary>Begins to use it.</summary>
    /// <exception cref="IOException">It has ended.</exception>
    public void Enter()
    {
        if (Interlocked.Increment(ref _users) <= 0)
        {
            throw new IOException("the connection was ended");
        }
    }

    /// <summary>Called after each <see cref="Enter"/>, also after one that failed.</summary>
    public void Leave() => Interlocked.Decrement(ref _users);

    /// <summary>Ends it, if nobody uses it.</summary>
    public bool TryEnd() => Interlocked.CompareExchange(ref _users, Ended, 0) == 0;
}
