using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Observing;

/// <summary>Outputs that a command of the user prints. The command runs for at most a third of the time.</summary>
internal abstract class QueryOutputs(string option, string command, ShellCommands commands, Timeline timeline) : IOutputs
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private TimeSpan _nextQuery;

    /// <summary>Why the last run of the command failed; null if it did not.</summary>
    public string? Problem { get; private set; }

    public async Task<string?> ReadAsync(bool isThorough)
    {
        TimeSpan start = timeline.Now;
        if (!isThorough && start < _nextQuery)
        {
            return Problem;
        }

        try
        {
            Accept(LinesOf(await commands.QueryAsync(option, command)), timeline.Now);
            Problem = null;
        }
        catch (CheckException e)
        {
            // The table may not exist yet, or be locked. Only the last reading must succeed.
            Problem = e.Message;
        }

        _nextQuery = timeline.Now + Durations.Longest(Pause, 2 * (timeline.Now - start));
        return Problem;
    }

    public abstract History AddTo(History history);

    protected abstract void Accept(IEnumerable<string> lines, TimeSpan now);

    private static IEnumerable<string> LinesOf(string text)
    {
        using var reader = new StringReader(text);
        while (reader.ReadLine() is { } line)
        {
            yield return line;
        }
    }
}
