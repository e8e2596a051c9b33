using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Compat.Operations.Tests.Laws;

internal enum Layout
{
    JsonLines,
    JsonArray,
    Records,
    KeyedLines,
    Csv,
}

internal enum NumberStyle
{
    Plain,
    ThreePlaces,
    DecimalComma,

    /// <summary>Points between thousands, and a decimal comma.</summary>
    Grouped,
}

internal enum TimeStyle
{
    Iso,
    OwnUnit,
    Seconds,
}

/// <summary>One way to write a table into a file.</summary>
internal sealed partial record TableFile(Layout Layout, char Separator = ',', NumberStyle Numbers = NumberStyle.Plain, TimeStyle Times = TimeStyle.Iso)
{
    private static readonly NumberFormatInfo German = new() { NumberDecimalSeparator = ",", NumberGroupSeparator = "." };

    public string Name => Layout switch
    {
        Layout.Csv => Separator == '\t' ? "t.tsv" : "t.csv",
        Layout.JsonArray => "t.json",
        Layout.KeyedLines => "t.txt",
        _ => "t.jsonl",
    };

    public string[] Options => Layout is Layout.Records or Layout.KeyedLines ? [] : ["keyField=id"];

    public static TableFile Choose(Table table, Dice dice)
    {
        Layout layout = dice.Pick([.. Enum.GetValues<Layout>(), Layout.Csv, Layout.Csv, Layout.Csv]);
        char separator = dice.Pick(',', ';', ';', '\t', '|');

        // Only a schema gives a cell or a count its meaning. Spreadsheets with a decimal comma separate by semicolons or tabs.
        NumberStyle numbers = dice.Pick(Enum.GetValues<NumberStyle>());
        bool isRegional = layout == Layout.Csv && table.Schema != SchemaKind.None && separator is ';' or '\t';
        TimeStyle times = dice.Pick(Enum.GetValues<TimeStyle>());
        return new TableFile(
            layout,
            separator,
            isRegional || numbers == NumberStyle.ThreePlaces ? numbers : NumberStyle.Plain,
            table.Schema == SchemaKind.Avro ? times : TimeStyle.Iso);
    }

    /// <summary>Whether the file has only one reading, so that it must be accepted.</summary>
    public bool IsClear(Table table)
    {
        bool hasTimes = Array.Exists(table.Columns, column => column.Kind is ColumnKind.TimeInMillis or ColumnKind.TimeInMicros);
        bool hasClearNumbers = Numbers is NumberStyle.Plain or NumberStyle.ThreePlaces
            && !Enumerable.Range(0, table.Columns.Length).Any(column => MayHaveThousands(table, column));
        return hasClearNumbers && !(hasTimes && Times == TimeStyle.Seconds);
    }

    public string Write(Table table) => Layout switch
    {
        Layout.JsonLines => Lines(table, row => JsonOf(table, row)),
        Layout.JsonArray => $"[\n{string.Join(",\n", table.Rows.Select(row => JsonOf(table, row)))}\n]",
        Layout.Records => Lines(table, row => $$"""{"key":"{{Table.KeyOf(row)}}","value":{{JsonOf(table, row)}}}"""),
        Layout.KeyedLines => Lines(table, row => $"{Table.KeyOf(row)}:{JsonOf(table, row)}"),
        _ => string.Join(Separator, table.Columns.Select(column => column.Kind == ColumnKind.Nested ? $"{column.Name}.id" : column.Name)) + "\n"
            + Lines(table, row => string.Join(Separator, table.Columns.Zip(row, CellOf))),
    };

    public string JsonOf(Table table, object?[] row) =>
        $"{{{string.Join(',', table.Columns.Zip(row, (column, value) => $"\"{column.Name}\":{JsonOf(column, value)}"))}}}";

    private static string Lines(Table table, Func<object?[], string> write) => string.Concat(table.Rows.Select(row => $"{write(row)}\n"));

    [GeneratedRegex(@"\A-?[1-9][0-9]{0,2}\.[0-9]{3}\z")]
    private static partial Regex Thousands();

    private bool MayHaveThousands(Table table, int column)
    {
        bool isNumber = table.Columns[column].Kind is ColumnKind.Price or ColumnKind.Weight;
        string[] withPoint = [.. table.Rows.Select(row => CellOf(table.Columns[column], row[column])).Where(cell => cell.Contains('.'))];
        return isNumber && Layout == Layout.Csv && Separator is ';' or '\t' && withPoint.Length > 0 && withPoint.All(Thousands().IsMatch);
    }

    private string JsonOf(Column column, object? value) => value switch
    {
        _ when column.Kind == ColumnKind.Nested => $$"""{"id":{{Table.TextOf(value)}}}""",
        DateTimeOffset when Times == TimeStyle.Iso => JsonSerializer.Serialize(Table.TextOf(value)),
        null or string => JsonSerializer.Serialize(value),
        _ => CellOf(column, value),
    };

    private string CellOf(Column column, object? value) => value switch
    {
        null => "",
        string text => $"\"{text.Replace("\"", "\"\"", StringComparison.Ordinal)}\"",
        long count when Numbers == NumberStyle.Grouped && column.Kind != ColumnKind.Id => count.ToString("#,0", German),
        decimal number when Numbers == NumberStyle.ThreePlaces => number.ToString("0.000", CultureInfo.InvariantCulture),
        decimal number when Numbers != NumberStyle.Plain => number.ToString(Numbers == NumberStyle.Grouped ? "#,0.###" : "0.###", German),
        DateTimeOffset time when Times == TimeStyle.Seconds => $"{time.ToUnixTimeSeconds()}",
        DateTimeOffset time when Times == TimeStyle.OwnUnit => $"{time.ToUnixTimeMilliseconds() * (column.Kind == ColumnKind.TimeInMicros ? 1000 : 1)}",
        _ => Table.TextOf(value),
    };
}
