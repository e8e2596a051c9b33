using System.Globalization;
using System.Text;
using Compat.Schemas.Logical;

namespace Compat.Operations.Filtering;

/// <summary>A time in a filter. A date or a month stands for all of its instants. A time without an offset is UTC.</summary>
internal sealed class TimeOperand(Moment start, Int128 lengthNanos)
{
    private const int MaxBytes = 80;
    private const long NanosPerDay = 86_400_000_000_000;

    /// <summary>Null if the text is no time.</summary>
    public static TimeOperand? Parse(string text)
    {
        if (DateTime.TryParseExact(text, "yyyy-MM", CultureInfo.InvariantCulture, DateTimeStyles.None, out DateTime month)
            && Temporals.Read($"{text}-01") is { } firstDay)
        {
            return new TimeOperand(firstDay, DateTime.DaysInMonth(month.Year, month.Month) * NanosPerDay);
        }

        return Read(text) is { } moment ? new TimeOperand(moment, moment.HasTime ? 1 : NanosPerDay) : null;
    }

    /// <summary>A quick test that spares most texts the parser.</summary>
    public static bool MayBeTime(ReadOnlySpan<byte> text) =>
        text.Length <= MaxBytes && text is [_, _, _, _, (byte)'-', ..] or [_, _, (byte)':', ..];

    /// <summary>Whether a text is before (-1), within (0) or after (1) the operand; null if it is no comparable time.</summary>
    public int? Locate(ReadOnlySpan<byte> text)
    {
        if (!MayBeTime(text) || Read(Encoding.UTF8.GetString(text)) is not { } time || time.HasDate != start.HasDate)
        {
            return null;
        }

        if (time.Nanos < start.Nanos)
        {
            return -1;
        }

        return time.Nanos < start.Nanos + lengthNanos ? 0 : 1;
    }

    /// <summary>Java's ZonedDateTime names its zone after the offset, as in +02:00[Europe/Paris].</summary>
    private static Moment? Read(string text) => Temporals.Read(text.EndsWith(']') ? text.Split('[')[0] : text);
}
