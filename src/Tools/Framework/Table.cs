using System.Buffers;
using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Compat.Schemas.Values;

namespace Compat.Tools.Framework;

/// <summary>A column of a <see cref="Table"/>. It is as wide as its header and its longest cell plus <see cref="Margin"/>, and at least <paramref name="Width"/>.</summary>
/// <param name="Header">The heading. Its camel-case form names the column in JSON: LOG-END-OFFSET becomes logEndOffset.</param>
/// <param name="Width">The least width.</param>
public sealed record Column(string Header, int Width = 0)
{
    /// <summary>Blanks after the longest cell.</summary>
    public int Margin { get; init; }

    /// <summary>Whether the width is exactly <see cref="Width"/>, so that a longer cell shifts the rest of its row, as with Java's <c>%-15s</c>.</summary>
    public bool IsFixed { get; init; }

    /// <summary>Replaces the name in JSON.</summary>
    public string? Key { get; init; }

    /// <summary>A column with a fixed width.</summary>
    public static Column Fixed(string header, int width) => new(header, width) { IsFixed = true };

    internal string JsonName => Key ?? string.Concat(Header.Split(['-', '_', ' ', '#', '(', ')'], StringSplitOptions.RemoveEmptyEntries).Select(CamelCase));

    private static string CamelCase(string word, int index) =>
        (index == 0 ? char.ToLowerInvariant(word[0]) : char.ToUpperInvariant(word[0])) + (word.Any(char.IsLower) ? word[1..] : word[1..].ToLowerInvariant());
}

/// <summary>A cell that looks different in text and in JSON.</summary>
/// <param name="Text">The text.</param>
/// <param name="Json">The value in JSON.</param>
public sealed record Cell(string Text, object? Json)
{
    /// <summary>The colour in a table with <see cref="Table.HasColors"/>.</summary>
    public Color Color { get; init; }
}

/// <summary>The style of a cell. The values are a terminal's codes.</summary>
public enum Color
{
    /// <summary>Plain.</summary>
    None = 0,

    /// <summary>A heading.</summary>
    Bold = 1,

    /// <summary>A failure.</summary>
    Red = 31,

    /// <summary>A healthy value.</summary>
    Green = 32,

    /// <summary>A value that may need attention.</summary>
    Yellow = 33,

    /// <summary>A name.</summary>
    Cyan = 36,
}

/// <summary>The layouts of Kafka's tables.</summary>
public enum TableLayout
{
    /// <summary>Padded cells with one blank between them. The last cell is not padded.</summary>
    Padded,

    /// <summary>Like <see cref="Padded"/>, but the last cell is padded too.</summary>
    FullyPadded,

    /// <summary>Padded cells with a tab after each, as in kafka-transactions.</summary>
    Tabbed,

    /// <summary>Only the first column, without its header. JSON has all columns.</summary>
    List,
}

/// <summary>
/// Rows for <see cref="ToolRun.Print(Table)"/>. A cell is null, a string, a number, a bool, a <see cref="Cell"/>, a dictionary with string keys or a sequence.
/// Other values appear as their text.
/// </summary>
public sealed class Table(TableLayout layout, params IReadOnlyList<Column> columns)
{
    private readonly List<object?[]> _rows = [];

    /// <summary>The text of a null cell.</summary>
    public string Missing { get; init; } = "-";

    /// <summary>Whether an empty line precedes the header.</summary>
    public bool StartsWithEmptyLine { get; init; }

    /// <summary>Whether a terminal shows a bold header and the colours of cells. Kafka's tables are plain.</summary>
    public bool HasColors { get; init; }

    /// <summary>The member "kind" of each row in JSON, for a tool that prints different tables.</summary>
    public string? Kind { get; init; }

    /// <summary>The number of rows.</summary>
    public int Count => _rows.Count;

    /// <summary>Adds a row.</summary>
    public void Add(params object?[] cells) => _rows.Add(cells.Length == columns.Count ? cells : throw new ArgumentException($"The table has {columns.Count} columns.", nameof(cells)));

