using Compat.Text.Times;

namespace Compat.Operations.Records;

/// <summary>The format of a record file.</summary>
public enum RecordFormat
{
    /// <summary>JSON objects, one after the other or in an array. Lines of a key and a JSON object count too.</summary>
    Json,

    /// <summary>CSV whose first row, or an option, names the columns.</summary>
    Csv,

    /// <summary>One value on each line, after its key if there is a key separator.</summary>
    Lines,

    /// <summary>All bytes are one value.</summary>
    Whole,

    /// <summary><see cref="Json"/> or <see cref="Lines"/>, if the first line leaves no doubt.</summary>
    Auto,
}

/// <summary>Reads record files, for every entry point that takes them. It encodes nothing.</summary>
public static class RecordFiles
{
    private const int ChunkBytes = 64 << 10;

    /// <summary>The format with a name; null if there is none.</summary>
    public static RecordFormat? FormatNamed(string name) => name switch
    {
        "json" or "ndjson" or "jsonl" => RecordFormat.Json,
        "csv" or "tsv" => RecordFormat.Csv,
        "lines" => RecordFormat.Lines,
        "whole" => RecordFormat.Whole,
        "auto" => RecordFormat.Auto,
        _ => null,
    };

    /// <summary>The format that a file's ending states.</summary>
    public static RecordFormat FormatOfFile(string path) =>
        FormatNamed(Path.GetExtension(WithoutCompression(path)).TrimStart('.').ToLowerInvariant()) ?? RecordFormat.Auto;

    /// <summary>A path without the ending of gzip or zstd.</summary>
    public static string WithoutCompression(string path) =>
        Path.GetExtension(path).ToUpperInvariant() is ".GZ" or ".ZST" or ".ZSTD" ? Path.ChangeExtension(path, null) : path;

    /// <inheritdoc cref="Read(Stream, RecordFileOptions, TimeText)"/>
    public static IEnumerable<RecordLine> Read(Stream input, RecordFormat format, TimeText times) =>
        Read(input, new RecordFileOptions(format), times);

    /// <summary>Reads one record at a time. The input stays open.</summary>
    /// <exception cref="LineException">A record is malformed, or the file can be read in several ways.</exception>
    public static IEnumerable<RecordLine> Read(Stream input, RecordFileOptions options, TimeText times)
    {
        var doubts = new RecordDoubts(options, options.Warnings ?? WriteWarnings.Silent());
        bool isEmpty = true;
        foreach (RecordLine record in options.Format == RecordFormat.Whole ? [ReadWhole(input)] : ReadText(input, options, times))
        {
            if (options.KeyField is { } field && record.KeyField is null)
            {
                EventJson.SetKey(record, field);
            }

            doubts.Check(record);
            isEmpty = false;
            yield return record;
        }

        if (isEmpty)
        {
            options.Warnings?.Warn(1, "The file has no records.");
        }
    }

    private static IEnumerable<RecordLine> ReadText(Stream input, RecordFileOptions options, TimeText times)
    {
        using RecordLineReader reader = Open(new MarkedTextStream(input, InputKind.Text), options, times);
        while (reader.Read() is { } record)
        {
            yield return record;
        }
    }

    private static RecordLineReader Open(MarkedTextStream text, RecordFileOptions options, TimeText times)
    {
        ReadOnlySpan<byte> line;
        try
        {
            line = text.PeekLine();
        }
        catch (InvalidDataException e)
        {
            throw new LineException(1, e.Message);
        }

        if (BinaryFormatOf(line) is { } binary)
        {
            throw new LineException(1, $"The file is binary: it is {binary}. Unpack or convert it to JSON or CSV; only gzip and zstd are unpacked. "
                + $"To send its bytes as one record, use {options.Spell(RecordFileOptions.FormatName, "whole")}.");
        }

        return options switch
        {
            { Format: RecordFormat.Csv } => new CsvLineReader(text, times) { Options = options },
            { Format: RecordFormat.Lines } => new TextLineReader(text, times, options.KeySeparator) { Options = options },
            { Items: ItemKind.Records } => new JsonLineReader(text, times) { Options = options },
            _ => OpenByFirstLine(text, line, options, times),
        };
    }

    private static string? BinaryFormatOf(ReadOnlySpan<byte> start) => start switch
    {
        [(byte)'O', (byte)'b', (byte)'j', 1, ..] => "an Avro container",
        [(byte)'P', (byte)'A', (byte)'R', (byte)'1', 0x15, ..] => "a Parquet file",
        [(byte)'P', (byte)'K', 3, 4, ..] => "a zip archive, as a spreadsheet is too",
        [0xFD, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', ..] => "packed with xz",
        [(byte)'B', (byte)'Z', (byte)'h', _, .. var block] when block.StartsWith("1AY&SY"u8) => "packed with bzip2",
        _ => null,
    };

    private static RecordLineReader OpenByFirstLine(MarkedTextStream text, ReadOnlySpan<byte> line, RecordFileOptions options, TimeText times)
    {
        if (TextLineReader.SeparatorOf(line) is { } separator)
        {
            return new TextLineReader(text, times, separator) { Options = options };
        }

        if (line is [(byte)'{' or (byte)'[', ..])
        {
            if (options.Items is null && EventJson.LengthOfContainer(line) is > 0 and var length && line[length..].TrimEnd(" \t"u8) is [(byte)'\t', ..])
            {
                throw new LineException(1, "The first line has JSON, a tab and more text, so the file can be read in several ways. "
                    + $"For keys and values, use {options.Spell(RecordFileOptions.KeySeparatorName, @"\t")}. "
                    + $"For a list of values, use {options.Spell(RecordFileOptions.ItemsName, "events")}.");
            }

            return new JsonLineReader(text, times) { Options = options };
        }

        if (line.IndexOfAny(TextLineReader.Separators) is >= 0 and var found)
        {
            string sign = line[found] == '\t' ? @"\t" : $"{(char)line[found]}";
            throw new LineException(1, $"The first line is no JSON object and has '{sign}', so the file can be read in several ways. "
                + $"For keys and values, use {options.Spell(RecordFileOptions.KeySeparatorName, sign)}. "
                + $"For columns, use {options.Spell(RecordFileOptions.FormatName, "csv")}. "
                + $"For one value on each line, use {options.Spell(RecordFileOptions.FormatName, "lines")}.");
        }

        return options.Format == RecordFormat.Json
            ? new JsonLineReader(text, times) { Options = options }
            : new TextLineReader(text, times, separator: null) { Options = options };
    }

    private static RecordLine ReadWhole(Stream input)
    {
        using var content = new MemoryStream();
        byte[] chunk = new byte[ChunkBytes];
        while (input.Read(chunk, 0, chunk.Length) is > 0 and var count)
        {
            if (content.Length + count > RecordLineReader.MaxRecordBytes)
            {
                throw new LineException(1, $"The file has more than {RecordLineReader.MaxRecordBytes} bytes, the limit of one record.");
            }

            content.Write(chunk, 0, count);
        }

        return RecordLine.OfEvent(1, content.GetBuffer().AsMemory(0, (int)content.Length));
    }
}
