using Compat.Platform;
using Compat.Security.Sasl;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Brokers.Security;

/// <summary>
/// One login of a client, from the choice of a mechanism to the proof. It is the same before the first request of a connection and when a living
/// one is proved again.
/// </summary>
/// <param name="server">The listener's mechanisms.</param>
/// <param name="former">Who the client was so far, and has to be again; null if nobody.</param>
internal sealed class SaslConversation(SaslServer server, Principal? former)
{
    private ISaslExchange? _exchange;

    /// <summary>Who the client is, once it is proved.</summary>
    public Principal? Principal { get; private set; }

    /// <summary>The delegation token by which it has proved itself; null if by something else.</summary>
    public string? TokenId { get; private set; }

    /// <summary>How long the login holds; null if for as long as the connection.</summary>
    public TimeSpan? Session { get; private set; }

    /// <summary>Why the client was refused; null if it was not. Fit for the log.</summary>
    public string? Refusal { get; private set; }

    /// <summary>Why the client will be refused, as it knows already; null if nothing is wrong. Fit for the log.</summary>
    public string? Doubt { get; private set; }

    /// <summary>Chooses a mechanism. A refusal is held back.</summary>
    public async ValueTask<SaslHandshakeResponse> ChooseAsync(string mechanism)
    {
        _exchange = server.Find(mechanism)?.Begin();
        if (_exchange is not null)
        {
            return new SaslHandshakeResponse { Mechanisms = server.Names };
        }

        Refusal = $"it wants a SASL mechanism that is not one of {string.Join(", ", server.Names)}";
        await server.HoldBackAsync();
        return new SaslHandshakeResponse { ErrorCode = ErrorCode.UnsupportedSaslMechanism, Mechanisms = server.Names };
    }

    /// <summary>Takes the next message of the client. A refusal is held back.</summary>
    public async ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message)
    {
        // On a living connection a request may be much larger than before the login.
        SaslReply reply = message.Length <= server.MaxReceiveBytes
            ? await _exchange!.AnswerAsync(message)
            : SaslReply.Refuse($"Authentication failed: a message has more than {server.MaxReceiveBytes} bytes");
        Doubt = reply.Doubt ?? Doubt;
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
            Refusal = Doubt ?? reply.Refusal;
            await server.HoldBackAsync();
        }

        return reply;
    }

    /// <summary>Takes a SaslAuthenticate request.</summary>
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
}
