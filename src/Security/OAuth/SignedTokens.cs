using Compat.Security.Configuration;

namespace Compat.Security.OAuth;

/// <summary>Accepts tokens that an identity provider has signed for this cluster (KIP-768).</summary>
internal sealed class SignedTokens(OAuthConfig config, IKeySource keys, TimeProvider time) : ITokenCheck
{
    private static readonly string Known = string.Join(", ", SigningAlgorithm.All.Select(algorithm => algorithm.Name));

    public async ValueTask<TokenVerdict> CheckAsync(string token)
    {
        if (WebToken.TryRead(token) is not { } read)
        {
            return TokenVerdict.Refuse("its token is not a JSON web token");
        }

        if (SigningAlgorithm.Find(read.Algorithm) is not { } algorithm || read.HasCriticalHeaders)
        {
            return TokenVerdict.Refuse($"its token is not signed by one of {Known}");
        }

        IReadOnlyList<SigningKey> fitting = await keys.FindAsync(read, algorithm);
        return fitting.Count == 0 ? TokenVerdict.Refuse(keys.Problem ?? "its token is signed with a key that the identity provider does not list")
            : !fitting.Any(key => key.HasSigned(read, algorithm)) ? TokenVerdict.Refuse("the signature of its token is wrong")
            : CheckClaims(read);
    }

    private TokenVerdict CheckClaims(WebToken token)
    {
        DateTimeOffset now = time.GetUtcNow();
        string? user = token.Text(config.SubjectClaim)?.Trim();
        string? problem = token.Time("exp") is not { } end ? "it has no expiry time (exp)"
            : token.Time("iat") is not { } begin ? "it has no issue time (iat)"
            : now - config.ClockSkew >= end ? "it has expired"
            : end < begin ? "it expires before its issue time"
            : token.Has("nbf") && !(token.Time("nbf") <= now + config.ClockSkew) ? "it is not valid yet"
            : config.Issuer is not null && token.Text("iss") != config.Issuer ? "it is not from sasl.oauthbearer.expected.issuer"
            : config.Audiences.Count > 0 && token.Texts("aud")?.Any(config.Audiences.Contains) != true ? "it is not for one of sasl.oauthbearer.expected.audience"
            : config.TokenType is not null && token.Text(token.Has("typ") ? "typ" : "token_type") != config.TokenType ? "its type is not sasl.oauthbearer.expected.token.type"
            : string.IsNullOrEmpty(user) ? $"its claim {config.SubjectClaim} names no user"
            : !IsScope(token.Texts(config.ScopeClaim) ?? []) ? $"its claim {config.ScopeClaim} has an empty or repeated value"
            : null;
        return problem is null ? new TokenVerdict(user, token.Time("exp")!.Value) : TokenVerdict.Refuse($"its token is rejected: {problem}");
    }

    private static bool IsScope(IReadOnlyList<string> scope) => scope.All(value => !string.IsNullOrWhiteSpace(value)) && scope.Select(value => value.Trim()).Distinct().Count() == scope.Count;
}
