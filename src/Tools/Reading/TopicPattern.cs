using Compat.Tools.Framework;

namespace Compat.Tools.Reading;

/// <summary><c>--topics PATTERN</c> of <c>compat read</c> and <c>compat trace</c>.</summary>
internal static class TopicPattern
{
    public const string Name = "topics";

    public static Option Declare(string effect) =>
        Option.Value(Name, "PATTERN", $"{effect} whose whole name fits a regular expression, such as 'orders.*'");

    /// <summary>The test of a name; null without the option. Internal topics never fit.</summary>
    public static Func<string, bool>? Of(ParsedArguments arguments)
    {
        if (arguments.Text(Name) is not { } text)
        {
            return null;
        }

        Func<string, bool> matches = JavaText.WholeMatch(text) ?? throw UsageException.BadValue(Name, "a regular expression such as 'orders.*'", text);
        return name => !name.StartsWith("__", StringComparison.Ordinal) && matches(name);
    }
}
