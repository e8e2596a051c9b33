using System.Text.RegularExpressions;

namespace Compat.Architecture.Tests;

/// <summary>The order of usings. No analyzer reports it, and <c>dotnet format</c> has to load every project to check it.</summary>
public partial class UsingTests
{
    [Fact]
    public void Usings_are_sorted() =>
        Rule.Holds(
            Repository.FilesUnder("src", ".cs").Concat(Repository.FilesUnder("tests", ".cs")).Where(path => !AreSorted(File.ReadLines(Repository.PathOf(path)))),
            "Sort the usings: namespaces, static usings, aliases; each by name, with System first. `dotnet format` does it.");

    [Theory]
    [InlineData(true, "System", "System.Net", "Compat.Log", "Compat.Log.Storage", "Compat.Logs", "CsCheck", "static System.Math", "static Compat.A", "A = Z", "B = System.Y")]
    [InlineData(true, "System.IO", "System.Iterators", "System.IZ")]
    [InlineData(false, "Compat.Log", "System.Net")]
    [InlineData(false, "Compat.Wire", "Compat.Log")]
    [InlineData(false, "static Compat.A", "Xunit")]
    [InlineData(false, "A = Z", "static Compat.A")]
    public void The_order_is_that_of_the_SDK(bool isSorted, params string[] usings) => Assert.Equal(isSorted, AreSorted(usings.Select(name => $"using {name};")));

    private static bool AreSorted(IEnumerable<string> lines)
    {
        string[] keys = [.. lines.Select(line => Directive().Match(line)).Where(match => match.Success).Select(SortKey)];
        return keys.SequenceEqual(keys.Order(StringComparer.OrdinalIgnoreCase));
    }

    private static string SortKey(Match directive)
    {
        string name = directive.Groups["name"].Value;
        int kind = directive.Groups["alias"].Success ? 2 : directive.Groups["static"].Success ? 1 : 0;
        return $"{kind}{(name.Split('.')[0] == "System" ? 0 : 1)}{name}";
    }

    [GeneratedRegex(@"^using (?<static>static )?(?<name>[\w.]+)(?:(?<alias> = .+)|<.+>)?;")]
    private static partial Regex Directive();
}
