using Compat.Checking.Histories;

namespace Compat.Checking.Verdicts;

/// <summary>An input whose first output comes after that of a later input with the same key.</summary>
internal sealed record Overtaking(Input Late, Input Early, string Place);

/// <summary>The differences between a run's outputs and those without faults.</summary>
internal sealed class Comparison(History history, Baseline baseline, Reading? reading = null)
{
    private readonly OutputCounts _counts = new(history);
    private readonly ILookup<int, Sighting> _sightings = history.Sightings.ToLookup(seen => seen.Input);

    public bool HasSameState => (history.State ?? []).SequenceEqual(baseline.History.State ?? []);

    /// <summary>How many dead letters of poison records are missing.</summary>
    public int MissingLetters => Math.Max(0, (reading?.OwedLetters ?? 0) - baseline.CountLettersWithoutId(history));

    private bool HasRequests => history.InputTopic == History.Requests;

    private IEnumerable<Input> Valid => history.Inputs.Where(input => input.Poison is null);

    /// <summary>The inputs that lack an output, and that the application has not set aside.</summary>
    public List<Input> Missing() => [.. Valid.Where(IsMissing)];

    /// <summary>The requests without a successful response. They need no outputs.</summary>
    public List<Input> Unaccepted() => [.. Valid.Where(IsUnaccepted)];

    /// <summary>The requests that have left a row without its record, whatever their response was.</summary>
    public List<Input> Inconsistent()
    {
        if (!HasRequests || !baseline.Places.Contains(History.Results))
        {
            return [];
        }

        return [.. Valid.Where(input => !IsMissing(input) && !IsSetAside(input) && TopicBehindRows(input) is not null)];
    }

    /// <summary>A topic with fewer records for each row than without faults.</summary>
    public string? TopicBehindRows(Input input)
    {
        int usualRows = baseline.Most(input, History.Results);
        int rows = usualRows == 0 ? 0 : CountOf(input, History.Results);

        // The service's own consumer may write a row twice for one record.
        bool mayBeRedelivered = baseline.Places.Any(place => history.Client.Reads.Contains(place) && CountOf(input, place) > 0);
        int owed = Math.Min(rows, usualRows * (mayBeRedelivered ? 1 : Math.Max(1, input.Attempts)));
        return baseline.Places.Where(History.IsTopic)
            .FirstOrDefault(topic => owed * baseline.Fewest(input, topic) > CountOf(input, topic) * usualRows);
    }

    /// <summary>Whether the application has accepted none of these inputs, or has set all of them aside.</summary>
    public bool TurnsAway(List<Input> inputs)
    {
        if (inputs.TrueForAll(IsUnaccepted))
        {
            return inputs.Count > 0;
        }

        List<Input> withWork = inputs.FindAll(input => baseline.OutputsOf(input) > 0);
        return withWork.Count > 0 && withWork.TrueForAll(input => PlaceWithTooFew(input) is not null && IsSetAside(input));
    }

    /// <summary>Whether a later input of the same partition has all its outputs.</summary>
    public bool IsOvertaken(Input input) =>
        Valid.Any(later => input.Precedes(later) && baseline.OutputsOf(later) > 0 && PlaceWithTooFew(later) is null);

    /// <summary>The inputs that the application has set aside instead of its usual work, which may have no output.</summary>
    public List<Input> SetAside() =>
    [
        .. Valid.Where(IsSetAside).Where(input => PlaceWithTooFew(input) is not null || !(IsDone(input) || baseline.SetsAside(input))),
    ];

    /// <summary>The inputs whose work is done, and that also have a dead letter or were rejected.</summary>
    public List<Input> DoneButSetAside() =>
        [.. Valid.Where(input => IsDone(input) && (input.State == InputState.Rejected || LetterTopicOf(input) is not null))];

    public List<Input> Duplicated() => [.. Valid.Where(input => PlaceWithTooMany(input) is not null)];

    public int CountOf(Input input, string place) => _counts.Of(input, place);

    public string? PlaceWithOutput(Input input) => baseline.Places.FirstOrDefault(place => CountOf(input, place) > 0);

