using System.Text.RegularExpressions;
using Compat.Security.Tls;
using Compat.Text.Patterns;

namespace Compat.Brokers.Security;

/// <summary>
/// ssl.principal.mapping.rules: maps a certificate's subject to a user by the first matching rule. <c>DEFAULT</c> keeps the name.
/// <c>RULE:pattern/replacement/</c> replaces it, and a final L or U converts the result to lower or upper case.
/// </summary>
internal sealed partial class PrincipalRules
{
    private readonly IReadOnlyList<Rule> _rules;

    private PrincipalRules(IReadOnlyList<Rule> rules) => _rules = rules;

    /// <summary>Reads the rules.</summary>
    /// <exception cref="StoreException">A rule is malformed.</exception>
    public static PrincipalRules Parse(string text)
    {
        List<Rule> rules = [];
        int position = 0;
        while (position < text.Length)
        {
            Match match = OneRule().Match(text, position);
            if (!match.Success)
            {
                throw new StoreException($"ssl.principal.mapping.rules: {text[position..]} is not a rule; write DEFAULT or RULE:pattern/replacement/[LU]");
            }

            if (match.Groups["rule"].Success)
            {
                rules.Add(RuleOf(match));
            }

            position = match.Index + match.Length;
        }

        return new PrincipalRules(rules.Count > 0 ? rules : [new Rule(null, "", "")]);
    }

    /// <summary>The user for a name; null if no rule matches.</summary>
    public string? Apply(string name)
    {
        foreach (Rule rule in _rules)
        {
            if (rule.Pattern is null)
            {
                return name;
            }

            bool? isMatch = rule.Pattern.Matches(name);
            if (isMatch == false)
            {
                continue;
            }

            // A rule that times out refuses the client, because a later rule could give it another user.
            string? user = isMatch is null ? null : rule.Pattern.ReplaceAll(name, rule.Replacement);
            return rule.Case switch
            {
                "L" => user?.ToLowerInvariant(),
                "U" => user?.ToUpperInvariant().Replace("\u00DF", "SS", StringComparison.Ordinal),
                _ => user,
            };
        }

        return null;
    }

    private static Rule RuleOf(Match match)
    {
        if (!match.Groups["pattern"].Success)
        {
            return new Rule(null, "", "");
        }

        string text = match.Groups["pattern"].Value;
        if (!UserPattern.TryParse(text, PatternDialect.Java, out UserPattern? pattern, out string? error))
        {
            throw new StoreException($"ssl.principal.mapping.rules: {text} is not a valid Java regular expression: {error}");
        }

        return new Rule(pattern, match.Groups["replacement"].Value, match.Groups["case"].Value);
    }

    // Kafka ignores empty entries between commas.
    [GeneratedRegex(@"\G\s*(?<rule>DEFAULT|RULE:(?<pattern>(?:\\.|[^\\/])*)/(?<replacement>(?:\\.|[^\\/])*)/(?<case>[LU]?))?\s*(?:,|\z)", RegexOptions.CultureInvariant)]
    private static partial Regex OneRule();

    private sealed record Rule(UserPattern? Pattern, string Replacement, string Case);
}
