using System.Buffers;
using System.Text.Json;
using System.Text.Unicode;

namespace Compat.Schemas.Registry;

/// <summary>Reads keys and SCHEMA values in one pass. They are nearly all of a replay.</summary>
internal static class JsonReading
{
    /// <summary>Moves to the value of the outermost object's next member that is not null. It skips what the caller left unread.</summary>
    public static bool NextMember(this ref Utf8JsonReader json, out ReadOnlySpan<byte> name)
    {
        if (json.CurrentDepth > 0)
        {
            json.Skip();
        }

        while (json.Read() && json.TokenType == JsonTokenType.PropertyName)
        {
            name = json.ValueSpan;
            json.Read();
            if (json.TokenType != JsonTokenType.Null)
            {
                return true;
            }
        }

        name = default;
        return false;
    }

    /// <summary>The current string without escapes, as valid UTF-8.</summary>
    public static byte[] GetUtf8(this ref Utf8JsonReader json)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(json.ValueSpan.Length);
        int length = json.TokenType == JsonTokenType.String ? UnescapeCommon(json.ValueSpan, buffer) : -1;
        byte[] text = buffer.AsSpan(0, length < 0 ? json.CopyString(buffer) : length).ToArray();
        ArrayPool<byte>.Shared.Return(buffer);
        return text;
    }

    /// <summary>Every sixth byte of a schema is an escape, and the reader starts a search at each. Returns -1 for text that the reader must check.</summary>
    private static int UnescapeCommon(ReadOnlySpan<byte> text, Span<byte> target)
    {
        int length = 0;
        for (int i = 0; i < text.Length; i++)
        {
            byte b = text[i];
            if (b == '\\')
            {
                b = text[++i];
                if (b is not ((byte)'"' or (byte)'n'))
                {
                    return -1;
                }

                b = b == 'n' ? (byte)'\n' : b;
            }

            target[length++] = b;
        }

        return Utf8.IsValid(text) ? length : -1;
    }
}
