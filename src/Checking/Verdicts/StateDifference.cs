using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>Shows how the lines of <c>--state</c> differ between two runs.</summary>
internal static class StateDifference
{
    private const int MaxLineLength = 120;
    private const int MaxLines = 10;

    public static string Of(History run, History baseline)
    {
        List<string> added = OnlyIn(run, baseline);
        List<string> removed = OnlyIn(baseline, run);
        return FitsSentence(added, removed)
            ? $"The state has {Wording.List(added)}, where the first run had {Wording.List(removed)}."
            : $"The state lacks {Wording.Count(removed.Count, "line")} of the first run (-), and has {Wording.Count(added.Count, "other")} (+).";
    }

    /// <summary>The first of the lines that <see cref="Of"/> only counts.</summary>
    public static List<string> Lines(History run, History baseline)
    {
        List<string> added = OnlyIn(run, baseline);
        List<string> removed = OnlyIn(baseline, run);
        return FitsSentence(added, removed)
            ? []
            : [.. removed.Take(MaxLines).Select(line => $"- {line}"), .. added.Take(MaxLines).Select(line => $"+ {line}")];
    }

    private static bool FitsSentence(List<string> added, List<string> removed) => added.Count <= 1 && removed.Count <= 1;

    private static List<string> OnlyIn(History one, History other)
    {
        var others = (other.State ?? []).CountBy(line => line).ToDictionary();
        IEnumerable<string> lines =
            from line in (one.State ?? []).CountBy(line => line)
            where line.Value != others.GetValueOrDefault(line.Key)
            let repeats = line.Value > 1 ? $" {line.Value} times" : ""
            select $"\"{Wording.Shorten(line.Key, MaxLineLength)}\"{repeats}";
        return [.. lines];
    }
}