    /// <summary>The values of cells as a JSON object on one line.</summary>
    internal static string ToJson(Dictionary<string, object?> members) => JsonOf(json => WriteValue(json, members));

    /// <summary>JSON on one line, in which text beyond ASCII stays readable.</summary>
    internal static string JsonOf(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            write(json);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void WriteValue(Utf8JsonWriter json, object? value)
    {
        switch (value)
        {
            case null:
                json.WriteNullValue();
                break;
            case Cell cell:
                WriteValue(json, cell.Json);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case int or long or short or sbyte:
                json.WriteNumberValue(Convert.ToInt64(value, CultureInfo.InvariantCulture));
                break;
            case double number when double.IsFinite(number):
                json.WriteNumberValue(number);
                break;
            case IDictionary members:
                json.WriteStartObject();
                foreach (DictionaryEntry member in members)
                {
                    json.WritePropertyName($"{member.Key}");
                    WriteValue(json, member.Value);
                }

                json.WriteEndObject();
                break;
            case IEnumerable items and not string:
                json.WriteStartArray();
                foreach (object? item in items)
                {
                    WriteValue(json, item);
                }

                json.WriteEndArray();
                break;
            default:
                json.WriteStringValue(value.ToString());
                break;
        }
    }

    /// <summary>The rows as JSON objects.</summary>
    internal IEnumerable<Dictionary<string, object?>> Objects()
    {
        string[] names = [.. columns.Select(column => column.JsonName)];
        return _rows.Select(row => Kind is null ? Members(names, row) : Members(["kind", .. names], [Kind, .. row]));

        static Dictionary<string, object?> Members(string[] keys, object?[] values) => Enumerable.Range(0, keys.Length).ToDictionary(i => keys[i], i => values[i]);
    }

    internal string ToText(bool escape, bool paint = false)
    {
        List<string[]> rows = _rows.ConvertAll(row => Array.ConvertAll(row, cell => escape ? OutputWriter.Escape(TextOf(cell)) : TextOf(cell)));
        var text = new StringBuilder(StartsWithEmptyLine ? "\n" : "");
        if (layout == TableLayout.List)
        {
            rows.ForEach(row => text.Append(row[0]).Append('\n'));
            return text.ToString();
        }

        int[] widths =
        [
            .. columns.Select((column, i) => column.IsFixed
                ? column.Width
                : Math.Max(Math.Max(column.Width, column.Header.Length), rows.Count == 0 ? 0 : rows.Max(row => row[i].Length) + column.Margin)),
        ];
        rows.Insert(0, [.. columns.Select(column => column.Header)]);
        for (int line = 0; line < rows.Count; line++)
        {
            string[] row = rows[line];
            for (int i = 0; i < row.Length; i++)
            {
                bool isLast = i == row.Length - 1;
                Color color = !paint ? Color.None : line == 0 ? Color.Bold : (_rows[line - 1][i] as Cell)?.Color ?? Color.None;
                text.Append(color == Color.None ? row[i] : $"\e[{(int)color}m{row[i]}\e[0m");
                text.Append(' ', isLast && layout == TableLayout.Padded ? 0 : Math.Max(0, widths[i] - row[i].Length)).Append(layout == TableLayout.Tabbed ? "\t" : isLast ? "" : " ");
            }

            text.Append('\n');
        }

        return text.ToString();
    }

    private string TextOf(object? value) => value switch
    {
        null => Missing,
        string text => text,
        Cell cell => cell.Text,
        bool flag => flag ? "true" : "false",
        double number => JavaNumber.Print(number),
        IDictionary members => string.Join(',', members.Keys.Cast<object>().Select(key => $"{key}={TextOf(members[key])}")),
        IEnumerable items => string.Join(',', items.Cast<object?>().Select(TextOf)),
        _ => value.ToString() ?? "",
    };
}
