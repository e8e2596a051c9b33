using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>
/// Writes records as text from which a <see cref="RecordLineReader"/> restores every byte. A large record goes to the output in small
/// pieces.
/// </summary>
public abstract class RecordLineWriter
{
    // A multiple of 3, so that base 64 has no padding between pieces.
    private const int PieceBytes = 12 << 10;

    /// <summary>The text before the first record.</summary>
    public virtual ReadOnlySpan<byte> Preamble => default;

    /// <summary>Writes a record and the end of its line.</summary>
    /// <param name="output">Receives the text.</param>
    /// <param name="record">The record.</param>
    /// <param name="partition">Its partition.</param>
    /// <param name="state">Why consumers do not get it, such as <c>aborted</c>; null if they do.</param>
    /// <param name="decodedKey">The key as its schema decodes it.</param>
    /// <param name="decodedValue">The same for the value.</param>
    public abstract void Write(
        IBufferWriter<byte> output,
        in Record record,
        int partition,
        string? state,
        DecodedPayload decodedKey = default,
        DecodedPayload decodedValue = default);

    /// <summary>Whether the bytes are UTF-8 without control characters other than tabs and line ends.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) =>
        !bytes.ContainsAnyInRange((byte)0, (byte)8)
        && !bytes.ContainsAnyInRange((byte)14, (byte)31)
        && !bytes.ContainsAny((byte)11, (byte)12, (byte)127)
        && Utf8.IsValid(bytes);

    private protected static void WriteText(IBufferWriter<byte> output, string? text) => Encoding.UTF8.GetBytes(text, output);

    private protected static void WriteNumber(IBufferWriter<byte> output, ReadOnlySpan<byte> before, long number)
    {
        output.Write(before);
        Utf8Formatter.TryFormat(number, output.GetSpan(20), out int length);
        output.Advance(length);
    }

    private protected static void WriteBase64(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int count = Math.Min(bytes.Length, PieceBytes);
            Base64.EncodeToUtf8(bytes[..count], output.GetSpan(Base64.GetMaxEncodedToUtf8Length(count)), out _, out int written);
            output.Advance(written);
            bytes = bytes[count..];
        }
    }

    /// <summary>Writes the headers as a JSON list of pairs.</summary>
    private protected static void WriteHeaders(IBufferWriter<byte> output, RecordHeaders headers)
    {
        ReadOnlySpan<byte> before = "[["u8;
        foreach (RecordHeaderView header in headers)
        {
            WriteJsonBytes(output, before, header.Key, isNull: false);
            WriteJsonBytes(output, ","u8, header.Value, header.IsValueNull);
            before = "],["u8;
        }

        output.Write(headers.Count == 0 ? "[]"u8 : "]]"u8);
    }

    private protected static void WriteJsonBytes(
        IBufferWriter<byte> output, ReadOnlySpan<byte> before, ReadOnlySpan<byte> bytes, bool isNull)
    {
        output.Write(before);
        if (isNull)
        {
            output.Write("null"u8);
        }
        else if (IsText(bytes))
        {
            WriteJsonString(output, bytes);
        }
        else
        {
            output.Write("{\"base64\":\""u8);
            WriteBase64(output, bytes);
            output.Write("\"}"u8);
        }
    }

    private static void WriteJsonString(IBufferWriter<byte> output, ReadOnlySpan<byte> text)
    {
        output.Write("\""u8);
        while (!text.IsEmpty)
        {
            int count = Math.Min(text.Length, PieceBytes / 6);
            int length = 0;
            Span<byte> escaped = output.GetSpan(6 * count);
            foreach (byte next in text[..count])
            {
                if (next is >= (byte)' ' and not ((byte)'"' or (byte)'\\'))
                {
                    escaped[length++] = next;
                }
                else if ("\"\\\n\r\t"u8.IndexOf(next) is >= 0 and var known)
                {
                    escaped[length++] = (byte)'\\';
                    escaped[length++] = "\"\\nrt"u8[known];
                }
                else
                {
                    length += Encoding.UTF8.GetBytes($"\\u{next:x4}", escaped[length..]);
                }
            }

            output.Advance(length);
            text = text[count..];
        }

        output.Write("\""u8);
    }
}
