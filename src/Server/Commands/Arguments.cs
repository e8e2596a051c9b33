using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;

namespace Compat.Server.Commands;

/// <summary>How every command of this program uses System.CommandLine. A wrong argument is a <see cref="FormatException"/> with one line for the user.</summary>
internal static class Arguments
{
    /// <summary>Adds an option with a value. It may be repeated, so that a script can override a default by appending to it.</summary>
    public static Option<string[]> AddValue(this Command command, string name, string valueName, string description)
    {
        var option = new Option<string[]>(name) { HelpName = valueName, Description = description, Arity = ArgumentArity.OneOrMore };
        command.Add(option);
        return option;
    }

    /// <summary>Adds an option without a value.</summary>
    public static Option<bool> AddFlag(this Command command, string name, string description)
    {
        var option = new Option<bool>(name) { Description = description, Arity = ArgumentArity.Zero };
        command.Add(option);
        return option;
    }

    /// <summary>The last value of an option; null if it is not given.</summary>
    public static string? Last(this ParseResult result, Option<string[]> option) => result.GetValue(option) is [.., var last] ? last : null;

    /// <summary>Parses the arguments that follow a command's name. Returns null if they ask for help, which it then writes to <paramref name="output"/>.</summary>
    public static ParseResult? Parse(Command command, IReadOnlyList<string> arguments, TextWriter output, Func<string, string> describeUnknown)
    {
        // The help option loads the library's resources, which costs more than the parsing.
        HelpOption? help = null;
        if (arguments.Any(argument => argument.StartsWith("--help", StringComparison.Ordinal) || argument.StartsWith("-h", StringComparison.Ordinal)))
        {
            command.Add(help = new HelpOption("--help", "-h") { Description = "print this" });
        }

        // The library would read a value that begins with @ as a file of arguments.
        ParseResult result = command.Parse([command.Name, .. arguments.SelectMany(SplitEmptyValue)], new ParserConfiguration { ResponseFileTokenReplacer = null, EnablePosixBundling = false });

        // It takes an unknown option for a positional argument, and ignores "--".
        IEnumerable<Token> positional = command.Arguments.SelectMany(argument => result.GetResult(argument)?.Tokens ?? []).Concat(result.Tokens.Where(token => token.Type == TokenType.DoubleDash));
        if (positional.Select(token => token.Value).Where(value => value.StartsWith('-')).Concat(result.UnmatchedTokens).FirstOrDefault() is { } unknown)
        {
            throw new FormatException(describeUnknown(arguments.Contains(unknown) ? unknown : arguments.FirstOrDefault(each => each.EndsWith($"={unknown}", StringComparison.Ordinal)) ?? unknown));
        }

        // One value satisfies all repetitions of an option.
        for (int i = 0; i < result.Tokens.Count; i++)
        {
            if (result.Tokens[i] is { Type: TokenType.Option, Value: var name } && result.Tokens.ElementAtOrDefault(i + 1)?.Type != TokenType.Argument
                && command.Options.Any(option => (option.Name == name || option.Aliases.Contains(name)) && option is Option<string[]>))
            {
                throw new FormatException($"{name} needs a value");
            }
        }

        if (help is null || result.GetResult(help) is null)
        {
            return result.Errors is [var error, ..] ? throw new FormatException(error.Message) : result;
        }

        result.Invoke(new InvocationConfiguration { Output = output, EnableDefaultExceptionHandler = false });
        return null;
    }

    /// <summary>Keeps the library from taking the next argument as the value of <c>--name=</c>.</summary>
    private static string[] SplitEmptyValue(string argument) =>
        argument is ['-', '-', .. var name, '='] && name.AsSpan().IndexOfAny('=', ':') < 0 ? [argument[..^1], ""] : [argument];
}
