using System.Text.RegularExpressions;

namespace Compat.Tools.Tests;

/// <summary>A call of a tool in the manual: a line of a code block, or code in a table that names a server.</summary>
/// <param name="Text">The command, with continued lines joined.</param>
/// <param name="Output">The block of type text that follows, in which "..." stands for any text; null if there is none.</param>
internal sealed partial record ManualExample(string Text, string? Output)
{
    /// <summary>What a leading <c>printf</c> sends to the tool.</summary>
    public string Input => Pipe().Match(Text).Groups[1].Value.Replace(@"\n", "\n");

    /// <summary>The words of the command, without quotes.</summary>
    public string[] Words => [.. Word().Matches(Pipe().Replace(Text, "")).Select(word => word.Value.Replace("'", ""))];

    public Tool? Tool => Words switch
    {
        // These need the program, and tests/compat, tests/server and tests/checking run them.
        ["compat", "save" or "restore" or "run" or "check" or "test-server", ..] => null,
        ["compat", var name, ..] => ToolList.Find(name),
        [var program, ..] when ToolList.NameOfLink(program) is { } name => ToolList.Find(name) ?? throw new InvalidOperationException($"{program} is not a tool"),
        _ => null,
    };

    public string[] Arguments => Words[(Words[0] == "compat" ? 2 : 1)..];

    /// <summary>All commands of a page, in order. Those of other programs have no <see cref="Tool"/>.</summary>
    public static List<ManualExample> Of(string page)
    {
        List<ManualExample> examples = [];
        foreach (Match match in BlockOrCell().Matches(File.ReadAllText(Path.Combine(Paths.Repository, page))))
        {
            string code = match.Groups["code"].Value;
            if (match.Groups["type"].Value == "text" && examples.Count > 0)
            {
                examples[^1] = examples[^1] with { Output = code };
            }
            else if (match.Groups["type"].Value == "")
            {
                examples.AddRange(code.Replace("\\\n", " ").Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => new ManualExample(line, null)));
            }
        }

        return examples;
    }

    [GeneratedRegex(@"^```(?<type>\w*)\n(?<code>(?s:.*?))^```|\| `(?<code>[^`\n]* (?:--bootstrap-server|-b) localhost[^`\n]*)` \|", RegexOptions.Multiline)]
    private static partial Regex BlockOrCell();

    [GeneratedRegex(@"^printf '([^']*)' \| ")]
    private static partial Regex Pipe();

    [GeneratedRegex(@"(?:'[^']*'|[^\s'])+")]
    private static partial Regex Word();
}
