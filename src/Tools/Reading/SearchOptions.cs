using System.Text;
using Compat.Operations.Filtering;
using Compat.Operations.Pulling;
using Compat.Tools.Framework;

namespace Compat.Tools.Reading;

/// <summary><c>--key</c>, <c>--header</c> and <c>--where</c> of the short commands.</summary>
internal static class SearchOptions
{
    public static Option[] Declare(string items) =>
    [
        Option.Value("key", "TEXT", $"only {items} with this key, or with one of these").Repeated(),
        Option.Value("header", "NAME=VALUE", $"only {items} with this header").Repeated(),
        Option.Value("where", "FILTER", $"only {items} that fit a filter, such as customer.id=7").Repeated(),
    ];

    public static Selection Of(ParsedArguments arguments) => new()
    {
        Keys = [.. arguments.All("key").Select(Encoding.UTF8.GetBytes)],
        Headers = [.. arguments.All("header").Select(HeaderOf)],
        Filters = [.. arguments.All("where").Select(text => new RecordFilter(WithQuotes(text)))],
    };

    /// <summary>Says how a search without a result was understood.</summary>
    public static void ExplainNoMatch(Selection selection, Action<string> writeLine)
    {
        if (selection.IsSearch)
        {
            writeLine("No record matches. A record must meet all of these conditions:");
            selection.Explain().ForEach(line => writeLine($"  {OutputWriter.Escape(line)}"));
        }
    }

    private static (byte[] Name, byte[]? Value) HeaderOf(string text)
    {
        string[] parts = text.Split('=', 2);
        return (Encoding.UTF8.GetBytes(parts[0]), parts is [_, var value] ? Encoding.UTF8.GetBytes(value) : null);
    }

    /// <summary>
    /// The shell has removed the quotes of <c>name="Ann Lee"</c>, so words after a single comparison belong to its value.
    /// </summary>
    private static string WithQuotes(string text)
    {
        bool lacksQuotes = text.Split('=') is [var name, var value]
            && !name.Contains(' ') && value.Trim().Contains(' ') && !value.AsSpan().ContainsAny("\"\\<>:");
        string quoted = lacksQuotes ? text.Replace("=", "=\"", StringComparison.Ordinal) + '"' : text;

        // As one term, an exclusion selects more than as several, so no empty result would show a mistake.
        UsageException.ThrowIf(
            lacksQuotes && (text.StartsWith('-') || text.Contains("!=", StringComparison.Ordinal)),
            $"The filter may be one term or several. For one, write --where '{quoted}'. For several, repeat --where.");
        return quoted;
    }
}
