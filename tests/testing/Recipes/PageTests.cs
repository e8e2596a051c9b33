namespace Compat.Testing.Tests.Recipes;

/// <summary>Each recipe of the page is a test that runs, line for line.</summary>
public class PageTests
{
    private const string Begin = "// recipe";
    private const string End = "// end";

    [Fact]
    public void The_recipes_of_the_page_are_those_that_run()
    {
        string[] tests = MarkedIn("GuideRecipes.cs");
        string[] page = CodeOf("docs/guides/TESTING.md");
        string sharedApp = string.Join('\n', File.ReadLines(Path.Combine(Paths.Repository, "samples/orders/Orders.Tests/SharedAppTests.cs")));
        string[] aspire = [.. MarkedIn("../../aspire/host/Program.cs"), .. MarkedIn("../../aspire/RecipeTests.cs")];

        // SampleTests runs the first block and the shared application. The second is the set-up, which is marked instead of the first recipe.
        Assert.Equal(GuideRecipes.All.Length, tests.Length);
        Assert.Equal(
            [CodeOf("src/Testing/README.md")[0], .. tests, .. MarkedIn("TypedRecipeTests.cs"), .. MarkedIn("../Clients/ShopStyle.cs"), sharedApp, .. aspire],
            page);
    }

    internal static string[] CodeOf(string page) => [.. Blocks(File.ReadAllLines(Path.Combine(Paths.Repository, page)), "```csharp", "```")];

    private static string[] MarkedIn(string file) => [.. Blocks(File.ReadAllLines(Path.Combine(Paths.SourceFolder(), file)), Begin, End)];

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
