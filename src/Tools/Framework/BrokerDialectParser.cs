using Compat.Text;

namespace Compat.Tools.Framework;

/// <summary>Parses <see cref="Dialect.Broker"/>, for a tool with a name and one word.</summary>
internal static class BrokerDialectParser
{
    private const int MostEdits = 2;

    public static void Parse(Command tool, ParsedArguments result)
    {
        var words = new Queue<string>(result.Raw);
        while (words.TryDequeue(out string? word))
        {
            // A single dash names a standard stream.
            if ((word == "-" || !word.StartsWith('-')) && result.Words.Count == 0)
            {
                result.Words.Add(word);
                continue;
            }

            string[] parts = SplitOption(word);
            Option? option = Find(result, parts[0]);
            if (option is null || (option.Arity == Arity.None && parts.Length > 1))
            {
                throw new UsageException($"{word} is not an argument of {tool.Name}; {AdviceFor(parts[0].TrimStart('-'), tool, result)}");
            }

            if (option.Arity == Arity.None)
            {
                result.Add(option);
            }
            else if (parts.Length > 1)
            {
                result.Add(option, parts[1]);
            }
            else if (words.TryDequeue(out string? value) && Find(result, SplitOption(value)[0]) is null)
            {
                result.Add(option, value);
            }
            else
            {
                // A forgotten value must not swallow an option such as --dry-run.
                throw new UsageException($"{word} needs a value");
            }
        }
    }

    private static string[] SplitOption(string word) => word.Split(['=', ':'], 2);

    private static Option? Find(ParsedArguments result, string word) => result.Declared.FirstOrDefault(
        option => word == $"--{option.Name}" || (option.ShortName is { } letter && word == $"-{letter}"));

    private static string AdviceFor(string typed, Command tool, ParsedArguments result)
    {
        string[] names = [.. result.Declared.Select(option => option.Name)];
        string? meant = Spelling.Nearest(typed, names, MostEdits)
            ?? Array.Find(names, name => name.StartsWith(typed, StringComparison.Ordinal));
        return meant is null || typed.Length <= MostEdits ? $"{tool.Name} --help lists them" : $"did you mean --{meant}?";
    }
}
