using System.Text.Json;

namespace Compat.Text;

/// <summary>The JSON parser accepts invalid UTF-8 and unpaired surrogates, and throws only when such a string is read.</summary>
public static class JsonStrings
{
    /// <summary>Checks all names and strings of a document.</summary>
    /// <exception cref="JsonException">The text is not UTF-8, or not JSON.</exception>
    /// <exception cref="InvalidOperationException">A string escapes an unpaired surrogate.</exception>
    public static void ThrowIfNotUnicode(ReadOnlySpan<byte> text)
    {
        if (!System.Text.Unicode.Utf8.IsValid(text))
        {
            throw new JsonException("It is not UTF-8.");
        }

        for (var reader = new Utf8JsonReader(text); reader.Read();)
        {
            if (reader.ValueIsEscaped && (reader.ValueSpan.IndexOf(@"\ud"u8) >= 0 || reader.ValueSpan.IndexOf(@"\uD"u8) >= 0))
            {
                reader.GetString();
            }
        }
    }
}
