using Compat.Schemas.Formats;
using Compat.Schemas.Json.Loading;
using Compat.Schemas.Tests.Registry;

namespace Compat.Schemas.Tests.Json;

public class PatternCostTests
{
    [Theory]
    [InlineData("(a?){200000}b")]
    [InlineData("((|a){500}){500,}?b")]
    [InlineData(@"(a{500}[(]\(){500}")]
    [InlineData("(a{500})(?#c){500}")]
    [InlineData("(?x)(a{500}) # (\n {500}")]
    [InlineData("(?x:a)#(a{500}){500}")]
    public void A_pattern_with_huge_counts_is_not_evaluated(string pattern) =>
        Assert.Contains("limit of 100000 parts", Assert.Throws<SchemaException>(() => Matches(pattern, "ab")).Message);

    [Theory]
    [InlineData("^(a?){0,2000000000}b", "ab")]
    [InlineData(@"^[a{200000}]\{200000}$", "a{200000}")]
    public void Upper_bounds_and_literal_braces_do_not_count(string pattern, string input) => Assert.True(Matches(pattern, input));

    [Fact]
    public void A_loop_with_many_empty_rounds_does_not_backtrack_over_a_long_input()
    {
        const string Pattern = "^(?=b)((a?){1000}b)*$";

        Assert.True(Matches(Pattern, "bb"));
        Assert.Contains("Simplify", Assert.Throws<SchemaException>(() => Matches(Pattern, new string('b', 2000))).Message);
    }

    [Fact]
    public void Brackets_do_not_nest_as_class_subtractions() =>
        Assert.NotNull(new SchemaPattern(string.Concat(Enumerable.Repeat("[]-", 12_000)) + "[a" + new string(']', 12_001)).SyntaxError());

    [Fact]
    public void Patterns_that_are_slow_to_parse_are_refused()
    {
        Assert.Contains("256 levels", new SchemaPattern(new string('(', 257) + new string(')', 257)).SyntaxError());
        Assert.Contains("ignore case", new SchemaPattern("(?i)" + string.Concat(Enumerable.Repeat(@"\S", 501))).SyntaxError());
    }

    [Fact]
    public void The_registry_releases_its_lock_to_compare_small_JSON_schemas()
    {
        var registry = new MemoryRegistry();
        var next = new { schemaType = "JSON", schema = """{"title":"b"}""" };
        registry.Register("s", next with { schema = "{}" });
        registry.Refuses(40403, () => registry.LookUp("s", next));
        int turns = 0;
        registry.BeforeTurn = () => turns++;

        registry.Register("s", next);

        Assert.True(turns > 1);
    }

    private static bool Matches(string pattern, string input) => new SchemaPattern(pattern).Matches(input, new WorkBudget("The test"));
}
