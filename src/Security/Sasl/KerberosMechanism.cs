using Compat.Security.Kerberos;

namespace Compat.Security.Sasl;

/// <summary>GSSAPI (RFC 4752): the client presents a Kerberos ticket for this broker's principal.</summary>
/// <param name="own">The broker's principal and keys.</param>
/// <param name="userOf">The user of a client's principal; null if it has none.</param>
public sealed class KerberosMechanism(KerberosIdentity own, Func<string, string?> userOf) : ISaslMechanism
{
    /// <inheritdoc/>
    public string Name => KerberosIdentity.Mechanism;

    /// <inheritdoc/>
    public ISaslExchange Begin() => new Exchange(new KerberosContext(own), userOf);

    private sealed class Exchange(KerberosContext context, Func<string, string?> userOf) : ISaslExchange
    {
        private const int MaxReasonLength = 500;

        private bool _hasOfferedLayer;

        public ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message)
        {
            SaslReply reply;
            try
            {
                string? obstacle = context.IsClosed ? "its login has ended" : KerberosIdentity.MissingLibrary;
                reply = obstacle is null ? Answer(message.Span) : Refuse(obstacle);
            }
            catch (KerberosException e)
            {
                reply = Refuse(e.Message);
            }

            if ((reply.User ?? reply.Refusal) is not null)
            {
                context.Dispose();
            }

            return new(reply);
        }

        // The reason may contain a client-supplied name of any length.
        private static SaslReply Refuse(string reason) => new(
            default,
            Refusal: $"Authentication failed during authentication due to invalid credentials with SASL mechanism {KerberosIdentity.Mechanism}",
            Doubt: $"Kerberos: {reason[..Math.Min(reason.Length, MaxReasonLength)]}");

        private SaslReply Answer(ReadOnlySpan<byte> message)
        {
            // The client acknowledges the last token with an empty message.
            if (!context.IsEstablished && context.Accept(message) is var token && (token.Length > 0 || !context.IsEstablished))
            {
                return new SaslReply(token);
            }

            if (!_hasOfferedLayer)
            {
                _hasOfferedLayer = true;
                return new SaslReply(context.WriteLayer());
            }

            // As in Kafka, the user follows from the ticket, whichever authorization id the client asks for.
            if (context.ReadLayers(message) != KerberosContext.NoSecurityLayer)
            {
                return Refuse("it requests a security layer; use SASL_SSL for encryption");
            }

            if (userOf(context.Client!) is { } user)
            {
                return new SaslReply(default, user);
            }

            return Refuse($"no rule of sasl.kerberos.principal.to.local.rules gives {context.Client} a user name");
        }
    }
}
