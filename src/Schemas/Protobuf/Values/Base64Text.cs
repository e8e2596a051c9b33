namespace Compat.Schemas.Protobuf.Values;

internal static class Base64Text
{
    /// <summary>Decodes standard or URL-safe base64, with or without padding and line breaks. Returns null for any other text.</summary>
    public static byte[]? Decode(string text)
    {
        text = text.Replace("\r", "").Replace("\n", "").Replace('-', '+').Replace('_', '/');
        byte[] bytes = new byte[(text.Length + 3) / 4 * 3];
        return Convert.TryFromBase64String(text.PadRight(bytes.Length / 3 * 4, '='), bytes, out int length) ? bytes.AsSpan(0, length).ToArray() : null;
    }
}
