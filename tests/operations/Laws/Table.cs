using System.Globalization;

namespace Compat.Operations.Tests.Laws;

internal enum SchemaKind
{
    None,
    Avro,
    Protobuf,
    Json,
}

internal enum ColumnKind
{
    Id,
    Count,
    Word,
    OptionalWord,
    Price,
    Weight,
    TimeInMillis,
    TimeInMicros,
    Flag,

    /// <summary>An object whose only field is the number <c>id</c>.</summary>
    Nested,
}

internal sealed record Column(string Name, ColumnKind Kind);

/// <summary>Records with a known meaning. The first column is the id, which is also the key, and the second is a word.</summary>
/// <param name="Schema">The language of the topic's schema.</param>
/// <param name="Columns">The fields.</param>
/// <param name="Rows">A long, string, decimal, time, boolean or null for each column.</param>
internal sealed record Table(SchemaKind Schema, Column[] Columns, object?[][] Rows)
{
    public static readonly string[] Words = ["paid", "unpaid", "paid out", "Paid", "accepted", "null", "7", "77", "é😀", "a,b;c", "say \"x\""];

    private static readonly string[] Names = ["key", "value", "offset", "headers", "timestamp", "total", "note", "buyer", "at", "size"];

    /// <summary>Whether a file of these events also reads as records, so that a command may ask which it is.</summary>
    public bool ResemblesRecords => Has("value") && (Has("key") || Has("headers"));

    public static Table Generate(Dice dice, bool needsSchema = false)
    {
        ColumnKind[] kinds = Enum.GetValues<ColumnKind>();
        IEnumerable<Column> others = dice.Shuffle(Names).Take(dice.Between(1, 4)).Select(name => new Column(name, dice.Pick(kinds)));
        Column[] columns = [new("id", ColumnKind.Id), new("status", ColumnKind.Word), .. others];
        object?[][] rows = [.. Enumerable.Range(0, dice.Between(2, 9)).Select(row => RowOf(columns, row, dice))];
        return new Table((SchemaKind)dice.Between(needsSchema ? 1 : 0, (int)SchemaKind.Json), columns, rows);
    }

    public static string KeyOf(object?[] row) => TextOf(row[0]);

    /// <summary>One text for all spellings of a value.</summary>
    public static string TextOf(object? value) => value switch
    {
        null => "(null)",
        decimal number => number.ToString("0.######", CultureInfo.InvariantCulture),
        DateTimeOffset time => time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        bool flag => flag ? "true" : "false",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
    };

    public static string MeaningOf(IEnumerable<object?> row) => string.Join(" | ", row.Select(TextOf));

    public string[] Meanings() => [.. Rows.Select(MeaningOf).Order(StringComparer.Ordinal)];

    public override string ToString() =>
        $"{Schema}: {string.Join(" | ", Columns.Select(column => $"{column.Name} {column.Kind}"))}\n{string.Join('\n', Rows.Select(MeaningOf))}";

    private static object?[] RowOf(Column[] columns, int number, Dice dice)
    {
        object?[] row = [.. columns.Select(column => ValueOf(column.Kind, dice))];

        // The last digit keeps the keys apart.
        row[0] = ((long)row[0]! / 10 * 10) + number;
        return row;
    }

    private static object? ValueOf(ColumnKind kind, Dice dice) => kind switch
    {
        ColumnKind.Id => dice.NextLong() >> dice.Pick(2, 9, 50, 59),
        ColumnKind.Count or ColumnKind.Nested => dice.Pick(0L, 7L, 77L, 950L, 2_000L, 12_000L, -3L),
        ColumnKind.Word => dice.Pick(Words),
        ColumnKind.OptionalWord => dice.OneIn(2) ? null : dice.Pick([.. Words, ""]),
        ColumnKind.Price or ColumnKind.Weight => dice.Pick(52.52m, 48.137m, 1_500m, 12_000m, 950m, 0.25m, -1.125m),
        ColumnKind.Flag => dice.OneIn(2),
        _ => DateTimeOffset.FromUnixTimeSeconds(1_700_000_000 + dice.Below(100_000_000)),
    };

    private bool Has(string name) => Array.Exists(Columns, column => column.Name == name);
}
