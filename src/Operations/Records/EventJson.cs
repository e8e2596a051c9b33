using System.Text;
using System.Text.Json;
using Compat.Client.Producing;

namespace Compat.Operations.Records;

/// <summary>Looks into the JSON of an event without changing its numbers or strings.</summary>
public static class EventJson
{
    private const int MaxListedNames = 10;

    /// <summary>The members of a valid object, with the text of their values. Empty for any other value.</summary>
    public static List<(string Name, ReadOnlyMemory<byte> Value)> MembersOf(ReadOnlyMemory<byte> json)
    {
        List<(string, ReadOnlyMemory<byte>)> members = [];
        var reader = new Utf8JsonReader(json.Span, JsonLineParser.Options);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = TextOf(reader) ?? "";
            reader.Read();
            int start = (int)reader.TokenStartIndex;
            reader.Skip();
            members.Add((name, json[start..(int)reader.BytesConsumed]));
        }

        return members;
    }

    internal static List<string> NamesOf(ReadOnlyMemory<byte> json) => MembersOf(json).ConvertAll(member => member.Name);

    /// <summary>The length of the object or array at the start of a text; -1 if there is none.</summary>
    internal static int LengthOfContainer(ReadOnlySpan<byte> text)
    {
        try
        {
            var reader = new Utf8JsonReader(text, isFinalBlock: false, new JsonReaderState(JsonLineParser.Options));
            return text is [(byte)'{' or (byte)'[', ..] && reader.Read() && reader.TrySkip() ? (int)reader.BytesConsumed : -1;
        }
        catch (JsonException)
        {
            return -1;
        }
    }

    /// <summary>Whether a text is exactly one object or array.</summary>
    internal static bool IsContainer(ReadOnlySpan<byte> text)
    {
        ReadOnlySpan<byte> trimmed = text.Trim(" \t\r\n"u8);
        return LengthOfContainer(trimmed) == trimmed.Length;
    }

    /// <summary>Copies valid JSON. Text of several lines loses its white space, so indentation and line ends do not count.</summary>
    internal static ReadOnlyMemory<byte> OnOneLine(ReadOnlySpan<byte> json)
    {
        byte[] copy = json.ToArray();
        if (!json.ContainsAny((byte)'\n', (byte)'\r'))
        {
            return copy;
        }

        int length = 0;
        bool isInString = false;
        bool isEscaped = false;
        foreach (byte next in json)
        {
            if (next == '"' && !isEscaped)
            {
                isInString = !isInString;
            }

            isEscaped = next == '\\' && !isEscaped;
            if (isInString || next > ' ')
            {
                copy[length++] = next;
            }
        }

        return copy.AsMemory(0, length);
    }

    /// <summary>Makes a field of the value the record's key: the content of a string, or any other JSON as written.</summary>
    /// <exception cref="LineException">The value lacks the field.</exception>
    internal static void SetKey(RecordLine record, string path)
    {
        if (record.Value.Bytes is not { } json || !IsContainer(json.Span))
        {
            throw new LineException(record.Line, $"The value is no JSON object, so it has no key field {RecordLineReader.Quote(path)}.");
        }

        if (Find(json, path) is not { } field)
        {
            string names = string.Join(", ", NamesOf(json).Take(MaxListedNames).Select(RecordLineReader.Quote));
            throw new LineException(record.Line, $"The event lacks the key field {RecordLineReader.Quote(path)}. It begins with {names}.");
        }

        var reader = new Utf8JsonReader(field.Span);
        reader.Read();
        record.KeyField = path;
        record.Key.IsGiven = true;
        record.Key.Bytes = reader.TokenType switch
        {
            JsonTokenType.Null => ProducerRecord.BytesOf(null),
            JsonTokenType.String when TextOf(reader) is { } text => ProducerRecord.BytesOf(Encoding.UTF8.GetBytes(text)),
            JsonTokenType.String => throw new LineException(record.Line, "The key field is not valid Unicode."),
            _ => field,
        };
    }

    /// <summary>A name with dots, as CSV columns have, is preferred to a nested field.</summary>
    private static ReadOnlyMemory<byte>? Find(ReadOnlyMemory<byte> json, string path)
    {
        while (true)
        {
            List<(string Name, ReadOnlyMemory<byte> Value)> members = MembersOf(json);
            if (members.FindLastIndex(member => member.Name == path) is >= 0 and var exact)
            {
                return members[exact].Value;
            }

            if (path.Split('.', 2) is not [var first, var rest] || !members.Exists(member => member.Name == first))
            {
                return null;
            }

            json = members.FindLast(member => member.Name == first).Value;
            path = rest;
        }
    }

    /// <summary>Null for a string with half of a surrogate pair.</summary>
    private static string? TextOf(Utf8JsonReader reader)
    {
        try
        {
            return reader.GetString();
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }
}
