namespace Compat.Testing.Tests.Recipes;

/// <summary>Each recipe of the page is a test that runs, line for line.</summary>
public class PageTests
{
    private const string Begin = "// recipe";
    private const string End = "// end";

    [Fact]
    public void The_recipes_of_the_page_are_those_that_run()
    {
        string[] tests = [.. Blocks(File.ReadAllLines(Path.Combine(Paths.SourceFolder(), "RecipeTests.cs")), Begin, End)];
        string[] page = [.. Blocks(File.ReadAllLines(Path.Combine(Paths.SourceFolder(), "../../../docs/guides/TESTING.md")).SkipWhile(line => line != "## Recipes"), "```csharp", "```")];

        Assert.Equal(24, tests.Length);
        Assert.Equal(tests, page);
    }

    private static IEnumerable<string> Blocks(IEnumerable<string> lines, string begin, string end)
    {
        List<string>? block = null;
        foreach (string line in lines)
        {
            if (line.Trim() == begin)
            {
                block = [];
            }
            else if (line.Trim() == end && block is not null)
            {
                int indent = block.Where(each => each.Length > 0).Min(each => each.Length - each.TrimStart().Length);
                yield return string.Join('\n', block.Select(each => each.Length == 0 ? each : each[indent..]));
                block = null;
            }
            else
            {
                block?.Add(line);
            }
        }
    }
}
