namespace Compat.Security.Sasl;

/// <summary>The syntax of SCRAM messages: comma-separated attributes such as <c>n=alice</c>.</summary>
internal static class ScramText
{
    /// <summary>The value of an attribute; null if it has another name.</summary>
    public static string? Value(string attribute, char name) => attribute.Length >= 2 && attribute[0] == name && attribute[1] == '=' ? attribute[2..] : null;

    /// <summary>Decodes Base64; null if it is invalid.</summary>
    public static byte[]? TryDecode(string text)
    {
        byte[] bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out int length) ? bytes[..length] : null;
    }

    /// <summary>XORs bytes in place with others of the same length.</summary>
    public static void Xor(Span<byte> bytes, ReadOnlySpan<byte> others)
    {
        for (int i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= others[i];
        }
    }
}
