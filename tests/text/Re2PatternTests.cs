using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;
using Compat.Text.Patterns;

namespace Compat.Text.Tests;

public sealed class Re2PatternTests
{
    private static readonly string[] Names =
        ["", "a", "b", "ab", "ba", "aab", "abab", "A", "a-b", "a.b", "a_b", "re-one", "re-two", "re-", "x.re-one", "orders", "Orders.v2", "orders-eu-1", "12", "k", "s", "zz9"];

    [Theory]
    [InlineData("re-.*", "re-one re-two re-")]
    [InlineData("(^re-.*)", "re-one re-two re-")]
    [InlineData("^re-one$|^orders", "re-one orders")]
    [InlineData("(?i)orders(\\.v\\d)?", "orders Orders.v2")]
    [InlineData("(?i:O)rders(?:.v2)?", "orders Orders.v2")]
    [InlineData("o(?i)RDERS", "orders")]
    [InlineData("(?P<kind>orders)-(?<region>eu|us)-[0-9]+", "orders-eu-1")]
    [InlineData("[[:alpha:]]", "a b A k s")]
    [InlineData("[^[:^digit:]]{2}", "12")]
    [InlineData("\\p{Lu}.*|\\pN+", "A Orders.v2 12")]
    [InlineData("\\P{Latin}+", "12")]
    [InlineData("\\Qa.b\\E|a\\x2db", "a-b a.b")]
    [InlineData("(?i)\u212A|\u017F", "k s")]
    [InlineData("\\ba\\b\\W\\bb", "a-b a.b")]
    [InlineData("a\\Bb|a\\b.*", "a ab a-b a.b")]
    [InlineData("a{0}b{1,}", "b")]
    [InlineData("a{,2}|a{x}", "")]
    [InlineData("|a", "a")]
    [InlineData("((a*)*b)*", "b ab aab abab")]
    [InlineData("[]a-]", "a")]
    [InlineData("z+\\071", "zz9")]
    public void A_pattern_matches_whole_names(string pattern, string expected)
    {
        Assert.True(TryParse(pattern, out UserPattern? parsed, out string? error), error);
        Assert.Equal(expected, string.Join(' ', Names.Where(name => name.Length > 0 && parsed.Matches(name) == true)));
    }

    // The first two were recorded from Apache Kafka.
    [Theory]
    [InlineData("(re-.*", "missing closing )")]
    [InlineData("(?!x)y", "invalid or unsupported Perl syntax")]
    [InlineData("(?<=x)y", "invalid named capture")]
    [InlineData("(?-)a", "invalid or unsupported Perl syntax")]
    [InlineData("(?i", "invalid or unsupported Perl syntax")]
    [InlineData("a)", "unexpected )")]
    [InlineData("[a-", "missing closing ]")]
    [InlineData("[a", "missing closing ]")]
    [InlineData("[]", "missing closing ]")]
    [InlineData("[z-a]", "invalid character class range")]
    [InlineData("[[:nothing:]]", "invalid character class range")]
    [InlineData("\\p{Klingon}", "invalid character class range")]
    [InlineData("\\pX", "invalid character class range")]
    [InlineData("*", "missing argument to repetition operator")]
    [InlineData("a|+", "missing argument to repetition operator")]
    [InlineData("a**", "invalid nested repetition operator")]
    [InlineData("a*?+", "invalid nested repetition operator")]
    [InlineData("a{1001}", "invalid repeat count")]
    [InlineData("a{3,2}", "invalid repeat count")]
    [InlineData("(a)\\1", "invalid escape sequence")]
    [InlineData("\\q", "invalid escape sequence")]
    [InlineData("\\x4", "invalid escape sequence")]
    [InlineData("a\\", "trailing backslash at end of expression")]
    [InlineData("(?P<n>a)(?P<n>b)", "duplicate capture group name")]
    [InlineData("(?P<n", "invalid named capture")]
    [InlineData("((a{1000}){1000}){1000}", "expression too large")]
    public void A_bad_pattern_is_refused_with_its_reason(string pattern, string expected)
    {
        Assert.False(TryParse(pattern, out _, out string? error));
        Assert.Equal(expected, error);
    }

