using System.Globalization;

namespace Compat.Security.OAuth;

/// <summary>
/// Accepts unsigned tokens, so any client can claim any name. It is for tests, like Apache Kafka without an identity provider. The options
/// are those of the login module.
/// </summary>
/// <exception cref="FormatException">An option has an invalid value.</exception>
internal sealed class UnsecuredTokens(IReadOnlyDictionary<string, string> options, TimeProvider time) : ITokenCheck
{
    private const string Prefix = "unsecuredValidator";

    private readonly string _userClaim = Option(options, "PrincipalClaimName") ?? "sub";
    private readonly string _scopeClaim = Option(options, "ScopeClaimName") ?? "scope";
    private readonly string[] _scope = Words(Option(options, "RequiredScope") ?? "");
    private readonly TimeSpan _clockSkew = int.TryParse(Option(options, "AllowableClockSkewMs") ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int skewMs)
        ? TimeSpan.FromMilliseconds(skewMs)
        : throw new FormatException($"{Prefix}AllowableClockSkewMs must be a number of milliseconds");

    public ValueTask<TokenVerdict> CheckAsync(string token) => new(Check(WebToken.TryRead(token)));

    private TokenVerdict Check(WebToken? token)
    {
        if (token is null || token.Algorithm != "none" || token.Signature.Length > 0)
        {
            return TokenVerdict.Refuse("its token is signed or malformed: without sasl.oauthbearer.jwks.endpoint.url, only tokens with the algorithm none are accepted");
        }

        string? user = token.Text(_userClaim);
        string? problem = FindProblem(token, user);
        if (problem is not null)
        {
            return TokenVerdict.Refuse($"its token is rejected: {problem}");
        }

        string[] scope = [.. (token.Texts(_scopeClaim) ?? []).SelectMany(Words)];
        return _scope.Except(scope).Any()
            ? new TokenVerdict(null, default, "its token is rejected: it lacks a scope of unsecuredValidatorRequiredScope", $"[{string.Join(", ", _scope)}]")
            : new TokenVerdict(user, token.Time("exp")!.Value);
    }

    private string? FindProblem(WebToken token, string? user)
    {
        DateTimeOffset now = time.GetUtcNow();
        DateTimeOffset? begin = token.Time("iat");
        if (token.Time("exp") is not { } end)
        {
            return "it has no expiry time (exp)";
        }

        if (now - _clockSkew >= end)
        {
            return "it has expired";
        }

        if (token.Has("iat") && !(begin <= now + _clockSkew))
        {
            return "it is not valid yet";
        }

        if (end <= begin)
        {
            return "it expires before its issue time";
        }

        if (string.IsNullOrWhiteSpace(user))
        {
            return $"its claim {_userClaim} names no user";
        }

        return null;
    }

    private static string? Option(IReadOnlyDictionary<string, string> options, string name) =>
        options.GetValueOrDefault(Prefix + name)?.Trim() is { Length: > 0 } value ? value : null;

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
