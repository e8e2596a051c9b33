using System.Text;

namespace Compat.Operations.Filtering;

/// <summary>
/// A sequence of JSON tokens, which it finds in any text. White space, escapes and the spelling of a number do not matter. Each token
/// matches only a whole one, except for a last string without its closing quote.
/// </summary>
internal sealed class JsonPiece(ArraySegment<JsonToken> tokens)
{
    /// <summary>The longest form of a character is an escape such as \u00e9.</summary>
    private const int BytesPerEscape = 6;

    public ArraySegment<JsonToken> Tokens => tokens;

    /// <summary>The tokens of a text; null if it has a word that JSON lacks.</summary>
    public static JsonToken[]? Split(ReadOnlySpan<byte> text)
    {
        List<JsonToken> found = [];
        for (text = SkipSpace(text); !text.IsEmpty; text = SkipSpace(text))
        {
            int length = LengthOfToken(text);
            ReadOnlySpan<byte> token = text[..length];
            text = text[length..];
            if (token[0] == '"')
            {
                bool isClosed = IsClosed(token);
                found.Add(new JsonToken(isClosed ? JsonTokenKind.String : JsonTokenKind.OpenString, [.. JsonText.Unescape(token[1..(isClosed ? ^1 : ^0)])]));
            }
            else if (IsSign(token[0]) || Encoding.UTF8.GetString(token) is "true" or "false" or "null")
            {
                found.Add(new JsonToken(IsSign(token[0]) ? JsonTokenKind.Sign : JsonTokenKind.Word, [.. token]));
            }
            else if (JsonText.CompareNumbers(token, token) is not null)
            {
                found.Add(new JsonToken(JsonTokenKind.Number, [.. token]));
            }
            else
            {
                return null;
            }
        }

        return [.. found];
    }

    /// <summary>Also finds it in JSON that a string holds, as in a dead letter's payload.</summary>
    public bool IsIn(ReadOnlySpan<byte> text) => IsInPlain(text) || (text.IndexOf("\\\""u8) >= 0 && IsInPlain(JsonText.Unescape(text)));

    private static ReadOnlySpan<byte> SkipSpace(ReadOnlySpan<byte> text) => text.TrimStart(" \t\r\n"u8);

    private static bool IsSign(byte next) => "{}[]:,"u8.Contains(next);

    private static bool IsClosed(ReadOnlySpan<byte> token) =>
        token is [_, .. var content, (byte)'"'] && (content.Length - content.TrimEnd((byte)'\\').Length) % 2 == 0;

    private static int LengthOfToken(ReadOnlySpan<byte> text)
    {
        if (IsSign(text[0]) || text[0] == '"')
        {
            return text[0] == '"' ? JsonText.SkipValue(text, 0) : 1;
        }

        return text.IndexOfAny(" \t\r\n{}[]:,\""u8) is >= 0 and var end ? end : text.Length;
    }

    private static bool Fits(JsonToken wanted, ReadOnlySpan<byte> token) => wanted.Kind switch
    {
        JsonTokenKind.String => token[0] == '"' && IsClosed(token) && JsonText.ContentOf(token).SequenceEqual(wanted.Text),
        JsonTokenKind.OpenString => token[0] == '"' && JsonText.Unescape(token[1..]).StartsWith(wanted.Text),
        JsonTokenKind.Number => JsonText.CompareNumbers(token, wanted.Text) == 0,
        _ => token.SequenceEqual(wanted.Text),
    };

    private bool IsInPlain(ReadOnlySpan<byte> text)
    {
        JsonToken first = tokens[0];
        byte start = first.Kind is JsonTokenKind.String or JsonTokenKind.OpenString ? (byte)'"' : first.Text[0];
        for (int at = text.IndexOf(start); at >= 0; at = text.IndexOf(start))
        {
            if (IsAtStart(text[at..]))
            {
                return true;
            }

            text = text[(at + 1)..];
        }

        return false;
    }

    private bool IsAtStart(ReadOnlySpan<byte> text)
    {
        foreach (JsonToken wanted in tokens)
        {
            // A longer string cannot be equal, and reading each to its end would take quadratic time.
            text = SkipSpace(text);
            int limit = wanted.Kind == JsonTokenKind.Number ? text.Length : Math.Min(text.Length, (BytesPerEscape * wanted.Text.Length) + 2);
            int length = text.IsEmpty ? 0 : LengthOfToken(text[..limit]);
            if (length == 0 || !Fits(wanted, text[..length]))
            {
                return false;
            }

            text = text[length..];
        }

        return true;
    }
}

internal enum JsonTokenKind
{
    Sign,
    String,
    OpenString,
    Number,
    Word,
}

/// <param name="Kind">What it is.</param>
/// <param name="Text">A string's content, or any other token as it is written.</param>
internal readonly record struct JsonToken(JsonTokenKind Kind, byte[] Text)
{
    public bool Is(char sign) => Kind == JsonTokenKind.Sign && Text[0] == sign;
}
