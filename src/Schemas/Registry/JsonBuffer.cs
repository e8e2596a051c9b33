using System.Buffers;
using System.Globalization;
using System.Text;

namespace Compat.Schemas.Registry;

/// <summary>Writes JSON with the bytes that Confluent's registry writes. <c>Utf8JsonWriter</c> escapes other characters, and compaction compares keys by their bytes.</summary>
public sealed class JsonBuffer
{
    private readonly ArrayBufferWriter<byte> _bytes = new(1024);
    private bool _needsComma;

    /// <summary>What was written since the last <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

    /// <summary>Discards the written bytes. Later writes continue the same document.</summary>
    public void Clear() => _bytes.ResetWrittenCount();

    /// <summary>Begins an object or a list.</summary>
    public JsonBuffer Open(char bracket)
    {
        Separate();
        Put(bracket);
        _needsComma = false;
        return this;
    }

    /// <summary>Ends an object or a list.</summary>
    public JsonBuffer Close(char bracket)
    {
        Put(bracket);
        _needsComma = true;
        return this;
    }

    /// <summary>Writes a member's name.</summary>
    public JsonBuffer Name(string name)
    {
        Value(name).Put(':');
        _needsComma = false;
        return this;
    }

    /// <summary>Writes a member, unless the value is null or empty.</summary>
    public JsonBuffer Member(string name, string? value) => string.IsNullOrEmpty(value) ? this : Name(name).Value(value);

    /// <summary>Writes a member.</summary>
    public JsonBuffer Member(string name, long value) => Name(name).Value(value);

    /// <summary>Writes a member, unless the value is null.</summary>
    public JsonBuffer Member(string name, bool? value) => value is null ? this : Name(name).Raw(value.Value ? "true"u8 : "false"u8);

    /// <summary>Writes a member whose value is JSON already, unless that is null.</summary>
    public JsonBuffer RawMember(string name, byte[]? json) => json is null ? this : Name(name).Raw(json);

    /// <summary>Writes a value that is JSON already.</summary>
    public JsonBuffer Raw(ReadOnlySpan<byte> json)
    {
        Separate();
        _bytes.Write(json);
        return this;
    }

    /// <summary>Writes a number.</summary>
    public JsonBuffer Value(long number)
    {
        Separate();
        number.TryFormat(_bytes.GetSpan(20), out int length, default, CultureInfo.InvariantCulture);
        _bytes.Advance(length);
        return this;
    }

    /// <summary>Writes a string.</summary>
    public JsonBuffer Value(string text)
    {
        Span<byte> small = stackalloc byte[384];
        return Value(text.Length <= small.Length / 3 ? small[..Encoding.UTF8.GetBytes(text, small)] : Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Writes a list of strings.</summary>
    public JsonBuffer Values(IEnumerable<string> texts)
    {
        Open('[');
        foreach (string text in texts)
        {
            Value(text);
        }

        return Close(']');
    }

    /// <summary>Writes a string that is given as valid UTF-8.</summary>
    public JsonBuffer Value(ReadOnlySpan<byte> text)
    {
        // Each byte may need six, and the buffer reserves that much for a piece.
        const int Piece = 64;
        Separate();
        Put('"');
        for (int i = 0; i < text.Length;)
        {
            Span<byte> target = _bytes.GetSpan((Math.Min(text.Length - i, Piece) * 6) + 12);
            int length = 0;
            for (int end = Math.Min(text.Length, i + Piece); i < end; i++)
            {
                byte b = text[i];
                if (b is >= 0x20 and < 0xF0 and not (byte)'"' and not (byte)'\\')
                {
                    target[length++] = b;
                }
                else if ("\"\\\n\t\r\b\f"u8.IndexOf(b) is >= 0 and int escape)
                {
                    target[length++] = (byte)'\\';
                    target[length++] = "\"\\ntrbf"u8[escape];
                }
                else
                {
                    Rune.DecodeFromUtf8(text[i..], out Rune rune, out int read);
                    i += read - 1;
                    length += WriteEscaped(rune, target[length..]);
                }
            }

            _bytes.Advance(length);
        }

        Put('"');
        return this;
    }

    /// <summary>Returns the document and begins a new one.</summary>
    internal byte[] Take()
    {
        byte[] document = _bytes.WrittenSpan.ToArray();
        Restart();
        return document;
    }

    internal JsonBuffer Restart()
    {
        Clear();
        _needsComma = false;
        return this;
    }

    private static int WriteEscaped(Rune rune, Span<byte> target)
    {
        Span<char> units = stackalloc char[2];
        int length = 0;
        foreach (char unit in units[..rune.EncodeToUtf16(units)])
        {
            "\\u"u8.CopyTo(target[length..]);
            ((int)unit).TryFormat(target[(length + 2)..], out _, "X4", CultureInfo.InvariantCulture);
            length += 6;
        }

        return length;
    }

    private void Separate()
    {
        if (_needsComma)
        {
            Put(',');
        }

        _needsComma = true;
    }

    private void Put(char c)
    {
        _bytes.GetSpan(1)[0] = (byte)c;
        _bytes.Advance(1);
    }
}
