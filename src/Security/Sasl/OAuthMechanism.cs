using System.Text;
using Compat.Security.Configuration;
using Compat.Security.OAuth;

namespace Compat.Security.Sasl;

/// <summary>OAUTHBEARER (RFC 7628, KIP-255): the client presents a token that identifies it.</summary>
public sealed class OAuthMechanism(ITokenCheck check) : ISaslMechanism
{
    /// <inheritdoc/>
    public string Name => OAuthConfig.Mechanism;

    /// <inheritdoc/>
    public ISaslExchange Begin() => new Exchange(check);

    private sealed class Exchange(ITokenCheck check) : ISaslExchange
    {
        private string? _error;

        public async ValueTask<SaslReply> AnswerAsync(ReadOnlyMemory<byte> message)
        {
            // The client first acknowledges an error message, and only then does the login fail.
            if (_error is not null)
            {
                return SaslReply.Refuse(_error);
            }

            if (OAuthMessage.TryRead(message.Span) is not { } shown)
            {
                return SaslReply.Refuse($"Authentication failed during authentication due to invalid credentials with SASL mechanism {OAuthConfig.Mechanism}");
            }

            TokenVerdict verdict = await check.CheckAsync(shown.Token);
            if (verdict.User is null)
            {
                _error = verdict.MissingScope is { } scope
                    ? Encoding.UTF8.GetString(JsonText.WriteObject(json =>
                    {
                        json.WriteString("status", "insufficient_scope");
                        json.WriteString("scope", scope);
                    }))
                    : """{"status":"invalid_token"}""";
                return new SaslReply(Encoding.UTF8.GetBytes(_error), Doubt: verdict.Problem);
            }

            return shown.AuthorizationId is null || shown.AuthorizationId == verdict.User
                ? new SaslReply(default, verdict.User, Until: verdict.Until)
                : SaslReply.Refuse("Authentication failed: Client requested an authorization id that is different from the token's principal name");
        }
    }
}
