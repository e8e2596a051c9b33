namespace Compat.Web.Tests.Console.Hosting;

public sealed class PageTypesTests
{
    [Fact]
    public void TypeScript_declarations_of_the_page_match_the_JSON_records()
    {
        string page = Path.Combine(Paths.Repository, "src", "Web", "Console", "Page");
        Dictionary<string, string> expected =
            PageTypes.Generate().ToDictionary(file => Path.Combine(page, file.Key, PageTypes.FileName), file => file.Value);
        if (Environment.GetEnvironmentVariable("UPDATE_PAGE_TYPES") == "1")
        {
            Array.ForEach(FindFiles(), File.Delete);
            foreach ((string path, string text) in expected)
            {
                File.WriteAllText(path, text);
            }
        }

        string[] stale = [.. FindFiles().Union(expected.Keys).Where(IsStale)];

        Assert.True(stale.Length == 0, $"Run this test with UPDATE_PAGE_TYPES=1 to update {string.Join(", ", stale)}.");

        string[] FindFiles() => Directory.GetFiles(page, PageTypes.FileName, SearchOption.AllDirectories);

        bool IsStale(string path) =>
            !File.Exists(path) || File.ReadAllText(path).ReplaceLineEndings("\n") != expected.GetValueOrDefault(path);
    }
}
