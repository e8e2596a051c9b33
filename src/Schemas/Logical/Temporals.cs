using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Compat.Schemas.Logical;

/// <summary>Converts exactly between ISO 8601 and counts of days or fractions of seconds. DateTime alone would lose nanoseconds.</summary>
internal static partial class Temporals
{
    private const long SecondsPerDay = 86_400;
    private const long NanosPerSecond = 1_000_000_000;
    private const long FirstSecond = -62_135_596_800;
    private const long LastSecond = 253_402_300_799;
    private const string DateFormat = "yyyy-MM-dd";

    /// <summary>Null outside the years 1 to 9999, and for a time outside a day. The fixed width makes the texts sort by time.</summary>
    public static string? Print(LogicalType type, long count)
    {
        Int128 sinceYearOne = ((Int128)count * NanosPerUnit(type)) - ((Int128)FirstSecond * NanosPerSecond);
        Int128 second = FirstSecond + (sinceYearOne / NanosPerSecond);
        if (sinceYearOne < 0 || second > LastSecond || (type.Kind == LogicalKind.Time && (second < 0 || second >= SecondsPerDay)))
        {
            return null;
        }

        string text = new DateTime(((long)second - FirstSecond) * TimeSpan.TicksPerSecond).ToString("s", CultureInfo.InvariantCulture);
        string fraction = ((long)(sinceYearOne % NanosPerSecond)).ToString("D9", CultureInfo.InvariantCulture)[..type.Scale];
        return type.Kind switch
        {
            LogicalKind.Date => text[..DateFormat.Length],
            LogicalKind.Time => $"{text[(DateFormat.Length + 1)..]}.{fraction}",
            LogicalKind.Timestamp => $"{text}.{fraction}Z",
            _ => $"{text}.{fraction}",
        };
    }

    /// <exception cref="FormatException">The text does not fit. The message continues a sentence about the value.</exception>
    public static long Parse(LogicalType type, string text)
    {
        bool needsDate = type.Kind != LogicalKind.Time;
        bool needsTime = type.Kind != LogicalKind.Date;
        if (Read(text) is not { } moment || moment.HasDate != needsDate || moment.HasTime != needsTime)
        {
            throw new FormatException($"is not a valid {Example(type.Kind)}");
        }

        if (type.Kind == LogicalKind.Timestamp && moment.OffsetSeconds is null)
        {
            throw new FormatException("has no time zone, so the instant is ambiguous. Add Z for UTC, or an offset such as +02:00");
        }

        if (type.Kind != LogicalKind.Timestamp && moment.OffsetSeconds is { } offset && !(type.TakesUtc && offset == 0))
        {
            throw new FormatException("has a time zone, which this type cannot store. Leave it out");
        }

        (Int128 count, Int128 rest) = Int128.DivRem(moment.Nanos, NanosPerUnit(type));
        if (rest != 0)
        {
            throw new FormatException($"has more than the {type.Scale} decimal places that this type stores. Round it first");
        }

        if (count < long.MinValue || count > long.MaxValue)
        {
            throw new FormatException("is outside the range of 64-bit nanoseconds, which is from 1677 to 2262");
        }

        return (long)count;
    }

