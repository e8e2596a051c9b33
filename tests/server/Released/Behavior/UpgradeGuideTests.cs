namespace Compat.Server.Tests.Released.Behavior;

/// <summary>A row in VERSIONS.md does not excuse a break.</summary>
public class UpgradeGuideTests
{
    private const string NoAction = "A working program needs no action.";
    private const string Additions = "Added: ";
    private const string ExistingTest = $"{nameof(UpgradeGuideTests)}.{nameof(Every_new_row_is_justified)}";

    // The breaks up to 0.6.0, as VERSION SUBJECT. No later release adds to this file.
    private static readonly string[] EarlierRows = File.ReadAllLines(Path.Combine(Paths.SourceFolder(), "EarlierUpgradeRows.txt"));

    [Fact]
    public void Every_new_row_is_justified()
    {
        string page = File.ReadAllText(Path.Combine(Paths.Repository, "docs", "reference", "VERSIONS.md"));

        string[] problems = [.. FindProblems(page, BehaviorFiles.ReadVersionRows())];

        Assert.True(problems.Length == 0, string.Join('\n', problems));
    }

    [Theory]
    [InlineData("| a | b |", "corrected", ExistingTest, 0)]
    [InlineData("| a | b |", "security", ExistingTest, 0)]
    [InlineData("| a | b |", "simpler", ExistingTest, 1)]
    [InlineData("| a | b |", "corrected", "UpgradeGuideTests.Missing", 1)]
    [InlineData("| a | b |\n| a | c |", "corrected", ExistingTest, 1)]
    [InlineData("", "corrected", ExistingTest, 1)]
    public void A_justification_needs_one_row_a_mark_and_an_existing_test(string rows, string mark, string test, int problems) =>
        Assert.Equal(problems, FindProblems($"## Version 0.7.0\n\n{rows}\n", new() { ["0.7.0 a"] = (mark, test) }).Count());

    [Theory]
    [InlineData("0.6.0", "| packages | b | c |", 1)]
    [InlineData("0.6.0", "- A change outside the table.", 1)]
    [InlineData("0.7.0", "A change in prose.", 1)]
    [InlineData("0.7.0", NoAction, 0)]
    [InlineData("0.7.0", "Added: an option.", 0)]
    [InlineData("0.4.0", "| packages | b | c |", 0)]
    [InlineData("0.4.0", "| a new subject | b | c |", 1)]
    public void A_new_change_needs_a_justification(string version, string line, int problems) =>
        Assert.Equal(problems, FindProblems($"## Version {version}\n\n{line}\n", []).Count());

    private static IEnumerable<string> FindProblems(string page, Dictionary<string, (string Mark, string Test)> justifications)
    {
        List<string> earlier = [.. EarlierRows];
        Dictionary<string, (string Mark, string Test)> unused = new(justifications);
        foreach (string change in ChangesOf(page))
        {
            if (earlier.Remove(change))
            {
                continue;
            }

            string? problem = unused.Remove(change, out (string Mark, string Test) reason)
                ? Justification.FindProblem(reason.Mark, reason.Test)
                : "it needs a row in VersionRows.tsv, with a test that shows the former harm";
            if (problem is not null)
            {
                yield return $"VERSIONS.md, {change}: {problem}";
            }
        }

        foreach (string change in unused.Keys)
        {
            yield return $"VersionRows.tsv, {change}: VERSIONS.md has no such row";
        }
    }

    /// <summary>Each row and each line of prose, as VERSION SUBJECT.</summary>
    private static IEnumerable<string> ChangesOf(string page)
    {
        string version = "";
        foreach (string line in page.Split('\n').Where(line => !line.StartsWith(Additions, StringComparison.Ordinal)))
        {
            if (line.Split(' ') is ["##", "Version", var number])
            {
                version = number;
            }

            string subject = line.TrimStart('|').Split('|')[0].Trim();
            if (version.Length > 0 && line is not ("" or NoAction or ['#', ..]) && subject is not ("subject" or "---"))
            {
                yield return $"{version} {subject}";
            }
        }
    }
}
