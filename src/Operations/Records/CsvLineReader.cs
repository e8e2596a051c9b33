using System.Text;
using System.Text.Json;
using Compat.Client.Producing;
using Compat.Schemas.Registry;
using Compat.Text.Times;

namespace Compat.Operations.Records;

/// <summary>
/// Reads records from CSV (RFC 4180) whose first row names the columns, as <see cref="CsvLineWriter"/> writes it. That row also decides
/// whether commas, semicolons, tabs or bars separate the cells. Without an encoding column, an empty cell is null and <c>""</c> is empty.
/// With other columns, each row is an event: a JSON object of strings.
/// </summary>
/// <inheritdoc cref="RecordLineReader"/>
public sealed class CsvLineReader(Stream input, TimeText times) : RecordLineReader(input, times)
{
    private const int MaxColumns = 2000;
    private const int MaxNamedColumns = 5;
    private const string QuoteAdvice = "Put quotes around a cell that contains the separator.";

    private static readonly string[] KnownColumns =
    [
        "topic", "partition", "offset", "timestamp", "key", "value", "headers", "key_encoding", "value_encoding", "state",
        "key_decoded", "value_decoded",
    ];

    private readonly List<byte[]?> _cells = [];
    private readonly List<string> _columns = [];
    private byte _separator;
    private ItemKind _items;

    // The line of the names, until the first event has been compared with them.
    private long? _namesLine;

    // Whether the names of events have a blank after each separator, so that the cells have one too.
    private bool _isPadded;

    // The cells of the first data row. Some programs end only the data rows, or only the first row, with a separator.
    private int _width;

    // Whether the current row has a sign outside quotes that could be the real separator.
    private bool _hasOtherSeparator;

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
        _hasOtherSeparator = false;
        if (_columns.Count == 0 && EndsWithReturnAlone(text.TrimStart((byte)'\r')))
        {
            LineEnd = (byte)'\r';
        }

        ReadOnlySpan<byte> anyEnd = [(byte)',', (byte)';', (byte)'\t', (byte)'|', LineEnd];
        for (int at = 0; _cells.Count < MaxColumns; at++)
        {
            if (_isPadded)
            {
                at = text.Length - text[at..].TrimStart((byte)' ').Length;
            }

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

            int found = _separator == 0 ? text[at..].IndexOfAny(anyEnd) : text[at..].IndexOfAny(_separator, LineEnd);
            if (found < 0 && !IsAtEnd)
            {
                return -1;
            }

            int end = found < 0 ? text.Length : at + found;
            bool isLast = found < 0 || text[end] == LineEnd;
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
                _hasOtherSeparator |= plain.IndexOfAny(_columns.Count == 0 ? ";\t"u8 : ",;\t|"u8) >= 0;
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

    /// <summary>Whether the first line ends as in Excel's format for the Macintosh.</summary>
    private static bool EndsWithReturnAlone(ReadOnlySpan<byte> text) =>
        text.IndexOfAny((byte)'\r', (byte)'\n') is >= 0 and var end && text[end..].TrimStart((byte)'\r') is [not (byte)'\n', ..];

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

        CheckWidth();
        return _items == ItemKind.Events ? ReadEvent() : ReadRecord();
    }

    private void ReadColumns()
    {
        List<string> names = _cells.ConvertAll(cell => Encoding.UTF8.GetString(cell ?? []).Trim());

        // Excel's line "sep=;" has set the separator.
        if (names is ["sep=", ""])
        {
            return;
        }

        List<string> lowered = names.ConvertAll(name => name.ToLowerInvariant());
        _items = StatedItems ?? ItemNames.KindOf(lowered, IsRecordColumn);
        _isPadded = _items == ItemKind.Events && _cells.Count > 1 && _cells.Skip(1).All(cell => cell is [(byte)' ', ..]);
        if (_isPadded)
        {
            names = names.ConvertAll(WithoutQuotes);
        }

        _columns.AddRange(_items == ItemKind.Events ? names : lowered);
        _namesLine = Line;
        HashSet<string> seen = [];
        foreach (string name in _columns.Where(name => name != ""))
        {
            if (_items == ItemKind.Events)
            {
                CheckEventColumn(name);
            }
            else if (!IsRecordColumn(name))
            {
                throw Error($"The column {Quote(name)} is unknown. "
                    + $"Records have key, value, headers, partition and timestamp.{EventsAdvice}");
            }

            if (!seen.Add(name))
            {
                throw Error($"The column {Quote(name)} is repeated. The first row must give each column its own name.");
            }
        }

        // With one column, commas belong to the cell.
        if (_separator == 0)
        {
            _separator = LineEnd;
        }
    }

