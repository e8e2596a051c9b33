using System.Globalization;

namespace Compat.Security.OAuth;

/// <summary>
/// Takes tokens that nobody has signed, so that every client is whoever it says: for tests, as Apache Kafka does without an identity provider. The options
/// are those of the login module.
/// </summary>
internal sealed class UnsecuredTokens : ITokenCheck
{
    private const string Prefix = "unsecuredValidator";

    private readonly TimeProvider _time;
    private readonly string _userClaim;
    private readonly string _scopeClaim;
    private readonly string[] _scope;
    private readonly TimeSpan _clockSkew;

    /// <exception cref="FormatException">An option has a value that it cannot have.</exception>
    public UnsecuredTokens(IReadOnlyDictionary<string, string> options, TimeProvider time)
    {
        string? Option(string name) => options.GetValueOrDefault(Prefix + name)?.Trim() is { Length: > 0 } value ? value : null;
        _time = time;
        _userClaim = Option("PrincipalClaimName") ?? "sub";
        _scopeClaim = Option("ScopeClaimName") ?? "scope";
        _scope = Words(Option("RequiredScope") ?? "");
        _clockSkew = int.TryParse(Option("AllowableClockSkewMs") ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int skewMs)
            ? TimeSpan.FromMilliseconds(skewMs)
            : throw new FormatException($"{Prefix}AllowableClockSkewMs is a number of milliseconds");
    }

    public ValueTask<TokenVerdict> CheckAsync(string token) => new(Check(WebToken.TryRead(token)));

    private TokenVerdict Check(WebToken? token)
    {
        if (token is null || token.Algorithm != "none" || token.Signature.Length > 0)
        {
            return TokenVerdict.Refuse("its token is signed, or none at all: without sasl.oauthbearer.jwks.endpoint.url only tokens with the algorithm none are taken");
        }

        DateTimeOffset now = _time.GetUtcNow();
        string? user = token.Text(_userClaim);
        DateTimeOffset? begin = token.Time("iat");
        string? problem = token.Time("exp") is not { } end ? "it does not say when it ends (exp)"
            : now - _clockSkew >= end ? "it has ended"
            : token.Has("iat") && !(begin <= now + _clockSkew) ? "it is not valid yet"
            : end <= begin ? "it ends before it was made"
            : string.IsNullOrWhiteSpace(user) ? $"its claim {_userClaim} names no user"
            : null;
        if (problem is not null)
        {
            return TokenVerdict.Refuse($"its token is not taken: {problem}");
        }

        string[] scope = [.. (token.Texts(_scopeClaim) ?? []).SelectMany(Words)];
        return _scope.Except(scope).Any()
            ? new TokenVerdict(null, default, "its token is not taken: it lacks a scope of unsecuredValidatorRequiredScope", $"[{string.Join(", ", _scope)}]")
            : new TokenVerdict(user, token.Time("exp")!.Value);
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
