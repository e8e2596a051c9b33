using Compat.Platform.Network;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>One SASL exchange, from the choice of a mechanism to its result. The first login and reauthentication both use it.</summary>
/// <param name="server">The listener's mechanisms.</param>
/// <param name="former">The current principal, which a reauthentication must keep; null for the first login.</param>
internal sealed class SaslConversation(SaslServer server, Principal? former)
{
    private ISaslExchange? _exchange;

    /// <summary>The authenticated principal; null until the exchange succeeds.</summary>
    public Principal? Principal { get; private set; }

    /// <summary>The delegation token that the client used; null for other credentials.</summary>
    public string? TokenId { get; private set; }

    /// <summary>The session's lifetime; null if it does not expire.</summary>
    public TimeSpan? Session { get; private set; }

    /// <summary>The reason for rejecting the client, safe to log; null if it was not rejected.</summary>
    public CloseReason? Refusal { get; private set; }

    /// <summary>The reason for a rejection that the client has been sent but has not yet acknowledged, safe to log; otherwise null.</summary>
    public CloseReason? Doubt { get; private set; }

    /// <summary>Chooses a mechanism. A rejection is delayed.</summary>
    public async ValueTask<SaslHandshakeResponse> ChooseAsync(string mechanism)
    {
        _exchange = server.Find(mechanism)?.Begin();
        if (_exchange is not null)
        {
            return new SaslHandshakeResponse { Mechanisms = server.Names };
        }

        Refusal = Failure(CloseKind.UnsupportedMechanism, $"it requested a SASL mechanism other than {string.Join(", ", server.Names)}");
        await server.DelayRejectionAsync();
        return new SaslHandshakeResponse { ErrorCode = ErrorCode.UnsupportedSaslMechanism, Mechanisms = server.Names };
    }

    /// <summary>Processes the client's next message. A rejection is delayed.</summary>
    public async ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message)
    {
        // After the first login, the connection's own limit on requests is much larger.
        SaslReply reply = message.Length <= server.MaxReceiveBytes
            ? await _exchange!.AnswerAsync(message)
            : SaslReply.Refuse($"Authentication failed: a message has more than {server.MaxReceiveBytes} bytes");
        Doubt = reply.Doubt is { } doubt ? Failure(CloseKind.WrongCredentials, doubt) : Doubt;
        if (reply.User is { } user)
        {
            var principal = new Principal(Principal.Anonymous.Type, user);
            if (former is null || former == principal)
            {
                Principal = principal;
                Session = server.SessionOf(user, reply.Until);
                TokenId = reply.TokenId;
                return reply;
            }

            reply = SaslReply.Refuse($"Cannot change principals during re-authentication from {former.Type}.{former.Name}: {principal.Type}.{principal.Name}");
        }

        if (reply.Refusal is not null)
        {
            Refusal = Doubt ?? Failure(CloseKind.WrongCredentials, reply.Refusal);
            await server.DelayRejectionAsync();
        }

        return reply;
    }

    /// <summary>Processes a SaslAuthenticate request.</summary>
    public async ValueTask<SaslAuthenticateResponse> AnswerAsync(SaslAuthenticateRequest request)
    {
        SaslReply reply = await AnswerAsync(request.AuthBytes);
        return reply.Refusal is { } refusal
            ? new SaslAuthenticateResponse { ErrorCode = ErrorCode.SaslAuthenticationFailed, ErrorMessage = refusal }
            : new SaslAuthenticateResponse
            {
                ErrorMessage = "",
                AuthBytes = reply.Message,
                SessionLifetimeMs = (long)(Session ?? TimeSpan.Zero).TotalMilliseconds,
            };
    }

    private static CloseReason Failure(CloseKind kind, string cause) => new(kind, SaslReply.FailurePrefix + cause);
}
