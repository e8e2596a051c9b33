using System.Net;
using System.Runtime.CompilerServices;
using System.Text;

namespace Compat.Checking.Reports;

/// <summary>Builds HTML or XML. Every interpolated value is escaped, so records and logs stay text.</summary>
internal sealed class Markup(string start)
{
    private readonly StringBuilder _text = new StringBuilder(start).Append('\n');

    public void Add(Line line) => _text.Append(line.Text).Append('\n');

    public override string ToString() => _text.ToString();

    [InterpolatedStringHandler]
    internal readonly struct Line(int literalLength, int formattedCount)
    {
        public StringBuilder Text { get; } = new(literalLength + formattedCount);

        public void AppendLiteral(string markup) => Text.Append(markup);

        public void AppendFormatted(double number, string format = "0.###") =>
            Text.Append(number.ToString(format, System.Globalization.CultureInfo.InvariantCulture));

        public void AppendFormatted(string? text)
        {
            foreach (char each in WebUtility.HtmlEncode(text ?? ""))
            {
                // XML has no way to write these characters.
                if ((char.IsControl(each) && each is not ('\n' or '\t')) || each >= '\uFFFE')
                {
                    Text.Append($"\\u{(int)each:X4}");
                }
                else
                {
                    Text.Append(each);
                }
            }
        }
    }
}