    /// <summary>Reads a date, a time or both; null for any other text.</summary>
    public static Moment? Read(string text)
    {
        GroupCollection parts = Syntax().Match(text).Groups;
        bool hasDate = parts["date"].Success;
        bool hasTime = parts["hour"].Success;
        DateTime day = DateTime.UnixEpoch;
        bool isValid = hasDate
            ? DateTime.TryParseExact(parts["date"].ValueSpan, DateFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out day)
            : hasTime;
        if (!isValid)
        {
            return null;
        }

        int sign = parts["zone"].ValueSpan is ['-', ..] ? -1 : 1;
        int offset = sign * ((Number("zoneHour") * 3600) + (Number("zoneMinute") * 60));
        int secondOfDay = (Number("hour") * 3600) + (Number("minute") * 60) + Number("second");
        Int128 second = FirstSecond + (day.Ticks / TimeSpan.TicksPerSecond) + secondOfDay - offset;
        int nanos = int.Parse(parts["fraction"].Value.PadRight(LogicalType.Nanos, '0'), CultureInfo.InvariantCulture);
        return new Moment((second * NanosPerSecond) + nanos, hasDate, hasTime, parts["zone"].Success ? offset : null);

        int Number(string name) => parts[name].Success ? int.Parse(parts[name].ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    /// <summary>A faster <see cref="Parse"/> for a date, or a timestamp with seconds. Null leaves the text to that method.</summary>
    public static long? ParseUsual(LogicalType type, ReadOnlySpan<byte> text)
    {
        const int MaxBytes = 32;
        Span<char> characters = stackalloc char[MaxBytes];
        if (!Encoding.UTF8.TryGetChars(text, characters, out int length) || !HasUsualSyntax(type.Kind, characters[..length]))
        {
            return null;
        }

        // The JSON reader has the library's only fast parser for ISO 8601 with a fraction of any length.
        Span<byte> json = stackalloc byte[length + 2];
        json.Fill((byte)'"');
        text.CopyTo(json[1..]);
        json.Replace((byte)' ', (byte)'T');
        var reader = new Utf8JsonReader(json);
        reader.Read();
        if (TicksOf(reader, hasZone: type.Kind == LogicalKind.Timestamp) is not { } ticks || type.Scale == LogicalType.Nanos)
        {
            return null;
        }

        (long count, long rest) = Math.DivRem(ticks - DateTime.UnixEpoch.Ticks, NanosPerUnit(type) / TimeSpan.NanosecondsPerTick);
        return rest == 0 ? count : null;
    }

    public static long UnitsPerSecond(LogicalType type) => NanosPerSecond / NanosPerUnit(type);

    private static long? TicksOf(Utf8JsonReader reader, bool hasZone)
    {
        if (hasZone)
        {
            return reader.TryGetDateTimeOffset(out DateTimeOffset instant) ? instant.UtcTicks : null;
        }

        return reader.TryGetDateTime(out DateTime local) ? local.Ticks : null;
    }

    private static bool HasUsualSyntax(LogicalKind kind, ReadOnlySpan<char> text)
    {
        LogicalKind written = text switch
        {
            _ when text.Length == DateFormat.Length => LogicalKind.Date,
            [.., 'Z'] or [.., '+' or '-', _, _, ':', _, _] => LogicalKind.Timestamp,
            _ => LogicalKind.LocalTimestamp,
        };
        return kind == written && UsualSyntax().IsMatch(text);
    }

    [GeneratedRegex(
        @"\A[0-9]{4}-[0-9]{2}-[0-9]{2}([T ][0-9]{2}:[0-9]{2}:[0-5][0-9](\.[0-9]{1,6})?(Z|[-+][0-9]{2}:[0-9]{2})?)?\z",
        RegexOptions.ExplicitCapture)]
    private static partial Regex UsualSyntax();

    private static long NanosPerUnit(LogicalType type) => type.Scale switch
    {
        LogicalType.Millis => 1_000_000,
        LogicalType.Micros => 1000,
        LogicalType.Nanos => 1,
        _ => SecondsPerDay * NanosPerSecond,
    };

    private static string Example(LogicalKind kind) => kind switch
    {
        LogicalKind.Date => "date such as \"2026-01-31\"",
        LogicalKind.Time => "time such as \"12:30:00\"",
        LogicalKind.Timestamp => "timestamp such as \"2026-01-31T12:30:00Z\"",
        _ => "local timestamp such as \"2026-01-31T12:30:00\"",
    };

    [GeneratedRegex(
        """
        \A((?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})([Tt ](?=[0-9])|\z))?
        ((?<hour>[01][0-9]|2[0-3]):(?<minute>[0-5][0-9])(:(?<second>[0-5][0-9])(\.(?<fraction>[0-9]{1,9}))?)?
        (?<zone>[Zz]|[-+](?<zoneHour>[01][0-9])(:?(?<zoneMinute>[0-5][0-9]))?)?)?\z
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Syntax();
}

/// <summary>A parsed text. The nanoseconds count from 1970 in UTC, or from midnight if it has no date.</summary>
internal sealed record Moment(Int128 Nanos, bool HasDate, bool HasTime, int? OffsetSeconds);
