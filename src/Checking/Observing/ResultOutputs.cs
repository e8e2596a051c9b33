using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Inputs;

namespace Compat.Checking.Observing;

/// <summary>Looks for the ids of inputs in the lines of <c>--results</c>.</summary>
internal sealed class ResultOutputs(string command, ShellCommands commands, InputIds ids, Timeline timeline)
    : QueryOutputs("--results", command, commands, timeline)
{
    private readonly Dictionary<int, TimeSpan> _firstSeen = [];
    private List<Sighting> _sightings = [];

    public override History AddTo(History history) => history with { Sightings = [.. history.Sightings, .. _sightings] };

    protected override void Accept(IEnumerable<string> lines, TimeSpan now)
    {
        List<Sighting> found = [];
        foreach ((int index, string line) in lines.Index())
        {
            HashSet<int> inputs = ids.FindIn(line);
            var answer = Answer.Of(line, inputs.Count, found.Count);
            foreach (int input in inputs)
            {
                _firstSeen.TryAdd(input, now);
                found.Add(new Sighting(input, History.Results, 0, index + 1, _firstSeen[input]) { Answer = answer });
            }

            OutputReader.RequireRoom(found.Count);
        }

        _sightings = found;
    }
}
