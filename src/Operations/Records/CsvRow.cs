using System.Text;
using System.Text.Json;
using Compat.Schemas.Formats;
using Compat.Schemas.Registry;

namespace Compat.Operations.Records;

/// <summary>An event of a CSV file, whose cells have no types yet.</summary>
/// <param name="Columns">The names, which all rows of a file share. A column with an empty name is left out.</param>
/// <param name="Cells">UTF-8 for at least the named columns; null for an empty cell without quotes.</param>
internal sealed record CsvRow(string[] Columns, byte[]?[] Cells)
{
    /// <summary>The name of a first column that has none, as pandas and R write it.</summary>
    public const string IndexColumn = "index";

    /// <summary>The file's separator, which hints at how it writes numbers.</summary>
    public char Separator { get; init; } = ',';

    /// <summary>Whether a cell of the <see cref="IndexColumn"/> only numbers its row, so that nothing is lost without it.</summary>
    public static bool IsRowLabel(ReadOnlySpan<byte> cell) => !cell.ContainsAnyExceptInRange((byte)'0', (byte)'9');

    /// <summary>A name without its letter case and punctuation, so that <c>Order ID</c> matches <c>order_id</c>.</summary>
    public static string LooseName(string name) => string.Concat(name.ToUpperInvariant().Where(char.IsLetterOrDigit));

    /// <summary>The reverse of <see cref="ToJson"/>.</summary>
    public static CsvRow Parse(ReadOnlySpan<byte> json)
    {
        JsonProperty[] members = [.. SchemaJson.Parse(json, "The row").EnumerateObject()];
        return new CsvRow(Array.ConvertAll(members, member => member.Name), Array.ConvertAll(members, CellOf));

        static byte[]? CellOf(JsonProperty member) =>
            member.Value.ValueKind == JsonValueKind.Null ? null : Encoding.UTF8.GetBytes(member.Value.ToString());
    }

    /// <summary>An object whose members are strings or null.</summary>
    public ReadOnlyMemory<byte> ToJson()
    {
        JsonBuffer json = new JsonBuffer().Open('{');
        for (int i = 0; i < Columns.Length; i++)
        {
            if (Columns[i] == "")
            {
                continue;
            }

            if (Cells[i] is { } cell)
            {
                json.Name(Columns[i]).Value(cell);
            }
            else
            {
                json.Name(Columns[i]).Raw("null"u8);
            }
        }

        return json.Close('}').Written;
    }
}
