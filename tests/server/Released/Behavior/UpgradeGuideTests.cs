using System.Text.RegularExpressions;

namespace Compat.Server.Tests.Released.Behavior;

/// <summary>A row in UPGRADE.md does not excuse a break.</summary>
public class UpgradeGuideTests
{
    private const string Heading = "\n## Changes that need action\n";
    private const string NoAction = "A working program needs no action.";
    private const string ExistingTest = $"{nameof(UpgradeGuideTests)}.{nameof(Every_new_row_is_justified)}";

    // The breaks up to 0.6.0, as VERSION SUBJECT. No later release adds to this file.
    private static readonly string[] EarlierRows = File.ReadAllLines(Path.Combine(Paths.SourceFolder(), "EarlierUpgradeRows.txt"));

    [Fact]
    public void Every_new_row_is_justified()
    {
        string guide = File.ReadAllText(Path.Combine(Paths.Repository, "docs", "guides", "UPGRADE.md"));
        Assert.Contains(Heading, guide);

        string[] problems = [.. FindProblems(guide.Split(Heading)[1].Split("\n## ")[0])];

        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("0.6.0", $"| a | b | c | corrected: `{ExistingTest}` |", 0)]
    [InlineData("0.6.0", $"| a | b | c | security: `{ExistingTest}` |", 0)]
    [InlineData("0.6.0", $"| a | b | c | simpler: `{ExistingTest}` |", 1)]
    [InlineData("0.6.0", "| a | b | c | corrected: `UpgradeGuideTests.Missing` |", 1)]
    [InlineData("0.6.0", "| packages | b | c |", 1)]
    [InlineData("0.6.0", "- A change outside the table.", 1)]
    [InlineData("0.7.0", "A change in prose.", 1)]
    [InlineData("0.7.0", NoAction, 0)]
    [InlineData("0.4.0", "| packages | b | c |", 0)]
    [InlineData("0.4.0", "| a new subject | b | c |", 1)]
    public void A_new_row_needs_a_mark_and_an_existing_test(string version, string row, int problems) =>
        Assert.Equal(problems, FindProblems($"### Version {version}\n\n{row}\n").Count());

    private static IEnumerable<string> FindProblems(string section)
    {
        List<string> earlier = [.. EarlierRows];
        string version = "";
        foreach (string line in section.Split('\n'))
        {
            if (line.Split(' ') is ["###", "Version", var number])
            {
                version = number;
            }

            string subject = line.TrimStart('|').Split('|')[0].Trim();
            bool isChange = version.Length > 0 && line is not ("" or NoAction or ['#', ..]) && subject is not ("subject" or "---");
            if (!isChange || earlier.Remove($"{version} {subject}"))
            {
                continue;
            }

            Match reason = Regex.Match(line, @"\| (\w+): `([\w.]+)` \|$");
            string? problem = reason.Success
                ? Justification.FindProblem(reason.Groups[1].Value, reason.Groups[2].Value)
                : "its last column must be corrected: `CLASS.METHOD` or security: `CLASS.METHOD`, with a test that shows the former harm";
            if (problem is not null)
            {
                yield return $"UPGRADE.md, {version}, {subject}: {problem}";
            }
        }
    }
}
