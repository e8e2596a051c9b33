namespace Compat.Tools.Framework;

/// <summary>Parses <see cref="Dialect.Broker"/>, for a command with at most one word.</summary>
internal static class BrokerDialectParser
{
    public static void Parse(Command tool, ParsedArguments result)
    {
        var words = new Queue<string>(result.Raw);
        while (words.TryDequeue(out string? word))
        {
            // Two dashes precede a last word that begins with a dash.
            if (word == "--" && tool.Words is not null && result.Words.Count == 0 && words.Count == 1 && words.Peek().StartsWith('-'))
            {
                result.Words.Add(words.Dequeue());
                continue;
            }

            // A single dash names a standard stream.
            if ((word == "-" || !word.StartsWith('-')) && tool.Words is not null && result.Words.Count == 0)
            {
                result.Words.Add(word);
                continue;
            }

            string[] parts = SplitOption(word);
            Option option = Find(result, parts[0]) ?? throw UnknownArgument.Error(word, result.Declared);
            if (option.Arity == Arity.None)
            {
                UsageException.ThrowIf(parts.Length > 1, $"{parts[0]} takes no value");
                result.Add(option);
            }
            else if (parts.Length > 1)
            {
                result.Add(option, parts[1]);
            }
            else if (option is { Arity: Arity.Optional, IsValue: { } isValue })
            {
                result.Add(option, words.TryPeek(out string? next) && isValue(next) ? [words.Dequeue()] : []);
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

    private static string[] SplitOption(string word) => word.Split('=', 2);

    private static Option? Find(ParsedArguments result, string word) => result.Declared.FirstOrDefault(option => option.IsWrittenAs(word));
}
