using Compat.Text.Times;

namespace Compat.Operations.Records;

/// <summary>The format of a record file.</summary>
public enum RecordFormat
{
    /// <summary>JSON objects, as lines or in an array.</summary>
    Json,

    /// <summary>CSV whose first row names the columns.</summary>
    Csv,
}

/// <summary>Reads record files, for every entry point that takes them.</summary>
public static class RecordFiles
{
    /// <summary>The format for a name or a file's extension without its dot; null if there is none.</summary>
    public static RecordFormat? FormatNamed(string name) => name switch
    {
        "json" or "ndjson" or "jsonl" => RecordFormat.Json,
        "csv" => RecordFormat.Csv,
        _ => null,
    };

    /// <summary>Reads one record at a time. The input stays open.</summary>
    /// <exception cref="LineException">A record is malformed.</exception>
    public static IEnumerable<RecordLine> Read(Stream input, RecordFormat format, TimeText times)
    {
        using RecordLineReader reader = format == RecordFormat.Csv ? new CsvLineReader(input, times) : new JsonLineReader(input, times);
        while (reader.Read() is { } record)
        {
            yield return record;
        }
    }
}
