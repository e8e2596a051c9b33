namespace Compat.Security.OAuth;

/// <summary>The source of a node's own tokens.</summary>
public interface ITokenRetriever
{
    /// <summary>Gets a token, or a one-line reason without secrets.</summary>
    ValueTask<(string? Token, string? Problem)> AskAsync();
}
