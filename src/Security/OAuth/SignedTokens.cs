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
        if (fitting.Count == 0)
        {
            return TokenVerdict.Refuse(keys.Problem ?? "its token is signed with a key that the identity provider does not list");
        }

        if (!fitting.Any(key => key.HasSigned(read, algorithm)))
        {
            return TokenVerdict.Refuse("the signature of its token is wrong");
        }

        return CheckClaims(read);
    }

    private TokenVerdict CheckClaims(WebToken token)
    {
        string? user = token.Text(config.SubjectClaim)?.Trim();
        string? problem = FindTimeProblem(token) ?? FindIdentityProblem(token, user);
        if (problem is not null)
        {
            return TokenVerdict.Refuse($"its token is rejected: {problem}");
        }

        return new TokenVerdict(user, token.Time("exp")!.Value);
    }

    private string? FindTimeProblem(WebToken token)
    {
        DateTimeOffset now = time.GetUtcNow();
        if (token.Time("exp") is not { } end)
        {
            return "it has no expiry time (exp)";
        }

        if (token.Time("iat") is not { } begin)
        {
            return "it has no issue time (iat)";
        }

        if (now - config.ClockSkew >= end)
        {
            return "it has expired";
        }

        if (end < begin)
        {
            return "it expires before its issue time";
        }

        // The negation also refuses a claim that is not a time.
        if (token.Has("nbf") && !(token.Time("nbf") <= now + config.ClockSkew))
        {
            return "it is not valid yet";
        }

        return null;
    }

    private string? FindIdentityProblem(WebToken token, string? user)
    {
        if (config.Issuer is not null && token.Text("iss") != config.Issuer)
        {
            return "it is not from sasl.oauthbearer.expected.issuer";
        }

        if (config.Audiences.Count > 0 && token.Texts("aud")?.Any(config.Audiences.Contains) != true)
        {
            return "it is not for one of sasl.oauthbearer.expected.audience";
        }

        string typeClaim = token.Has("typ") ? "typ" : "token_type";
        if (config.TokenType is not null && token.Text(typeClaim) != config.TokenType)
        {
            return "its type is not sasl.oauthbearer.expected.token.type";
        }

        if (string.IsNullOrEmpty(user))
        {
            return $"its claim {config.SubjectClaim} names no user";
        }

        if (!IsScope(token.Texts(config.ScopeClaim) ?? []))
        {
            return $"its claim {config.ScopeClaim} has an empty or repeated value";
        }

        return null;
    }

    private static bool IsScope(IReadOnlyList<string> scope) => scope.All(value => !string.IsNullOrWhiteSpace(value)) && scope.Select(value => value.Trim()).Distinct().Count() == scope.Count;
}
