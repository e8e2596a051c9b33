using System.Text.RegularExpressions;
using Compat.Text;

namespace Compat.Operations.Masking;

/// <summary>A rule's regular expression for the names of topics or fields.</summary>
/// <param name="Text">The expression.</param>
/// <param name="Matches">Whether it matches a whole name.</param>
internal sealed partial record NamePattern(string Text, Func<string, bool> Matches)
{
    /// <summary>A word of the expression that no name has, and a name that it very probably means; null if there is none.</summary>
    public (string Word, string Name)? FindNearMiss(IReadOnlyCollection<string> names)
    {
        foreach (string alternative in Syntax().Replace(Text, "").Split('|'))
        {
            string word = Wildcard().Replace(alternative, "");
            bool isFirst = !alternative.StartsWith('.');
            bool isLast = !alternative.EndsWith('*') && !alternative.EndsWith('+');
            if (!names.Any(name => PartsOf(name, isFirst, isLast).Contains(word) && Matches(name))
                && names.FirstOrDefault(name => PartsOf(name, isFirst, isLast).Any(part => Spelling.IsNearMiss(word, part)) && !Matches(name)) is { } meant)
            {
                return (word, meant);
            }
        }

        return null;
    }

    /// <summary>The runs of whole words in a name, which a word beside a wildcard may stand for.</summary>
    private static IEnumerable<string> PartsOf(string name, bool isFirst, bool isLast)
    {
        const int MaxBoundaries = 16;
        int[] boundaries = [.. Boundary().Matches(name).Select(match => match.Index).Take(MaxBoundaries)];
        int[] starts = isFirst ? [0] : boundaries;
        int[] ends = isLast ? [name.Length] : boundaries;
        return starts.SelectMany(start => ends.Where(end => end > start).Select(end => name[start..end]));
    }

    [GeneratedRegex(@"\(\?[a-z]*[:)]|[()^$\\]")]
    private static partial Regex Syntax();

    [GeneratedRegex(@"\A\.[*+]|\.[*+]\z")]
    private static partial Regex Wildcard();

    [GeneratedRegex(@"\A|\z|(?=[._-])|(?<=[._-])|(?<=[a-z])(?=[A-Z])")]
    private static partial Regex Boundary();
}
