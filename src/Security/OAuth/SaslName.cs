namespace Compat.Security.OAuth;

/// <summary>The escapes of user names in the messages of OAUTHBEARER and SCRAM (RFC 5801).</summary>
internal static class SaslName
{
    /// <summary>Unescapes a name; null if it has an invalid escape.</summary>
    public static string? Decode(string text)
    {
        string name = text.Replace("=2C", ",", StringComparison.Ordinal);
        return name.Replace("=3D", "", StringComparison.Ordinal).Contains('=', StringComparison.Ordinal) ? null : name.Replace("=3D", "=", StringComparison.Ordinal);
    }

    /// <summary>Escapes a name for a message.</summary>
    public static string Encode(string name) => name.Replace("=", "=3D", StringComparison.Ordinal).Replace(",", "=2C", StringComparison.Ordinal);
}
