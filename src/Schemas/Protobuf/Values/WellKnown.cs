using System.Globalization;
using System.Text;
using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Values;

/// <summary>The messages of <c>google.protobuf</c> that have their own form in JSON.</summary>
internal static class WellKnown
{
    /// <summary>The member of the logical form that has a message's undeclared fields as base 64.</summary>
    public const string UnknownFields = "@unknown";

    private const long FirstSecond = -62_135_596_800, LastSecond = 253_402_300_799, LongestDuration = 315_576_000_000;
    private const int NanosPerSecond = 1_000_000_000;

    /// <summary>The built-in declaration of such a message, or null for any other. A schema's own copy might have other fields.</summary>
    public static Message? Of(Message type) => type.FullName.StartsWith("google.protobuf.", StringComparison.Ordinal) && type.FullName.AsSpan(16)
        is "Any" or "Timestamp" or "Duration" or "FieldMask" or "Struct" or "Value" or "ListValue" or "DoubleValue" or "FloatValue" or "Int64Value"
        or "UInt64Value" or "Int32Value" or "UInt32Value" or "BoolValue" or "StringValue" or "BytesValue" ? BuiltInFiles.Google(type.Name) : null;

    /// <summary>Whether it is the decimal of Connect's Protobuf converter: an unscaled value, a precision and a scale.</summary>
    public static bool IsDecimal(Message type) => type is
    {
        FullName: "confluent.type.Decimal",
        Fields: [{ Number: 1, Kind: FieldKind.Bytes }, { Number: 2, Kind: FieldKind.UInt32 }, { Number: 3, Kind: FieldKind.Int32 }],
    };

    /// <summary>Whether JSON's null is a value of the field's type.</summary>
    public static bool TakesNull(Field field) => !field.IsWrittenAsMap && field.Type?.FullName is "google.protobuf.Value" or "google.protobuf.NullValue";

    /// <summary>The message that the type URL of an Any names, if the schema knows it.</summary>
    public static Message? Find(FileSet files, string url) => files.Root.FindType("." + url[(url.LastIndexOf('/') + 1)..]) as Message;

    /// <summary>Null if the value is out of range.</summary>
    public static string? PrintTimestamp(long seconds, int nanos) => seconds is < FirstSecond or > LastSecond || nanos is < 0 or >= NanosPerSecond ? null
        : $"{new DateTime((seconds - FirstSecond) * TimeSpan.TicksPerSecond).ToString("s", CultureInfo.InvariantCulture)}{Fraction(nanos)}Z";

    /// <summary>Null if the value is out of range.</summary>
    public static string? PrintDuration(long seconds, int nanos) =>
        seconds is < -LongestDuration or > LongestDuration || nanos is <= -NanosPerSecond or >= NanosPerSecond || Math.Sign(seconds) * Math.Sign(nanos) < 0 ? null
        : $"{(seconds < 0 || nanos < 0 ? "-" : "")}{Math.Abs(seconds)}{Fraction(Math.Abs(nanos))}s";

    /// <summary>Reads RFC 3339, with up to nine decimal places.</summary>
    public static bool TryParseTimestamp(ReadOnlySpan<char> text, out long seconds, out int nanos)
    {
        seconds = nanos = 0;
        int offset = 0;
        if (text is [.., 'Z' or 'z'])
        {
            text = text[..^1];
        }
        else if (text is [.., '+' or '-', _, _, ':', _, _] && Digits(text[^5..^3]) is >= 0 and < 24 and var hours && Digits(text[^2..]) is >= 0 and < 60 and var minutes)
        {
            offset = (int)((hours * 60) + minutes) * (text[^6] == '-' ? -60 : 60);
            text = text[..^6];
        }
        else
        {
            return false;
        }

        if (text.Length < 19 || !TryFraction(text[19..], out nanos) || !DateTime.TryParseExact(text[..19], "s", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time))
        {
            return false;
        }

        seconds = (time.Ticks / TimeSpan.TicksPerSecond) + FirstSecond - offset;
        return seconds is >= FirstSecond and <= LastSecond;
    }

    public static bool TryParseDuration(ReadOnlySpan<char> text, out long seconds, out int nanos)
    {
        int sign = text is ['-', ..] ? -1 : 1;
        text = text is [.., 's'] ? text[(sign < 0 ? 1 : 0)..^1] : "";
        int point = text.Contains('.') ? text.IndexOf('.') : text.Length;
        seconds = Digits(text[..point]);
        bool isValid = TryFraction(text[point..], out nanos) && seconds is >= 0 and <= LongestDuration;
        seconds *= sign;
        nanos *= sign;
        return isValid;
    }

    /// <summary>Turns the path of a FieldMask from JSON's camel case into field names.</summary>
    public static string SnakeCase(string path)
    {
        var text = new StringBuilder();
        foreach (char c in path)
        {
            _ = char.IsAsciiLetterUpper(c) ? text.Append('_').Append(char.ToLowerInvariant(c)) : text.Append(c);
        }

        return text.ToString();
    }

    private static string Fraction(int nanos) =>
        nanos == 0 ? "" : "." + nanos.ToString("D9", CultureInfo.InvariantCulture)[..(nanos % 1_000_000 == 0 ? 3 : nanos % 1000 == 0 ? 6 : 9)];

    private static bool TryFraction(ReadOnlySpan<char> text, out int nanos)
    {
        nanos = text is [] ? 0 : text is ['.', _, ..] && text.Length <= 10 ? (int)Digits(text[1..].ToString().PadRight(9, '0')) : -1;
        return nanos >= 0;
    }

    private static long Digits(ReadOnlySpan<char> text) => long.TryParse(text, NumberStyles.None, null, out long value) ? value : -1;
}
