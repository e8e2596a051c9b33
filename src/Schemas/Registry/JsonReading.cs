using System.Buffers;
using System.Text.Json;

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
        byte[] text = buffer.AsSpan(0, json.CopyString(buffer)).ToArray();
        ArrayPool<byte>.Shared.Return(buffer);
        return text;
    }
}
