using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Compat.Load.Measure;

/// <summary>The value of <c>--command</c>. Spaces separate its words, except between double quotes.</summary>
internal static partial class BrokerCommand
{
    /// <exception cref="ArgumentException">The command is empty.</exception>
    public static ProcessStartInfo StartInfo(string command, IEnumerable<string> furtherArguments)
    {
        string[] words = [.. Word().Matches(command).Select(word => word.Value.Replace("\"", "", StringComparison.Ordinal))];
        if (words.Length == 0)
        {
            throw new ArgumentException("--command says which broker to start");
        }

        return new ProcessStartInfo(words[0], [.. words[1..], .. furtherArguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
    }

    [GeneratedRegex("""(?:"[^"]*"|\S)+""")]
    private static partial Regex Word();
}
