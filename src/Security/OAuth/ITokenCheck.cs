namespace Compat.Security.OAuth;

/// <summary>Says whose a token is.</summary>
public interface ITokenCheck
{
    /// <summary>Checks a token that a client has shown.</summary>
    ValueTask<TokenVerdict> CheckAsync(string token);
}

/// <summary>What a check comes to.</summary>
/// <param name="User">Whose token it is; null if it is not taken.</param>
/// <param name="Until">When it ends.</param>
/// <param name="Problem">Why it is not taken, for the log: it holds nothing that the client has sent.</param>
/// <param name="MissingScope">The scope that it would need, in the words that the client is told; null if that is not the reason.</param>
public readonly record struct TokenVerdict(string? User, DateTimeOffset Until, string? Problem = null, string? MissingScope = null)
{
    /// <summary>Does not take a token.</summary>
    public static TokenVerdict Refuse(string problem) => new(null, default, problem);
}