    [Fact]
    public void Deep_nesting_is_refused()
    {
        Assert.False(TryParse(new string('(', 30_000), out _, out string? error));
        Assert.Equal("expression nests too deeply", error);
    }

    [Fact]
    public void Random_patterns_match_what_dotnet_matches()
    {
        string[] pieces = ["a", "b", "A", ".", "[ab]", "[^a]", "\\w", "\\d", "(", ")", "(?:", "|", "*", "+", "?", "{2}", "{1,3}", "^", "$", "\\b", "-", "(?i)"];
        int compared = 0;
        int first = TestSeeds.One(0);
        for (int seed = first; seed < first + 1500; seed++)
        {
            var random = new Random(seed);
            string text = string.Concat(random.GetItems(pieces, random.Next(1, 9)));
            if (!TryParse(text, out UserPattern? pattern, out _))
            {
                continue;
            }

            Regex regex;
            try
            {
                regex = new Regex($"\\A(?:{text})\\z", RegexOptions.CultureInvariant);
            }
            catch (ArgumentException)
            {
                // .NET does not allow some places to be repeated.
                continue;
            }

            compared++;
            Assert.All(Names, name => Assert.True(regex.IsMatch(name) == pattern.Matches(name), $"seed {seed}: {text} and '{name}'"));
        }

        Assert.InRange(compared, 300, 1500);
    }

    [Theory]
    [InlineData("(a*)*(a|a?)*(a+)+b", false)]
    [InlineData(".{0,1000}.{0,1000}a{200,1000}", true)]
    [InlineData("a{250}", false)]
    public void Repetitions_match_the_longest_name_without_backtracking(string text, bool expected)
    {
        Assert.True(TryParse(text, out UserPattern? pattern, out _));
        Assert.Equal(expected, pattern.Matches(new string('a', 249)));
    }

    [Fact]
    public void A_pattern_whose_automaton_explodes_still_matches()
    {
        Assert.True(TryParse("(?:(?:a|.b?){1,50}a){1,50}", out UserPattern? pattern, out _));
        Assert.True(pattern.Matches(new string('a', 249)));
    }

    [Fact]
    public void A_pattern_may_list_hundreds_of_topics()
    {
        string names = string.Join('|', Enumerable.Range(0, 600).Select(number => $"{number}.orders-eu-west"));
        Assert.True(TryParse($"^({names})$", out UserPattern? pattern, out _));
        Assert.Equal((true, false), (pattern.Matches("599.orders-eu-west"), pattern.Matches("600.orders-eu-west")));
    }

    [Theory]
    [InlineData(@"[[:alpha:]]+-\d", "tx-1", true)]
    [InlineData(@"\Qa.b\E.*", "axb", false)]
    [InlineData(@"\w+", "größe", false)]
    [InlineData(@"\pL+", "größe", true)]
    [InlineData(@"\p{Greek}+", "αβ", true)]
    [InlineData("(?i)Ä", "ä", true)]
    [InlineData("a.b", "a\U0001F600b", true)]
    [InlineData(@"[\x{1F5FF}-\x{20001}]{3}", "\U0001F600\U0001F900\U00020001", true)]
    [InlineData(@"[^\x{1F600}]", "\U0001F600", false)]
    [InlineData("a.b", "a\nb", false)]
    [InlineData("(?s)a.b", "a\nb", true)]
    [InlineData("a$\n", "a\n", false)]
    public void Transactional_ids_may_hold_any_character(string text, string id, bool expected)
    {
        Assert.True(UserPattern.TryParse(text, PatternDialect.Re2, out UserPattern? pattern, out string? error), error);
        Assert.Equal(expected, pattern.Matches(id));
    }

    private static bool TryParse(string text, [NotNullWhen(true)] out UserPattern? pattern, out string? error) =>
        UserPattern.TryParse(text, PatternDialect.Re2TopicNames, out pattern, out error);
}
