using Compat.Platform.Network;
using Compat.Security.Sasl;
using Compat.Security.Tls;

namespace Compat.Security;

/// <summary>Protects the connections of a dialer: first the TLS handshake, then the SASL login.</summary>
/// <param name="dialer">Opens the connections.</param>
/// <param name="tls">The certificates; null for no encryption.</param>
/// <param name="logIn">Logs in at a host, as <see cref="SaslClient.LogInAsync"/> does; null for no login.</param>
public sealed class SecuredDialer(
    IChannelDialer dialer,
    TlsSettings? tls,
    Func<IByteChannel, string, CancellationToken, ValueTask<(string? Problem, IRenewableLogin? Login)>>? logIn) : IChannelDialer
{
    /// <inheritdoc/>
    public async ValueTask<DialResult> DialAsync(string host, int port, CancellationToken cancellation)
    {
        DialResult dialled = await dialer.DialAsync(host, port, cancellation);
        if (dialled.Channel is not { } channel)
        {
            return dialled;
        }

        using CancellationTokenRegistration tooLate = cancellation.Register(channel.Abort);
        string? problem = null;
        IRenewableLogin? login = null;
        try
        {
            if (tls is not null)
            {
                var encrypted = new TlsChannel(channel, tls);
                channel = encrypted;
                problem = await encrypted.ConnectAsync(host);
            }

            if (problem is null && logIn is not null)
            {
                (problem, login) = await logIn(channel, host, cancellation);
            }
        }
        catch (Exception e)
        {
            // No failure may leave the connection open.
            problem = e.Message;
        }

        if (problem is null)
        {
            return new DialResult(channel, null, login);
        }

        channel.Dispose();
        return new DialResult(null, cancellation.IsCancellationRequested ? "no answer in time" : problem);
    }
}
