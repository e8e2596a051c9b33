using System.Globalization;
using System.Text;
using Compat.Tools.Framework;

namespace Compat.Tools.Consuming;

/// <summary>The patterns of Java's SimpleDateFormat for dates, times and zone offsets.</summary>
internal static class JavaDateFormat
{
    public static string Format(string pattern, DateTimeOffset time)
    {
        var text = new StringBuilder();
        bool isQuoted = false;
        for (int i = 0, count; i < pattern.Length; i += count)
        {
            char letter = pattern[i];
            count = pattern.AsSpan(i).IndexOfAnyExcept(letter) is >= 0 and var length ? length : pattern.Length - i;
            if (letter == '\'')
            {
                text.Append('\'', count / 2);
                isQuoted ^= count % 2 == 1;
            }
            else
            {
                text.Append(isQuoted || !char.IsAsciiLetter(letter) ? new string(letter, count) : FieldOf(letter, count, time));
            }
        }

        return text.ToString();
    }

    private static string FieldOf(char letter, int count, DateTimeOffset time)
    {
        return letter switch
        {
            'y' or 'Y' => Number(count == 2 ? time.Year % 100 : time.Year),
            'M' or 'L' => count < 3 ? Number(time.Month) : Text(count == 3 ? "MMM" : "MMMM"),
            'd' => Number(time.Day),
            'D' => Number(time.DayOfYear),
            'E' => Text(count < 4 ? "ddd" : "dddd"),
            'a' => Text("tt"),
            'H' => Number(time.Hour),
            'k' => Number(time.Hour == 0 ? 24 : time.Hour),
            'K' => Number(time.Hour % 12),
            'h' => Number(((time.Hour + 11) % 12) + 1),
            'm' => Number(time.Minute),
            's' => Number(time.Second),
            'S' => Number(time.Millisecond),
            'z' => time.Offset == TimeSpan.Zero ? "UTC" : $"GMT{Text("zzz")}",
            'X' when time.Offset == TimeSpan.Zero => "Z",
            'X' when count != 2 => Text(count == 1 ? "zz" : "zzz"),
            'X' or 'Z' => Text("zzz").Remove(3, 1),
            _ => throw new ToolException($"Illegal pattern character '{letter}'"),
        };

        string Number(int value) => value.ToString(CultureInfo.InvariantCulture).PadLeft(count, '0');

        string Text(string format) => time.ToString(format, CultureInfo.InvariantCulture);
    }
}
