namespace Compat.Security.OAuth;

/// <summary>Where a node has its own tokens from.</summary>
public interface ITokenGiver
{
    /// <summary>Gets a token, or says in a line without secrets why there is none.</summary>
    ValueTask<(string? Token, string? Problem)> AskAsync();
}
