using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>One line per record with time, position, key, value and headers. Control characters are escaped in a pipe too, so a record stays one line.</summary>
/// <param name="isColoured">Whether to write ANSI colours.</param>
/// <param name="decoder">Decodes keys and values.</param>
internal sealed class ReadableFormatter(bool isColoured, LenientDecoder decoder) : RecordFormatter
{
    private const long LastMillisecond = 253_402_300_799_999;

    /// <summary>The text of a column after the time; null for no such column.</summary>
    public string? Topic { get; init; }

    private static ReadOnlySpan<byte> Dim => "\e[2m"u8;

    private static ReadOnlySpan<byte> Plain => "\e[0m"u8;

    /// <summary>Writes ISO 8601 in UTC, or the number if it is no time.</summary>
    public static void WriteTime(long timestamp, OutputWriter output)
    {
        if (timestamp is < 0 or > LastMillisecond)
        {
            output.Write(timestamp);
            return;
        }

        // The round-trip format has a fast path, and starts with the wanted digits.
        DateTime.UnixEpoch.AddTicks(timestamp * TimeSpan.TicksPerMillisecond).TryFormat(output.GetSpan(40), out _, "O", CultureInfo.InvariantCulture);
        output.Advance("2026-01-01T00:00:00.000".Length);
        output.WriteRaw("Z"u8);
    }

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        decoder.Decode(record, origin.Partition);
        Colour(Dim, output);
        WriteTime(record.Timestamp, output);
        output.WriteRaw("\t"u8);
        if (Topic is not null)
        {
            output.Write(Topic);
            output.WriteRaw("\t"u8);
        }

        output.Write(origin.Partition.Partition);
        output.WriteRaw("@"u8);
        output.Write(record.Offset);
        Colour(Plain, output);
        output.WriteRaw("\t"u8);
        WriteField(TextOf(decoder.Key, record, output), record.IsKeyNull, "\e[36m"u8, output);
        output.WriteRaw("\t"u8);
        WriteField(TextOf(decoder.Value, record, output), record.IsValueNull, default, output);
        ReadOnlySpan<byte> separator = "\t"u8;
        foreach (RecordHeaderView header in record.Headers)
        {
            output.WriteRaw(separator);
            WriteField(header.Key, isNull: false, "\e[33m"u8, output);
            output.WriteRaw("="u8);
            WriteField(NumericHeaders.TextOf(header), header.IsValueNull, default, output);
            separator = ", "u8;
        }

        WriteMessageName(decoder.Key, output);
        WriteMessageName(decoder.Value, output);
        output.WriteRaw("\n"u8);
    }

    private static ReadOnlySpan<byte> TextOf(PayloadDecoder part, in Record record, OutputWriter output)
    {
        ReadOnlySpan<byte> bytes = part.IsKey ? record.Key : record.Value;
        if (part is { Kind: PayloadKind.Connect, Format: PayloadFormat.Auto })
        {
            // With logical values it would still look like an envelope, and would be sent again as written.
            return bytes;
        }

        // Scripts may rely on the names of branches.
        bool isBrief = output.IsTerminal && part.HasBriefForm;
        return isBrief ? DecodedPayload.WithSuffix(part.Brief(record), part.Suffix.Span, part.Window) : Shown(part, bytes);
    }

    private void WriteMessageName(PayloadDecoder part, OutputWriter output)
    {
        if (part.MessageName is { } name)
        {
            output.WriteRaw("\t"u8);
            WriteField(Encoding.UTF8.GetBytes($"({(part.IsKey ? "key" : "value")}: {name})"), isNull: false, Dim, output);
        }
    }

    private void WriteField(ReadOnlySpan<byte> bytes, bool isNull, ReadOnlySpan<byte> colour, OutputWriter output)
    {
        Colour(isNull ? Dim : colour, output);
        if (!bytes.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
        {
            output.WriteRaw(isNull ? "null"u8 : bytes);
        }
        else if (Utf8.IsValid(bytes))
        {
            output.Write(OutputWriter.Escape(Encoding.UTF8.GetString(bytes)));
        }
        else
        {
            Deserializers.WriteBytes(bytes, output);
        }

        Colour(isNull || !colour.IsEmpty ? Plain : default, output);
    }

    private void Colour(ReadOnlySpan<byte> code, OutputWriter output) => output.WriteRaw(isColoured ? code : default);
}
