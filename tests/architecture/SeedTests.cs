using System.Text.RegularExpressions;
using CsCheck;
using Xunit.Sdk;

namespace Compat.Architecture.Tests;

/// <summary>Randomized tests run the same cases every time, unless new seeds are requested.</summary>
public partial class SeedTests
{
    private static readonly string[] Exempt =
    [
        "tests/architecture/SeedTests.cs", "tests/shared/SeededProperties.cs", "tests/shared/TestSeeds.cs",

        // Concurrent runs need different ports and addresses.
        "/ComposeProcesses.cs", "/ReservedPortsTests.cs", "tests/testing/HttpTests.cs",

        // Brokers and clients need different ids.
        "/ConsoleFixture.cs", "/ReplicaCluster.cs",

        // The load generator's payloads decide no result.
        "tests/load/Workloads/Workload.cs",
    ];

    [Fact]
    public void No_test_draws_its_cases_without_a_seed() => Rule.Holds(
        from path in Repository.FilesUnder("tests", ".cs")
        where !Exempt.Any(end => path.EndsWith(end, StringComparison.Ordinal))
        let lines = Repository.LinesOf(path).ToList()
        let usesCsCheck = lines.Any(line => line.Text.Contains("CsCheck", StringComparison.Ordinal))
        from line in lines
        where UnseededRandom().IsMatch(line.Text) || (usesCsCheck && Sampling().IsMatch(line.Text))
        select $"{path}:{line.Line}: {line.Text.Trim()}",
        "Take the seed from TestSeeds, and check a CsCheck generator with ForAll.");

    [Theory]
    [InlineData("var random = new Random();")]
    [InlineData("Random random = new();")]
    [InlineData("int size = Random.Shared.Next(9);")]
    [InlineData("var random = new Random(Environment.TickCount);")]
    [InlineData("for (int seed = 1; time.GetElapsedTime(start) < limit; seed++)")]
    [InlineData("Gen.Int.Sample(Check, seed: \"0F0U3ITo_2S1\");")]
    [InlineData("await Check.SampleAsync(numbers, CheckAsync);")]
    public void The_rule_finds_unseeded_code(string line) => Assert.True(UnseededRandom().IsMatch(line) || Sampling().IsMatch(line));

    [Theory]
    [InlineData(null, "1 2")]
    [InlineData("all", "1 2 3 4")]
    [InlineData("17", "17")]
    [InlineData("7-9", "7 8 9")]
    public void The_variable_selects_the_seeds(string? setting, string expected) =>
        Assert.Equal(expected, string.Join(' ', TestSeeds.Select(setting, quick: 2, all: 4, first: 1)));

    [Fact]
    public void New_seeds_are_as_many_as_all_and_differ_between_runs()
    {
        int[][] runs = [.. Enumerable.Range(0, 5).Select(_ => TestSeeds.Select("new", quick: 2, all: 4, first: 1))];

        Assert.All(runs, seeds => Assert.Equal(4, seeds.Length));
        Assert.Contains(runs, seeds => seeds[0] != runs[0][0]);
    }

    [Theory]
    [InlineData("al")]
    [InlineData("9-8")]
    [InlineData("1-2-3")]
    public void A_wrong_value_is_refused(string setting) =>
        Assert.Throws<FormatException>(() => TestSeeds.Select(setting, quick: 2, all: 4, first: 1));

    [Fact]
    public void A_false_property_fails_and_says_how_to_repeat_it()
    {
        XunitException failure = Assert.Throws<XunitException>(() => Gen.Int[1, 9].ForAll(number => number < 0));

        Assert.Matches(@"COMPAT_SEEDS=\d+", failure.Message);
        Assert.IsType<CsCheckException>(failure.InnerException);
    }

    // Ports and the product's own generators select no test case.
    [GeneratedRegex("""
        (?<!FreePorts\.Take\(.*|CreateRandom\ =.*) (Random\.Shared | new\ Random\(\))
        | \bRandom\ \w+\ =\ new\(\)
        | \bRandom\b.*\(.*(TickCount|Now\b|GetTimestamp|NewGuid)
        | for\ \(int\ seed\b.*Elapsed
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex UnseededRandom();

    [GeneratedRegex(@"\.Sample\w*\(")]
    private static partial Regex Sampling();
}
