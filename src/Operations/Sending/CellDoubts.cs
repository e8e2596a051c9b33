using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Compat.Operations.Records;
using Compat.Schemas.Formats;

namespace Compat.Operations.Sending;

/// <summary>Finds valid CSV cells that would be stored as another number than the spreadsheet had. It changes no value.</summary>
internal sealed partial class CellDoubts(WriteWarnings warnings)
{
    private const int ExactFloatDigits = 7;
    private const int ExactDoubleDigits = 15;

    // A column's first doubt and first proof are enough, and the others would each cost a message.
    private readonly HashSet<(int Column, bool IsProof)> _points = [];

    public void Check(CsvRow row, long line, ColumnMap map)
    {
        foreach (RowMember member in map.Members)
        {
            if (member.Nested is { } nested)
            {
                Check(row, line, nested);
            }
            else if (member.Field is { } field)
            {
                Check(new Cell(row, line, member.Column), field.Number);
            }
        }
    }

    // Spreadsheets switch to this form at twelve digits.
    [GeneratedRegex(@"\A-?[1-9]([.,][0-9]{1,14})?[Ee]\+0?(1[1-9]|[2-9][0-9])\z")]
    private static partial Regex SpreadsheetExponent();

    private void Check(Cell cell, NumberKind kind)
    {
        // Where a point groups thousands, the comma marks decimals, and so separates no cells.
        bool mayBeGrouped = kind == NumberKind.Whole || (kind != NumberKind.None && cell.Row.Separator is not (',' or '|'));
        if (mayBeGrouped && cell.Bytes.Contains((byte)'.'))
        {
            CheckGrouping(cell);
        }

        if (kind is NumberKind.Float or NumberKind.Double)
        {
            CheckPrecision(cell, isFloat: kind == NumberKind.Float);
        }
        else if (kind != NumberKind.Decimal || cell.Bytes.Length <= ExactDoubleDigits)
        {
            // In a field with fractions, a longer number is a double with all its digits.
            CheckExponent(cell);
        }
    }

    /// <summary>One number such as 0.5 shows that the points of a whole column mark decimals.</summary>
    private void CheckGrouping(Cell cell)
    {
        ReadOnlySpan<byte> digits = cell.Bytes.TrimStart("+-"u8);
        bool isProof = digits is not ({ Length: <= 7 } and [not (byte)'0', .., (byte)'.', _, _, _]) || digits.ContainsAny("Ee"u8);
        if (!_points.Add((cell.Column, isProof)))
        {
            return;
        }

        string question = $"points in {cell.Name}";
        if (isProof)
        {
            warnings.Settle(question);
            return;
        }

        warnings.Doubt(question, cell.Line, $"The column {cell.Name} has {cell.Text}, which is read as {cell.Text.TrimEnd('0').TrimEnd('.')}. "
            + $"If it means {cell.Text.Replace(".", "", StringComparison.Ordinal)}, save the file without thousands separators.");
    }

    private void CheckExponent(Cell cell)
    {
        if (cell.Bytes is [.., (byte)'+', _, _] or [.., (byte)'+', _, _, _] && SpreadsheetExponent().IsMatch(cell.Text))
        {
            string text = $"The column {cell.Name} has {cell.Text}, which a spreadsheet may have rounded. Save the column with all its digits.";
            warnings.Found(cell.Line, text, $"exponent in {cell.Name}");
        }
    }

    /// <summary>A floating-point field rounds every fraction, so only whole numbers are compared.</summary>
    private void CheckPrecision(Cell cell, bool isFloat)
    {
        CultureInfo culture = CultureInfo.InvariantCulture;
        if (cell.Bytes.Length <= (isFloat ? ExactFloatDigits : ExactDoubleDigits) || !decimal.TryParse(cell.Bytes, NumberStyles.Integer, culture, out decimal given))
        {
            return;
        }

        string stored = isFloat ? float.Parse(cell.Text, culture).ToString(culture) : double.Parse(cell.Text, culture).ToString(culture);
        if (decimal.TryParse(stored, NumberStyles.Float, culture, out decimal kept) && kept != given)
        {
            string text = $"The column {cell.Name} has {cell.Text}, which its field rounds to {stored}. Round the column, or give the field a more precise type.";
            warnings.Found(cell.Line, text, $"precision of {cell.Name}");
        }
    }

    private readonly record struct Cell(CsvRow Row, long Line, int Column)
    {
        public ReadOnlySpan<byte> Bytes => new ReadOnlySpan<byte>(Row.Cells[Column]).Trim(" \t"u8);

        public string Text => Encoding.UTF8.GetString(Bytes);

        public string Name => SchemaJson.Quote(Row.Columns[Column]);
    }
}
