using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;

namespace Compat.Checking.Observing;

/// <summary>The lines of <c>--state</c>, in a form that can be compared between runs. The first reading precedes the inputs.</summary>
internal sealed class StateOutputs(string command, ShellCommands commands, InputIds ids, Timeline timeline)
    : QueryOutputs("--state", command, commands, timeline)
{
    private List<string>? _lines;
    private int _changes;

    public override History AddTo(History history) => history with { State = _lines, StateChanges = _changes };

    protected override void Accept(IEnumerable<string> lines, TimeSpan now)
    {
        List<string> sorted = [.. lines.Take(OutputReader.MaxSightings + 1).Select(ids.ReplaceIn).Order(StringComparer.Ordinal)];
        OutputReader.RequireRoom(sorted.Count);

        // A table that did not exist at the first reading counts as empty.
        bool isFirstReading = _lines is null && Problem is null;
        if (!isFirstReading && !sorted.SequenceEqual(_lines ?? []))
        {
            _changes++;
        }

        _lines = sorted;
    }
}
