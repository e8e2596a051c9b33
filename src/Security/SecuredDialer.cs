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
    Func<IByteChannel, string, CancellationToken, ValueTask<(CloseReason? Problem, IRenewableLogin? Login)>>? logIn) : IChannelDialer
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
        CloseReason? problem = null;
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
            problem = CloseReason.Other(e.Message);
        }

        if (problem is null)
        {
            return new DialResult(channel, null, login);
        }

        channel.Dispose();
        return cancellation.IsCancellationRequested
            ? new DialResult(null, "no answer in time")
            : new DialResult(null, problem.Text) { Cause = problem.Kind };
    }
}
