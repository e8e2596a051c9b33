using System.Text.RegularExpressions;

namespace Compat.Checking.Applications;

/// <summary>Picks the lines of an application's log that explain a failure. Its end often has only stack frames or the shutdown.</summary>
internal static partial class LogExcerpt
{
    private const int MaxLines = 10;
    private const int LastErrors = 3;

    /// <summary>The first error, the last errors, the last "Caused by:" and the end, in their order and without repetitions.</summary>
    public static List<string> Of(string log)
    {
        List<string> all = CapturedText.LastLines(log, int.MaxValue);
        List<string> lines =
        [
            .. all.Take(FinalStop(all)).Where(line => !StackFrame().IsMatch(line)).DistinctBy(line => Variable().Replace(line, "#")),
        ];
        List<int> numbers = [.. Enumerable.Range(0, lines.Count)];
        List<int> errors = numbers.FindAll(number => Error().IsMatch(lines[number]));
        IEnumerable<int> cause = numbers.Where(number => lines[number].Contains("Caused by:", StringComparison.Ordinal)).TakeLast(1);

        // Some loggers put the message and the exception on the lines after the level.
        IEnumerable<int> messages = errors.Take(1).Concat(errors.TakeLast(LastErrors)).SelectMany(number => numbers.Skip(number).Take(3));
        return [.. cause.Concat(messages).Concat(numbers.OrderDescending()).Distinct().Take(MaxLines).Order().Select(each => lines[each])];
    }

    private static int FinalStop(List<string> lines)
    {
        int stop = lines.FindLastIndex(line => line.Contains("] The application was sent ", StringComparison.Ordinal));
        int start = lines.FindLastIndex(line => line.EndsWith("] The application was started.", StringComparison.Ordinal));
        return stop > start ? stop : lines.Count;
    }

    [GeneratedRegex("""^\s+(at |File "|\.\.\. \d+ |/\S+\.go:\d)|^\s*--- End of |^\W*$""")]
    private static partial Regex StackFrame();

    [GeneratedRegex(@"(error|exception)\b|\b(fail(ed|ure)?|fatal|panic|crit|invalid|cannot|unable)\b", RegexOptions.IgnoreCase)]
    private static partial Regex Error();

    // Times, offsets and ids differ between repetitions of one message.
    [GeneratedRegex(@"[0-9a-f-]{8,}|\d+(\.\d+)?")]
    private static partial Regex Variable();
}
