using System.Text;
using Compat.Schemas.Formats;
using Compat.Schemas.Logical;
using Compat.Schemas.Values;

namespace Compat.Schemas.Avro;

/// <summary>Finds the values of one input that Avro would store as something that their author did not mean.</summary>
/// <param name="onAltered">Receives a message, and its cause, which is the same for all values of a field.</param>
/// <param name="onDoubt">Receives a question about the whole input, and the error if no other value settles it.</param>
/// <param name="onSettled">Receives a question that a value has answered.</param>
internal sealed class AvroDoubts(Action<string, string> onAltered, Action<string, string> onDoubt, Action<string> onSettled)
{
    // A time of this century in a unit that is too large is above the first number, and falls before the second.
    private const long SmallestLikelyCount = 100_000_000;
    private const long SecondsUntilMarch1970 = 5_000_000;

    private const long SecondsUntilYear10000 = 253_402_300_800;
    private const long DaysUntilYear10000 = 2_932_897;

    // Spreadsheets count days from 1900. Their dates before 1980 are also plausible as days since 1970.
    private const long SpreadsheetYear1930 = 10_959;
    private const long SpreadsheetYear1980 = 29_221;
    private const long SpreadsheetYear2050 = 54_789;

    // Some programs write dates as yyyyMMdd, and times as yyyyMMddHHmmss.
    private const long DigitsOfYear1900 = 1900_01_01;
    private const long DigitsOfYear2100 = 2100_01_01;
    private const long TimeDigitsFactor = 1_00_00_00;

    private const long SecondsPerDay = 86_400;

    private const string AreNumbers = "decimals are numbers";
    private const string AreBytes = "decimals are bytes";
    private const string BytesAdvice = "If all decimals are bytes, choose the format avro-json";

    private bool _hasQuotedNumbers;
    private bool _hasBytes;

    /// <summary>Whether the value was printed from a stored record, so that its times and decimals are exact.</summary>
    public bool IsPrinted { get; set; }

    /// <summary>Whether a test has written the values. Its times are often a few seconds after 1970, and never from a spreadsheet.</summary>
    public bool IsTest { get; init; }

    /// <summary>Whether a timestamp is more likely a spreadsheet's serial number of a day.</summary>
    public static bool IsSpreadsheetDate(long count) => count is >= SpreadsheetYear1930 and < SpreadsheetYear2050;

    /// <summary>Whether a timestamp is more likely a date without separators, with or without a time.</summary>
    public static bool IsDateInDigits(long count) =>
        count is (>= DigitsOfYear1900 and < DigitsOfYear2100) or (>= DigitsOfYear1900 * TimeDigitsFactor and < DigitsOfYear2100 * TimeDigitsFactor);

    public static bool HasWrongUnit(LogicalType type, long count)
    {
        if (type.Kind == LogicalKind.Time)
        {
            return count < 0 || count > SecondsPerDay * Temporals.UnitsPerSecond(type);
        }

        if (type.Kind is not (LogicalKind.Timestamp or LogicalKind.LocalTimestamp))
        {
            return type.Kind == LogicalKind.Date && count is >= DaysUntilYear10000 or (>= SpreadsheetYear1980 and < SpreadsheetYear2050);
        }

        if (IsSpreadsheetDate(count) || IsDateInDigits(count))
        {
            return true;
        }

        return count >= SmallestLikelyCount
            && count / Temporals.UnitsPerSecond(type) is < SecondsUntilMarch1970 or >= SecondsUntilYear10000;
    }

    public void NoteDropped(AvroType record, string member) =>
        onAltered($"The member {SchemaJson.Quote(member)} is dropped, because the {record} has no such field.", $"member {member}");

    public void CheckUnit(LogicalType type, long count, ValuePath path)
    {
        if (IsPrinted || (IsTest && count < SmallestLikelyCount) || !HasWrongUnit(type, count))
        {
            return;
        }

        string unit = type.Scale switch
        {
            LogicalType.Millis => "milliseconds",
            LogicalType.Micros => "microseconds",
            LogicalType.Nanos => "nanoseconds",
            _ => "days",
        };
        string meaning = type.Kind == LogicalKind.Time
            ? $"midnight, so {count} is outside a day"
            : $"1970, so {count} means {Temporals.Print(type, count) ?? "a time after the year 9999"}";
        onAltered($"The field {path} counts {unit} since {meaning}. Convert it, or write ISO 8601.", $"unit {path}");
    }

    /// <summary>Text that happens to have the length of a UUID's or a duration's bytes is taken as those bytes.</summary>
    public void CheckFixed(LogicalType type, JsonValue value, ValuePath path)
    {
        if (!IsPrinted && type.Kind is LogicalKind.Uuid or LogicalKind.Duration && !value.Text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            string meaning = LogicalBytes.Print(type, Encoding.ASCII.GetBytes(value.Text)) ?? "";
            onAltered($"The text {value} in {path} is taken as bytes, which mean {meaning}. Write that form, or confirm it with the format avro-json.", $"bytes {path}");
        }
    }

    /// <summary>Whether a decimal in quotes is a number, or has a character for each byte as in Avro's JSON encoding.</summary>
    /// <exception cref="FormatException">It may be either. The message continues a sentence about the value.</exception>
    public ValueForm FormOfDecimal(JsonValue value, ValuePath path, bool namesBranch)
    {
        if (IsPrinted)
        {
            return ValueForm.Either;
        }

        // Only Avro's JSON encoding names a branch. A tab or a line end around a text may be left from splitting a file.
        bool isNumber = Decimals.NumberOf(value) is not null;
        bool isBinary = !isNumber && (namesBranch || value.Text.Trim('\t', '\r', '\n').Any(char.IsControl));
        _hasQuotedNumbers |= isNumber;
        _hasBytes |= isBinary;
        if (_hasQuotedNumbers && _hasBytes)
        {
            throw new FormatException($"is ambiguous, because the input has decimals both as numbers in quotes and as bytes. {BytesAdvice}");
        }

        if (isBinary || (isNumber && value.Text.Contains('.')))
        {
            onSettled(isBinary ? AreBytes : AreNumbers);
        }
        else if (!isNumber)
        {
            onDoubt(AreBytes, $"The text {value} in {path} is not a decimal such as 19.99. {BytesAdvice}.");
        }
        else if (namesBranch)
        {
            // In Avro's JSON encoding, {"bytes":"5"} is the unscaled integer 53.
            onDoubt(AreNumbers, $"The text {value} in {path} is ambiguous: it may be a number or bytes. Write a number without quotes. {BytesAdvice}.");
        }

        return isNumber ? ValueForm.Logical : ValueForm.Either;
    }
}
