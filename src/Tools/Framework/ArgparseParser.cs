namespace Compat.Tools.Framework;

/// <summary>Parses arguments with the syntax and the error messages of argparse4j.</summary>
internal static class ArgparseParser
{
    public static void Parse(Command tool, ParsedArguments result)
    {
        IReadOnlyList<string> words = result.Raw;
        List<Option> options = tool.OptionsOf(null);
        bool areOptionsOver = false;
        for (int i = 0; i < words.Count; i++)
        {
            if (words[i] == "--" && !areOptionsOver)
            {
                areOptionsOver = true;
            }
            else if (IsOption(words[i]) && !areOptionsOver)
            {
                (Option option, string? attached) = Find(words[i], options);
                List<string> values = attached is null ? [] : [attached];
                int most = option.Arity switch { Arity.None => 0, Arity.Many when attached is null => int.MaxValue, _ => 1 };
                while (values.Count < most && i + 1 < words.Count && !IsOption(words[i + 1]))
                {
                    values.Add(words[++i]);
                }

                CheckValues(option, values);
                result.Add(option, [.. values]);
                result.Exclude(option.Name, [.. options.Where(other => other.Group is not null && other.Group == option.Group).Select(other => other.Name)]);
                if (option.Name is "help" or "version")
                {
                    return;
                }
            }
            else if (tool.Subcommands.Count > 0 && result.Subcommand is null)
            {
                result.Enter(FindSubcommand(tool, words[i]));
                options = tool.OptionsOf(result.Subcommand);
            }
            else
            {
                result.Words.Add((result.Subcommand ?? tool).Words is null ? throw new UsageException($"unrecognized arguments: '{string.Join(' ', words.Skip(i))}'") : words[i]);
            }
        }
    }

    // A negative number is a value.
    private static bool IsOption(string word) => word is ['-', _, ..] && word.AsSpan(1).ContainsAnyExceptInRange('0', '9');

    private static (Option Option, string? Attached) Find(string word, List<Option> options)
    {
        string[] parts = word.Split('=', 2);
        string? attached = parts.Length > 1 ? parts[1] : null;
        List<Option> known = options.FindAll(option => option.RemovalAdvice is null);
        if (known.Find(option => parts[0] == $"--{option.Name}" || (option.ShortName is not null && parts[0] == $"-{option.ShortName}")) is { } exact)
        {
            return (exact, attached);
        }

        if (known.Find(option => option.Arity != Arity.None && !option.IsShortNameAddition && option.ShortName == word[1..2]) is { } joined)
        {
            return (joined, word[2..]);
        }

        return known.FindAll(option => !option.IsAddition && $"--{option.Name}".StartsWith(parts[0], StringComparison.Ordinal)) switch
        {
            [] => throw new UsageException($"unrecognized arguments: '{word}'") { Advice = HelpText.AdviceFor(parts[0].TrimStart('-'), options) },
            [var only] => (only, attached),
            var several => throw new UsageException(
                $"ambiguous option: {parts[0]} could match {string.Join(", ", several.Select(option => $"--{option.Name}").Order(StringComparer.Ordinal))}"),
        };
    }

    private static Command FindSubcommand(Command tool, string word) =>
        tool.Subcommands.FirstOrDefault(each => each.Name == word) ?? tool.Subcommands.Where(each => each.Name!.StartsWith(word, StringComparison.Ordinal)).ToList() switch
        {
            [] => throw new UsageException($"invalid choice: '{word}' (choose from {string.Join(", ", tool.Subcommands.Select(each => $"'{each.Name}'"))})"),
            [var only] => only,
            var several => throw new UsageException($"ambiguous command: {word} could match {string.Join(", ", several.Select(each => each.Name).Order(StringComparer.Ordinal))}"),
        };

    private static void CheckValues(Option option, List<string> values)
    {
        string? problem = (option.Arity, values) switch
        {
            (Arity.None, [var value]) => $"ignore explicit argument '{value}'",
            (Arity.One, []) => "expected one argument",
            (Arity.Many, []) => "expected at least one argument",
            _ => values.Select(value => ProblemOf(option, value)).FirstOrDefault(each => each is not null),
        };
        if (problem is not null)
        {
            throw new UsageException($"argument {option.Label}: {problem}");
        }
    }

    private static string? ProblemOf(Option option, string value)
    {
        long max = option.NumberType == "Long" ? long.MaxValue : int.MaxValue;
        return option.NumberType is { } type && JavaText.TryParse(value, -max - 1, max) is null ? $"could not convert '{value}' to {type} (For input string: \"{value}\")"
            : option.AllowedValues is [_, ..] allowed && !allowed.Contains(value) ? $"invalid choice: '{value}' (choose from {{{string.Join(',', allowed)}}})"
            : null;
    }
}
