using System.Text;
using Compat.Schemas.Formats;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Text whose lines are indented by two spaces per level. Empty lines are indented too, as in Confluent's registry.</summary>
internal sealed class IndentedText
{
    /// <summary>The characters of a printed schema. Indentation and full names can make it many times longer than its source.</summary>
    public const int MaxLength = 32 << 20;

    private readonly StringBuilder _text = new();
    private bool _isAtLineStart = true;

    public int Level { get; set; }

    public IndentedText Add(string text)
    {
        _text.Append(' ', _isAtLineStart ? 2 * Level : 0).Append(text);
        _isAtLineStart = false;
        return _text.Length <= MaxLength ? this
            : throw new SchemaException($"The formatted schema is longer than the limit of {MaxLength} characters. Split it into several files with references.");
    }

    public IndentedText Add(int number) => Add(number.ToString(System.Globalization.CultureInfo.InvariantCulture));

    /// <summary>Adds text and ends the line.</summary>
    public void End(string text = "")
    {
        Add(text)._text.Append('\n');
        _isAtLineStart = true;
    }

    public override string ToString() => _text.ToString();
}
