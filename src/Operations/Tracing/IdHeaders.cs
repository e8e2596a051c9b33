using System.Buffers;

namespace Compat.Operations.Tracing;

/// <summary>Knows the headers with an id that services pass on from an input to its outputs.</summary>
internal static class IdHeaders
{
    private const int MaxIdBytes = 200;
    private const int MaxNameLength = 64;
    private const int TraceIdLength = 32;
    private const int ShortTraceIdLength = 16;

    private static readonly SearchValues<byte> HexDigits = SearchValues.Create("0123456789abcdef"u8);

    /// <summary>The id in a header; empty if it is another header, or if its value is malformed or a placeholder.</summary>
    public static ReadOnlySpan<byte> IdOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        // This runs for every header of a search, and the last letter excludes most names.
        if (name.Length > MaxNameLength || name is not [.., (byte)'d' or (byte)'D' or (byte)'t' or (byte)'T' or (byte)'3'])
        {
            return [];
        }

        // Spring's header mapper writes some strings as JSON.
        ReadOnlySpan<byte> text = value is [(byte)'"', .. var inner, (byte)'"'] ? inner : value;
        Span<char> buffer = stackalloc char[MaxNameLength];
        ReadOnlySpan<char> plainName = buffer[..Simplify(name, buffer)];
        ReadOnlySpan<byte> id = plainName switch
        {
            "traceparent" or "cetraceparent" or "elasticapmtraceparent" or "diagnosticid" or "mtactivityid" or "parentid" => TraceIdOf(text),
            "b3" => HexBefore(text, (byte)'-'),
            "ubertraceid" => HexBefore(text, (byte)':'),
            "requestid" or "xrequestid" or "capcorrid" => Whole(text),
            _ when plainName.EndsWith("correlationid") || plainName.EndsWith("traceid") || plainName.EndsWith("conversationid") => Whole(text),
            _ => [],
        };
        return id.Length > MaxIdBytes || IsPlaceholder(id) ? [] : id;
    }

    /// <summary>The trace id if the text is a <c>traceparent</c>, and otherwise the text.</summary>
    public static ReadOnlySpan<byte> Whole(ReadOnlySpan<byte> text) => TraceIdOf(text) is { IsEmpty: false } id ? id : text;

    /// <summary>W3C Trace Context has VERSION-TRACE-PARENT-FLAGS. Only the trace id stays the same from hop to hop.</summary>
    private static ReadOnlySpan<byte> TraceIdOf(ReadOnlySpan<byte> text) =>
        text is [_, _, (byte)'-', .. var rest] && HexBefore(rest, (byte)'-') is { Length: TraceIdLength } id ? id : [];

    private static ReadOnlySpan<byte> HexBefore(ReadOnlySpan<byte> text, byte separator)
    {
        int length = text.IndexOfAnyExcept(HexDigits);
        return length is >= ShortTraceIdLength and <= TraceIdLength && text[length] == separator ? text[..length] : [];
    }

    /// <summary>Libraries write these if they have no id, so they would link unrelated records.</summary>
    private static bool IsPlaceholder(ReadOnlySpan<byte> id) => id.IndexOfAnyExcept("0- \0"u8) < 0
        || id.SequenceEqual("null"u8) || id.SequenceEqual("undefined"u8) || id.SequenceEqual("None"u8) || id.SequenceEqual("unknown"u8);

    /// <summary>Writes a name in lower case and without separators, and returns its length.</summary>
    private static int Simplify(ReadOnlySpan<byte> name, Span<char> result)
    {
        int length = 0;
        foreach (byte each in name)
        {
            if (each is not ((byte)'-' or (byte)'_' or (byte)'.'))
            {
                result[length++] = (char)(char.IsAsciiLetterUpper((char)each) ? each - 'A' + 'a' : each);
            }
        }

        return length;
    }
}
