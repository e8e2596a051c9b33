using System.Text;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Text.Times;

namespace Compat.Operations.Records;

/// <summary>
/// Reads records from CSV (RFC 4180) whose first row names the columns, as <see cref="CsvLineWriter"/> writes it. That row also decides
/// whether commas, semicolons or tabs separate the cells. Without an encoding column, an empty cell is null and <c>""</c> is empty.
/// </summary>
/// <inheritdoc cref="RecordLineReader"/>
public sealed class CsvLineReader(Stream input, TimeText times) : RecordLineReader(input, times)
{
    private const int MaxColumns = 20;
    private const string QuoteAdvice = "Put quotes around a cell that contains the separator.";

    private static readonly string[] KnownColumns =
    [
        "topic", "partition", "offset", "timestamp", "key", "value", "headers", "key_encoding", "value_encoding", "state",
        "key_decoded", "value_decoded",
    ];

    private readonly List<byte[]?> _cells = [];
    private readonly List<string> _columns = [];
    private byte _separator;

    /// <inheritdoc/>
    public override RecordLine? Read()
    {
        while (!Rest.IsEmpty || !IsAtEnd)
        {
            int length = SplitRow();
            if (length < 0)
            {
                Fill();
                continue;
            }

            DemandUtf8(Rest[..length], "Save the file as UTF-8, or give the bytes as base 64 with the encoding base64.");
            RecordLine? record = ReadRow();
            Consume(length);
            if (record is not null)
            {
                return record;
            }
        }

        return null;
    }

    /// <summary>Splits the first row of the rest into cells and returns its length; -1 if more text is needed.</summary>
    private int SplitRow()
    {
        ReadOnlySpan<byte> text = Rest;
        _cells.Clear();
        for (int at = 0; _cells.Count < MaxColumns; at++)
        {
            int start = at;
            bool isQuoted = text[at..] is [(byte)'"', ..];
            while (text[at..] is [(byte)'"', ..])
            {
                // A doubled quote closes the cell and opens it again.
                int close = text[(at + 1)..].IndexOf((byte)'"');
                if (close < 0 && IsAtEnd)
                {
                    throw Error("A quote is not closed.");
                }

                if (close < 0)
                {
                    return -1;
                }

                at += close + 2;
            }

            int found = _separator == 0 ? text[at..].IndexOfAny(",;\t\n"u8) : text[at..].IndexOfAny(_separator, (byte)'\n');
            if (found < 0 && !IsAtEnd)
            {
                return -1;
            }

            int end = found < 0 ? text.Length : at + found;
            bool isLast = found < 0 || text[end] == '\n';
            ReadOnlySpan<byte> plain = isLast ? text[at..end].TrimEnd((byte)'\r') : text[at..end];
            if (isQuoted && !plain.IsEmpty)
            {
                throw Error("Text follows a closing quote. Write a quote inside a cell twice.");
            }

            if (isQuoted)
            {
                _cells.Add(Unquote(text[(start + 1)..(at - 1)]));
            }
            else
            {
                bool isBlankRow = isLast && _cells.Count == 0 && plain.Trim((byte)' ').IsEmpty;
                _cells.Add(plain.IsEmpty || isBlankRow ? null : plain.ToArray());
            }

            if (isLast)
            {
                return Math.Min(end + 1, text.Length);
            }

            _separator = text[end];
            at = end;
        }

        throw Error($"The row has more than {MaxColumns} cells. {QuoteAdvice}");
    }

    private static byte[] Unquote(ReadOnlySpan<byte> text)
    {
        byte[] cell = new byte[text.Length - (text.Count((byte)'"') / 2)];
        for (int from = 0, to = 0; to < cell.Length; from += text[from] == '"' ? 2 : 1)
        {
            cell[to++] = text[from];
        }

        return cell;
    }

    /// <summary>The record of the current cells; null for a blank row and for the first one.</summary>
    private RecordLine? ReadRow()
    {
        if (_cells.TrueForAll(cell => cell is null))
        {
            return null;
        }

        if (_columns.Count == 0)
        {
            ReadColumns();
            return null;
        }

        return ReadRecord();
    }

    private void ReadColumns()
    {
        foreach (byte[]? cell in _cells)
        {
            string name = Encoding.UTF8.GetString(cell ?? []).Trim().ToLowerInvariant();
            if (!KnownColumns.Contains(name) || _columns.Contains(name))
            {
                throw Error($"The column {Quote(name)} is unknown or repeated. "
                    + "The first row names the columns, such as: key,value,headers,partition,timestamp");
            }

            _columns.Add(name);
        }

        // With one column, commas belong to the cell.
        if (_separator == 0)
        {
            _separator = (byte)'\n';
        }
    }

    private RecordLine ReadRecord()
    {
        if (_cells.Count != _columns.Count)
        {
            throw Error($"The row has {_cells.Count} cells, but the first row names {_columns.Count} columns. {QuoteAdvice}");
        }

        var record = new RecordLine
        {
            Line = Line,
            Topic = Text("topic"),
            Partition = Text("partition") is { } partition ? ParsePartition(partition) : null,
            Timestamp = Text("timestamp") is { } timestamp ? ParseTimestamp(timestamp) : null,
            IsVoid = Text("state") is "aborted" or "marker",
        };
        ReadPart(record.Key, "key", "key_encoding");
        ReadPart(record.Value, "value", "value_encoding");
        try
        {
            record.Headers = Cell("headers") is [_, ..] headers ? new JsonLineParser(this, headers).ReadOnlyHeaders() : null;
        }
        catch (JsonException)
        {
            throw Error("""The headers must be JSON, such as [["trace","1"]].""");
        }

        return record;
    }

    private void ReadPart(LinePart part, string column, string encodingColumn)
    {
        byte[]? cell = Cell(column);
        ReadOnlyMemory<byte> bytes = cell.AsMemory(CsvLineWriter.GuardOf(cell));
        part.IsGiven = _columns.Contains(column);
        part.Bytes = Text(encodingColumn) switch
        {
            null when cell is null => ProducerRecord.BytesOf(null),
            "null" when bytes.IsEmpty => ProducerRecord.BytesOf(null),
            null or "null" or "text" => bytes,
            "base64" => FromBase64(bytes.Span),
            var other => throw Error($"The {encodingColumn} {Quote(other)} must be text, base64 or null."),
        };
    }

    private byte[]? Cell(string column) => _columns.IndexOf(column) is >= 0 and var index ? _cells[index] : null;

    private string? Text(string column) =>
        Cell(column) is [_, ..] cell ? Encoding.UTF8.GetString(cell.AsSpan(CsvLineWriter.GuardOf(cell))) : null;
}
