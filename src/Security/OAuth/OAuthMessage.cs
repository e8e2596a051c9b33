using System.Text;

namespace Compat.Security.OAuth;

/// <summary>The message in which a client presents its token (RFC 7628): <c>n,a=user,^Aauth=Bearer token^Aname=value^A^A</c>.</summary>
/// <param name="Token">The token.</param>
/// <param name="AuthorizationId">The name that the client claims; null if it leaves that to the token.</param>
internal sealed record OAuthMessage(string Token, string? AuthorizationId)
{
    private const char Separator = '\u0001';
    private const string TokenName = "auth";

    /// <summary>Parses a message; null if it is malformed. Extensions must be well-formed and are ignored (KIP-342).</summary>
    public static OAuthMessage? TryRead(ReadOnlySpan<byte> message)
    {
        string[] parts = Encoding.UTF8.GetString(message).Split(Separator);
        string[] header = parts[0].Split(',');
        if (parts.Length < 4 || parts[^1].Length > 0 || parts[^2].Length > 0 || header is not ["n", var id, ""] || (id.Length > 0 && !id.StartsWith("a=", StringComparison.Ordinal)))
        {
            return null;
        }

        string? token = null;
        foreach (string pair in parts[1..^2])
        {
            int equals = pair.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0 || !IsExtension(pair[..equals], pair[(equals + 1)..]))
            {
                return null;
            }

            if (pair[..equals] == TokenName)
            {
                token = token is null ? TokenIn(pair[(equals + 1)..]) : null;
            }
        }

        if (token is null)
        {
            return null;
        }

        if (id.Length == 0)
        {
            return new OAuthMessage(token, null);
        }

        return new OAuthMessage(token, SaslName.Decode(id[2..]) ?? "");
    }

    /// <summary>Writes a message with extensions.</summary>
    public static byte[] Write(string token, IEnumerable<(string Name, string Value)> extensions)
    {
        var text = new StringBuilder($"n,,{Separator}{TokenName}=Bearer {token}{Separator}");
        foreach ((string name, string value) in extensions)
        {
            text.Append(name).Append('=').Append(value).Append(Separator);
        }

        return Encoding.UTF8.GetBytes(text.Append(Separator).ToString());
    }

    /// <summary>Whether a name and a value have the syntax of an extension. The reserved name <c>auth</c> also passes.</summary>
    public static bool IsExtension(string name, string value) =>
        name.Length > 0 && name.All(char.IsAsciiLetter) && value.Length > 0 && value.All(character => character is >= ' ' and <= '~' or '\t' or '\r' or '\n');

    private static string? TokenIn(string value)
    {
        const string Scheme = "bearer ";
        string token = value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? value[Scheme.Length..].TrimStart(' ') : "";
        return token.Length > 0 && token.All(character => char.IsAsciiLetterOrDigit(character) || "-_~+/.=".Contains(character)) ? token : null;
    }
}
