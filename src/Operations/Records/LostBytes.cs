using System.Buffers;
using System.Text.Unicode;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>Finds the trace of binary data that was exported as text. rpk and others write U+FFFD for each byte that is not UTF-8.</summary>
public static class LostBytes
{
    // Text has no control characters but these: tab, line feed, form feed, carriage return and escape.
    private static readonly SearchValues<byte> BinaryBytes =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Except([0x09, 0x0A, 0x0C, 0x0D, 0x1B]).Select(code => (byte)code)]);

    /// <summary>Reports the binary parts of a record that have the trace. Real text can have that character.</summary>
    /// <exception cref="LineException">Binary data has it.</exception>
    public static void Check(RecordLine record, WriteWarnings warnings, string advice)
    {
        CheckPart(record.Key.Bytes, "key", header: null);
        CheckPart(record.Value.Bytes, "value", header: null);
        foreach (RecordHeader header in record.Headers ?? [])
        {
            CheckPart(header.Value, "header", header.Key);
        }

        void CheckPart(ReadOnlyMemory<byte>? part, string name, string? header)
        {
            // Intact binary data can have these three bytes by chance.
            if (part is { } bytes && bytes.Span.IndexOf("\uFFFD"u8) >= 0 && Utf8.IsValid(bytes.Span) && IsBinary(bytes.Span))
            {
                string text = $"The {name}{(header is null ? "" : $" {RecordLineReader.Quote(header)}")} has the character U+FFFD. "
                    + $"It seems to be binary data that lost bytes as text. {advice}";
                warnings.Found(record.Line, text, nameof(LostBytes));
            }
        }
    }

    /// <summary>Whether UTF-8 has control characters that no text has.</summary>
    public static bool IsBinary(ReadOnlySpan<byte> text) => text.ContainsAny(BinaryBytes);
}
