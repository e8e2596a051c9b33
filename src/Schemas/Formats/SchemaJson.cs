using System.Text;
using System.Text.Json;

namespace Compat.Schemas.Formats;

/// <summary>Reads JSON text within the registry's limits, and writes strings as Confluent's registry does.</summary>
public static class SchemaJson
{
    /// <summary>Parses one JSON value. The result needs no disposal, and all its strings and names can be read.</summary>
    /// <param name="text">The JSON text.</param>
    /// <param name="what">How an error begins, such as "The schema".</param>
    /// <param name="allowComments">Whether comments are skipped, as in Avro.</param>
    /// <param name="allowTrailingText">Whether text after the value is ignored.</param>
    /// <exception cref="SchemaException">The text is not JSON, or is nested too deeply.</exception>
    public static JsonElement Parse(string text, string what = "The schema", bool allowComments = false, bool allowTrailingText = false) =>
        Parse(Encoding.UTF8.GetBytes(text), what, allowComments, allowTrailingText);

    /// <inheritdoc cref="Parse(string, string, bool, bool)"/>
    public static JsonElement Parse(ReadOnlySpan<byte> text, string what = "The schema", bool allowComments = false, bool allowTrailingText = false)
    {
        // Windows editors begin a file with a byte order mark.
        text = text.StartsWith("\uFEFF"u8) ? text[3..] : text;
        if (text.Trim(" \t\r\n"u8).IsEmpty)
        {
            throw new SchemaException($"{what} is empty. It must be JSON.");
        }

        if (!System.Text.Unicode.Utf8.IsValid(text))
        {
            throw new SchemaException($"{what} is not valid JSON: it has bytes that are not UTF-8.");
        }

        // The reader allows one level more, so that Check reports the limit in its own words.
        var options = new JsonReaderOptions
        {
            MaxDepth = SchemaLimits.MaxDepth + 1,
            CommentHandling = allowComments ? JsonCommentHandling.Skip : JsonCommentHandling.Disallow,
        };
        try
        {
            Check(new Utf8JsonReader(text, options), what, allowTrailingText);
            var reader = new Utf8JsonReader(text, options);
            return JsonElement.ParseValue(ref reader);
        }
        catch (JsonException invalid)
        {
            throw new SchemaException($"{what} is not valid JSON at line {invalid.LineNumber + 1}, column {invalid.BytePositionInLine + 1}: {Reason(invalid)}");
        }
    }

    /// <summary>Appends a string in quotes. Like Jackson, it escapes only quotes, backslashes and characters below U+0020.</summary>
    public static StringBuilder AppendJsonString(this StringBuilder json, ReadOnlySpan<char> value)
    {
        json.Append('"');
        int written = 0;
        for (int i = 0; i < value.Length; i++)
        {
            char next = value[i];
            if (next is >= ' ' and not ('"' or '\\'))
            {
                continue;
            }

            json.Append(value[written..i]).Append('\\');
            written = i + 1;
            _ = "\"\\\b\t\n\f\r".IndexOf(next) is >= 0 and var known
                ? json.Append("\"\\btnfr"[known])
                : json.Append("u00").Append(next < 16 ? '0' : '1').Append("0123456789ABCDEF"[next & 15]);
        }

        return json.Append(value[written..]).Append('"');
    }

    /// <summary>A user's text for an error message: in quotes, without control characters, and cut after 100 characters.</summary>
    public static string Quote(string value) => new StringBuilder().AppendJsonString(Printable(value, 100)).ToString();

    /// <summary>A user's text without control characters, cut after <paramref name="maxLength"/> characters.</summary>
    public static string Printable(string value, int maxLength)
    {
        int length = value.Length <= maxLength ? value.Length : maxLength - (char.IsHighSurrogate(value[maxLength - 1]) ? 1 : 0);
        var text = new StringBuilder(length + 3);
        foreach (char next in value.AsSpan(0, length))
        {
            text.Append(char.IsControl(next) ? '\uFFFD' : next);
        }

        return text.Append(length < value.Length ? "..." : "").ToString();
    }

    private static void Check(Utf8JsonReader reader, string what, bool allowTrailingText)
    {
        while (reader.Read())
        {
            bool opens = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
            if (opens && reader.CurrentDepth >= SchemaLimits.MaxDepth)
            {
                throw new SchemaException($"{what} is nested deeper than the limit of {SchemaLimits.MaxDepth} levels.");
            }

            if (reader.ValueIsEscaped && reader.TokenType is JsonTokenType.String or JsonTokenType.PropertyName)
            {
                try
                {
                    _ = reader.GetString();
                }
                catch (InvalidOperationException)
                {
                    throw new SchemaException($"{what} is not valid JSON: the string at byte {reader.TokenStartIndex} escapes half of a surrogate pair.");
                }
            }

            if (allowTrailingText && !opens && reader.CurrentDepth == 0)
            {
                return;
            }
        }
    }

    // The reader's message ends with a position that counts from 0, and may give advice that is meant for programmers.
    private static string Reason(JsonException invalid)
    {
        string message = invalid.Message;
        int end = message.IndexOf(" LineNumber:", StringComparison.Ordinal);
        message = end < 0 ? message : message[..end];
        return Printable(message.Replace(" which is not supported in this mode. Change the reader options", "", StringComparison.Ordinal), 200);
    }
}
