using System.Buffers;
using System.Globalization;
using System.Text;
using Compat.Text.Times;
using Compat.Wire.Records;

namespace Compat.Operations.Records;

/// <summary>
/// Writes records as CSV (RFC 4180). A cell that a spreadsheet would treat as a formula begins with an apostrophe, which
/// <see cref="CsvLineReader"/> removes. A key or value with a formula inside is base 64. The encoding columns tell text, base 64 and
/// null apart.
/// </summary>
/// <param name="times">Writes the timestamps as dates.</param>
public sealed class CsvLineWriter(TimeText times) : RecordLineWriter
{
    /// <summary>It keeps a field such as <c>state</c> apart from the column of that name.</summary>
    internal const string FieldPrefix = "field:";

    private const string Columns = "partition,offset,timestamp,key,value,headers,key_encoding,value_encoding,state";

    private readonly ArrayBufferWriter<byte> _headers = new();

    /// <summary>Whether two more columns have the decoded key and value.</summary>
    public bool HasDecodedColumns { get; init; }

    /// <summary>The paths of further columns, which an import ignores.</summary>
    public IReadOnlyList<string> FieldNames { get; init; } = [];

    /// <summary>The next record's text for each of the <see cref="FieldNames"/>; null if it lacks the field.</summary>
    public List<string?> FieldTexts { get; } = [];

    /// <inheritdoc/>
    public override ReadOnlySpan<byte> Preamble
    {
        get
        {
            var names = new ArrayBufferWriter<byte>();
            WriteText(names, HasDecodedColumns ? $"{Columns},key_decoded,value_decoded" : Columns);
            EndRow(names, FieldNames.Select(name => FieldPrefix + name));
            return names.WrittenSpan;
        }
    }

    /// <inheritdoc/>
    public override void Write(
        IBufferWriter<byte> output,
        in Record record,
        int partition,
        string? state,
        DecodedPayload decodedKey = default,
        DecodedPayload decodedValue = default)
    {
        WriteNumber(output, default, partition);
        WriteNumber(output, ","u8, record.Offset);
        string asNumber = record.Timestamp < 0 ? "'-1" : $"{record.Timestamp}";
        WriteText(output, $",{times.Format(record.Timestamp) ?? asNumber}");
        string key = WriteBytes(output, record.Key, record.IsKeyNull);
        string value = WriteBytes(output, record.Value, record.IsValueNull);
        _headers.ResetWrittenCount();
        WriteHeaders(_headers, record.Headers);
        WriteBytes(output, Formulas.EscapeInJson(_headers.WrittenSpan), isNull: record.Headers.Count == 0, isText: true);
        WriteText(output, $",{key},{value},{state}");
        if (HasDecodedColumns)
        {
            WriteDecoded(output, decodedKey);
            WriteDecoded(output, decodedValue);
        }

        EndRow(output, FieldTexts);
    }

    /// <summary>The length of the apostrophe that was put before a cell: 0 or 1.</summary>
    internal static int GuardOf(ReadOnlySpan<byte> cell) => cell is [(byte)'\'', ..] && Formulas.Begins(cell) ? 1 : 0;

    /// <summary>A spreadsheet reads such a cell as a number, although it begins like a formula.</summary>
    private static bool IsNegativeNumber(string? cell) =>
        cell is ['-', >= '0' and <= '9', ..]
        && char.IsAsciiDigit(cell[^1])
        && double.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    private static void EndRow(IBufferWriter<byte> output, IEnumerable<string?> lastCells)
    {
        foreach (string? cell in lastCells)
        {
            if (IsNegativeNumber(cell))
            {
                WriteText(output, $",\"{cell}\"");
                continue;
            }

            WriteBytes(output, Formulas.GuardInText(Encoding.UTF8.GetBytes(cell ?? "")), isNull: cell is null, isText: true);
        }

        output.Write("\r\n"u8);
    }

    private static void WriteDecoded(IBufferWriter<byte> output, DecodedPayload decoded)
    {
        ReadOnlySpan<byte> json = decoded.Logical.IsEmpty ? decoded.Json : decoded.Logical;
        ReadOnlySpan<byte> cell = Formulas.EscapeInJson(DecodedPayload.WithSuffix(json, decoded.Suffix, decoded.Window));
        WriteBytes(output, cell, isNull: json.IsEmpty, isText: true);
    }

    /// <summary>Writes a comma and a cell, and returns its encoding.</summary>
    private static string WriteBytes(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes, bool isNull, bool isText = false)
    {
        if (isNull)
        {
            output.Write(","u8);
            return "null";
        }

        if (!isText && (!IsText(bytes) || Formulas.IsInside(bytes)))
        {
            // Base 64 begins with a plus sign if the first six bits are 62.
            output.Write(bytes[0] >> 2 == 62 ? ",'"u8 : ","u8);
            WriteBase64(output, bytes);
            return "base64";
        }

        output.Write(Formulas.Begins(bytes) ? ",\"'"u8 : ",\""u8);
        for (int quote; (quote = bytes.IndexOf((byte)'"')) >= 0; bytes = bytes[(quote + 1)..])
        {
            output.Write(bytes[..(quote + 1)]);
            output.Write("\""u8);
        }

        output.Write(bytes);
        output.Write("\""u8);
        return "text";
    }
}
