namespace Compat.Tools.Framework;

/// <summary>Parses arguments with the syntax of jopt-simple. Kafka's tools also have its error messages.</summary>
internal static class JoptParser
{
    public static void Parse(Command tool, ParsedArguments result)
    {
        IReadOnlyList<string> words = result.Raw;
        for (int i = 0; i < words.Count; i++)
        {
            string word = words[i];
            if (word == "--" || (tool.StopsAtFirstWord && !IsOption(word)))
            {
                result.Words.AddRange(words.Skip(word == "--" ? i + 1 : i));
                return;
            }

            if (!IsOption(word))
            {
                result.Words.Add(word);
                continue;
            }

            bool isLong = word[1] == '-';
            string[] parts = word[(isLong ? 2 : 1)..].Split('=', 2);
            Option? option = result.Declared.FirstOrDefault(each => each.Name == parts[0] || each.ShortName == parts[0]);
            if (option is null && tool.IsOwn)
            {
                throw UnknownArgument.Error(word, result.Declared);
            }

            if (option is not { RemovalAdvice: null })
            {
                // After one dash, the library reads an unknown name as a series of one-letter options.
                string name = isLong || parts[0].Length == 0 ? parts[0] : parts[0][..1];
                throw new UsageException($"{name} is not a recognized option", "joptsimple.UnrecognizedOptionException") { Advice = HelpText.AdviceFor(parts[0], result.Declared) };
            }

            if (option.Arity == Arity.None || parts.Length > 1)
            {
                result.Add(option, option.Arity == Arity.None ? [] : [parts[1]]);
            }
            else if (option.Arity == Arity.Optional)
            {
                bool hasValue = i + 1 < words.Count && (!IsOption(words[i + 1]) || (option.NumberType is not null && JavaText.TryParse(words[i + 1]) is not null));
                result.Add(option, hasValue && option.IsValue?.Invoke(words[i + 1]) != false ? [words[++i]] : []);
            }
            else
            {
                UsageException.ThrowIf(tool.IsOwn && i + 1 == words.Count, $"{word} needs a value");
                result.Add(option, ++i < words.Count
                    ? words[i]
                    : throw new UsageException($"Option {option.Name} requires an argument", "joptsimple.OptionMissingRequiredArgumentException"));
            }
        }
    }

    private static bool IsOption(string word) => word is ['-', _, ..];
}
