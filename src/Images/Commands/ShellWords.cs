using System.Text;

namespace Compat.Images.Commands;

/// <summary>Splits a shell script into commands and words. It knows quotes, backslashes, comments and variables, and runs nothing.</summary>
internal static class ShellWords
{
    /// <summary>The commands of a script, each with its words.</summary>
    public static List<List<string>> Split(string script, IReadOnlyDictionary<string, string> variables)
    {
        List<List<string>> commands = [[]];
        var word = new StringBuilder();
        char quote = '\0';
        for (int i = 0; i < script.Length; i++)
        {
            char c = script[i];
            if (quote == '\0' ? c is '"' or '\'' : c == quote)
            {
                quote = quote == '\0' ? c : '\0';
            }
            else if (c == '\\' && i + 1 < script.Length && (quote == '\0' || (quote == '"' && script[i + 1] is '"' or '\\' or '$' or '\n')))
            {
                word.Append(script[++i] == '\n' ? "" : script.AsSpan(i, 1));
            }
            else if (c == '$' && quote != '\'')
            {
                word.Append(Expand(script, ref i, variables));
            }
            else if (c == '#' && quote == '\0' && word.Length == 0 && !script.AsSpan(i).StartsWith("#!"))
            {
                // A shebang is excepted, because printf writes whole scripts from one line.
                i = (script.IndexOf('\n', i) is >= 0 and var lineEnd ? lineEnd : script.Length) - 1;
            }
            else if (quote == '\0' && (char.IsWhiteSpace(c) || c is ';' or '&' or '|' or '<' or '>'))
            {
                // The digit of a redirection such as 2>&1 is not an argument.
                if (c is '<' or '>' && word.Length == 1 && char.IsAsciiDigit(word[0]))
                {
                    word.Clear();
                }

                EndWord();
                if (c is not (' ' or '\t'))
                {
                    commands.Add([]);
                }
            }
            else
            {
                word.Append(c);
            }
        }

        EndWord();
        return commands;

        void EndWord()
        {
            if (word.Length > 0)
            {
                commands[^1].Add(word.ToString());
                word.Clear();
            }
        }
    }

    /// <summary>The value of <c>$NAME</c>, <c>${NAME}</c> or <c>${NAME:-default}</c>. Other expansions stay as they are written.</summary>
    private static string Expand(string script, ref int position, IReadOnlyDictionary<string, string> variables)
    {
        // Compose files write $$ for one dollar sign.
        int start = position + (script.AsSpan(position).StartsWith("$$") ? 2 : 1);
        bool hasBraces = script.AsSpan(start).StartsWith('{');
        start += hasBraces ? 1 : 0;
        int end = start;
        while (end < script.Length && (char.IsAsciiLetterOrDigit(script[end]) || script[end] == '_'))
        {
            end++;
        }

        int close = hasBraces ? script.IndexOf('}', end) : end;
        if (end == start || close < 0 || (close > end && !script.AsSpan(end).StartsWith(":-")))
        {
            return "$";
        }

        position = hasBraces ? close : end - 1;
        return variables.GetValueOrDefault(script[start..end]) is { Length: > 0 } value ? value : close > end ? script[(end + 2)..close] : "";
    }
}
