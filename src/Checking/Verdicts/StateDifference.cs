using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>Shows how the lines of <c>--state</c> differ between two runs.</summary>
internal static class StateDifference
{
    private const int MaxLineLength = 120;

    public static string Of(History run, History baseline) =>
        $"The state has {OnlyIn(run, baseline)}, where the first run had {OnlyIn(baseline, run)}.";

    private static string OnlyIn(History one, History other)
    {
        var others = (other.State ?? []).CountBy(line => line).ToDictionary();
        IEnumerable<string> lines =
            from line in (one.State ?? []).CountBy(line => line)
            where line.Value != others.GetValueOrDefault(line.Key)
            let repeats = line.Value > 1 ? $" {line.Value} times" : ""
            select $"\"{Wording.Shorten(line.Key, MaxLineLength)}\"{repeats}";
        return Wording.List(lines);
    }
}
