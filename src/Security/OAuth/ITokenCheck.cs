namespace Compat.Security.OAuth;

/// <summary>Validates a token and identifies its user.</summary>
public interface ITokenCheck
{
    /// <summary>Validates a token that a client has presented.</summary>
    ValueTask<TokenVerdict> CheckAsync(string token);
}

/// <summary>The result of validating a token.</summary>
/// <param name="User">The token's user; null if it is rejected.</param>
/// <param name="Until">Its expiry time.</param>
/// <param name="Problem">Why it is rejected, for the log. It contains no client input.</param>
/// <param name="MissingScope">The required scope, as reported to the client; null if that is not the reason.</param>
public readonly record struct TokenVerdict(string? User, DateTimeOffset Until, string? Problem = null, string? MissingScope = null)
{
    /// <summary>Rejects a token.</summary>
    public static TokenVerdict Refuse(string problem) => new(null, default, problem);
}