    /// <summary>The first row is split before its padding is known, so a name after a blank still has its quotes.</summary>
    private static string WithoutQuotes(string name) =>
        name is ['"', .., '"'] ? name[1..^1].Replace("\"\"", "\"", StringComparison.Ordinal) : name;

    private static bool IsRecordColumn(string name) => name == "" || KnownColumns.Contains(name);

    private void CheckEventColumn(string name)
    {
        if (_hasOtherSeparator)
        {
            throw Error("The first row has several kinds of separator. Put quotes around a name that contains one.");
        }

        if (LooksLikeData(name) && Options.Items is null)
        {
            throw Error($"The first row must name the columns, but {Quote(name)} looks like data. Add a row of names. "
                + $"If it is a name, use {Options.Spell(RecordFileOptions.ItemsName, "events")}.");
        }
    }

    /// <summary>Whether a cell is a number, a time or a JSON object.</summary>
    private static bool LooksLikeData(string cell) => cell is ['{', ..]
        || (cell.TrimStart('-') is [>= '0' and <= '9', ..] && cell.Where(char.IsLetter).All(sign => sign is 'T' or 'Z'));

    /// <summary>Only a number below a name, or an option, shows that the first row is no event.</summary>
    private void WarnOfUncertainNames(long line)
    {
        bool isConfirmed = Options.Items is not null || Options.KeyField is not null;
        if (isConfirmed || _cells.Exists(cell => LooksLikeData(Encoding.UTF8.GetString(cell ?? []))))
        {
            return;
        }

        string names = string.Join(", ", _columns.Take(MaxNamedColumns).Select(name => Quote(name)));
        string more = _columns.Count > MaxNamedColumns ? " and more" : "";
        Options.Warn?.Invoke(line, $"The first row is taken as the column names: {names}{more}. If it is data, add a row of names. "
            + $"Otherwise {Options.Spell(RecordFileOptions.ItemsName, "events")} turns off this warning.");
    }

    private void CheckWidth()
    {
        if (_width == 0)
        {
            bool hasAllNamed = _cells.Count > _columns.FindLastIndex(name => name != "");
            _width = hasAllNamed && _cells.Skip(_columns.Count).All(cell => cell is null) ? _cells.Count : _columns.Count;
        }

        if (_cells.Count != _width)
        {
            throw Error($"The row has {_cells.Count} cells, but the rows above have {_width}. {QuoteAdvice}");
        }

        for (int i = 0; i < _cells.Count; i++)
        {
            if (_cells[i] is [_, ..] && (i >= _columns.Count || _columns[i] == ""))
            {
                throw Error($"Column {i + 1} has text but no name. The first row must name each column, without a title above it.");
            }
        }
    }

    private RecordLine ReadEvent()
    {
        if (_columns.Count == 1 && _hasOtherSeparator)
        {
            throw Error($"The row has a separator, but the first row names one column. Remove a title above the names. {QuoteAdvice}");
        }

        JsonBuffer json = new JsonBuffer().Open('{');
        bool repeatsNames = _columns.Count > 1;
        foreach ((string name, byte[]? cell) in _columns.Zip(_cells).Where(pair => pair.First != ""))
        {
            repeatsNames = repeatsNames && Encoding.UTF8.GetString(cell ?? []).Trim(' ', '\uFEFF') == name;
            if (cell is null)
            {
                json.Name(name).Raw("null"u8);
            }
            else
            {
                json.Name(name).Value(cell);
            }
        }

        if (repeatsNames)
        {
            throw Error("The row repeats the names of the columns. Remove it.");
        }

        if (_namesLine is { } namesLine)
        {
            _namesLine = null;
            WarnOfUncertainNames(namesLine);
        }

        var record = RecordLine.OfEvent(Line, json.Close('}').Written);
        record.Value.IsRow = true;
        return record;
    }

    private RecordLine ReadRecord()
    {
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

    private string? Text(string column)
    {
        byte[]? cell = Cell(column);
        ReadOnlySpan<byte> text = cell.AsSpan(CsvLineWriter.GuardOf(cell)).Trim((byte)' ');
        return text.IsEmpty ? null : Encoding.UTF8.GetString(text);
    }
}
