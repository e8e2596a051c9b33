namespace Compat.Security.Sasl;

/// <summary>The texts of SCRAM messages: attributes such as <c>n=alice</c> with commas between them.</summary>
internal static class ScramText
{
    /// <summary>The value of an attribute; null if it is another one.</summary>
    public static string? Value(string attribute, char name) => attribute.Length >= 2 && attribute[0] == name && attribute[1] == '=' ? attribute[2..] : null;

    /// <summary>Bytes in Base64; null if it is none.</summary>
    public static byte[]? TryDecode(string text)
    {
        byte[] bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out int length) ? bytes[..length] : null;
    }

    /// <summary>Changes bytes by others of the same length.</summary>
    public static void Xor(Span<byte> bytes, ReadOnlySpan<byte> others)
    {
        for (int i = 0; i < bytes.Length; i++)
        {
            bytes[i] ^= others[i];
        }
    }
}
