using Compat.Text;

namespace Compat.Tools.Framework;

/// <summary>The error for an argument that one of compat's own commands does not know.</summary>
public static class UnknownArgument
{
    private const int MostEdits = 2;
    private const int LettersPerEdit = 2;

    /// <summary>The message, which omits an option's value because it may be a password.</summary>
    public static string Describe(string argument, string advice) =>
        argument is ['-', _, ..] ? $"unknown option {WithoutValue(argument)}; {advice}" : $"unexpected argument \"{argument}\"; {advice}";

    /// <summary>The name that was probably misspelt or abbreviated; null if none is similar.</summary>
    public static string? Nearest(string typed, string[] names)
    {
        if (typed.Length < LettersPerEdit)
        {
            return null;
        }

        return names.Where(name => name.StartsWith(typed, StringComparison.Ordinal)).MinBy(name => name.Length)
            ?? Spelling.Nearest(typed, names, Math.Min(MostEdits, typed.Length / LettersPerEdit));
    }

    internal static UsageException Error(string argument, IEnumerable<Option> options)
    {
        string[] names = [.. options.Where(option => option.IsListed).Select(option => option.Name)];
        string? meant = Nearest(WithoutValue(argument).TrimStart('-'), names);
        return new UsageException(Describe(argument, meant is null ? "--help lists the options" : $"did you mean --{meant}?")) { Unknown = argument };
    }

    private static string WithoutValue(string argument) => argument.Split('=', ':')[0];
}