    public string? PlaceWithTooFew(Input input) =>
        baseline.Places.FirstOrDefault(place => CountOf(input, place) < baseline.Fewest(input, place)) ?? TopicWithoutLetter(input);

    /// <summary>A sample without an output in the baseline may have had a late one, so its outputs prove nothing.</summary>
    public string? PlaceWithTooMany(Input input) =>
        baseline.Places.FirstOrDefault(
            place => baseline.Most(input, place) is > 0 and var most && CountOf(input, place) > most * Math.Max(1, input.Attempts));

    public string? DeadLetterTopicOf(Input input) =>
        _sightings[input.Number].FirstOrDefault(seen => baseline.IsDeadLetterTopic(seen.Place))?.Place;

    /// <summary>Unlike <see cref="DeadLetterTopicOf"/>, it also recognizes a topic by its name.</summary>
    public string? NamedDeadLetterTopicOf(Input input) =>
        _sightings[input.Number].FirstOrDefault(seen => baseline.IsNamedDeadLetterTopic(seen.Place))?.Place;

    /// <summary>Unlike <see cref="NamedDeadLetterTopicOf"/>, it leaves out output topics and ignored ones.</summary>
    public string? LetterTopicOf(Input input) => _sightings[input.Number].FirstOrDefault(seen => baseline.HoldsLetters(seen.Place))?.Place;

    /// <summary>Such an input still counts as missing, because the application may have logged an error before a retry.</summary>
    public string? PossibleDeadLetterTopicOf(Input input) =>
        _sightings[input.Number].FirstOrDefault(seen => baseline.MayHoldDeadLetters(seen.Place, history.Client))?.Place;

    /// <summary>The retry or repartition topic from which the application may still read the input.</summary>
    public string? PendingTopicOf(Input input) => _sightings[input.Number].FirstOrDefault(seen => seen.IsPending)?.Place;

    public List<Overtaking> Overtakings(string place)
    {
        List<Overtaking> found = [];
        Dictionary<string, Input> newest = [];
        var firstOutputs = Valid.Where(input => input.Key is not null)
            .Select(input => new { Input = input, Output = FirstOutputOf(input, place) })
            .Where(pair => pair.Output is not null)
            .OrderBy(pair => pair.Output!.Offset);
        foreach (var pair in firstOutputs)
        {
            string sequence = $"{pair.Input.Partition} {pair.Output!.Partition} {pair.Input.Key}";
            if (newest.TryGetValue(sequence, out Input? early) && early.Offset > pair.Input.Offset)
            {
                found.Add(new Overtaking(pair.Input, early, place));
            }
            else
            {
                newest[sequence] = pair.Input;
            }
        }

        return found;
    }

    // Outputs in several partitions have no order, so none of them is the first.
    private Sighting? FirstOutputOf(Input input, string place)
    {
        List<Sighting> outputs = [.. _counts.SightingsOf(input, place)];
        return outputs.TrueForAll(output => output.Partition == outputs[0].Partition) ? outputs.MinBy(output => output.Offset) : null;
    }

    private bool IsUnaccepted(Input input) => HasRequests && input.State == InputState.Uncommitted;

    private bool IsMissing(Input input) => !IsUnaccepted(input) && PlaceWithTooFew(input) is not null && !IsSetAside(input);

    // A state has no ids. If it is the usual one, it includes every input that is usually not set aside.
    private bool IsDone(Input input) => PlaceWithTooFew(input) is null
        && (PlaceWithOutput(input) is not null || (history.State is not null && HasSameState && !baseline.SetsAside(input)));

    private bool IsSetAside(Input input) =>
        reading is not { RequiresOutputs: true } && (input.State == InputState.Rejected || DeadLetterTopicOf(input) is not null);

    // Another dead-letter topic, a rejection or an output may replace the usual dead letter.
    private string? TopicWithoutLetter(Input input)
    {
        if (baseline.UsualDeadLetterTopicOf(input) is not { } topic)
        {
            return null;
        }

        bool isKept = input.State == InputState.Rejected
            || NamedDeadLetterTopicOf(input) is not null
            || PlaceWithOutput(input) is not null;
        return isKept ? null : topic;
    }
}
