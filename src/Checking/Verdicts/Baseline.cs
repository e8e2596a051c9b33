using System.Text.RegularExpressions;
using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>What the application does without faults. It is a pure function of that run's history.</summary>
internal sealed partial class Baseline
{
    public static readonly TimeSpan DefaultSettle = TimeSpan.FromSeconds(30);

    private readonly CheckOptions _options;
    private readonly OutputCounts _counts;
    private readonly ILookup<int, Input> _copies;
    private readonly HashSet<string> _seenPlaces;

    public Baseline(History history, CheckOptions options)
    {
        History = history;
        _options = options;
        _counts = new OutputCounts(history);
        _copies = history.Inputs.ToLookup(input => input.Sample);
        _seenPlaces = [.. history.Sightings.Select(sighting => sighting.Place)];
        Places = FindPlaces();
        OutputDelay = Durations.Longest(
            history.Sightings.Join(history.Inputs, seen => seen.Input, input => input.Number, (seen, input) => seen.At - input.SentAt));
        CommitInterval = MeasureCommitInterval(history);
    }

    public History History { get; }

    public ClientFacts Client => History.Client;

    /// <summary>Where outputs are counted: topics, or the results.</summary>
    public IReadOnlyList<string> Places { get; }

    /// <summary>The longest time from an input to its output.</summary>
    public TimeSpan OutputDelay { get; }

    /// <summary>The longest time without a commit while an input was uncommitted.</summary>
    public TimeSpan CommitInterval { get; }

    /// <summary>The time until the application read its input.</summary>
    public TimeSpan StartTime => History.Inputs[0].SentAt;

    public TimeSpan Settle => _options.Settle ?? Durations.Longest(DefaultSettle, 2 * OutputDelay, 2 * CommitInterval);

    public bool HasOutputTopic => Places.Any(place => place != History.Results);

    /// <summary>Whether the group's last commit of every partition names the last record instead of the next one.</summary>
    public bool CommitsTooLow => History.Inputs.GroupBy(input => input.Partition)
        .All(partition => partition.Count(input => input.State == InputState.Uncommitted) == 1);

    public int OutputsOf(Input input) => Places.Sum(place => _counts.Of(input, place));

    /// <summary>The fewest outputs that a copy of the input's sample had.</summary>
    public int Fewest(Input input, string place) => CountsOf(input, place).Min();

    /// <summary>The most outputs that a copy of the input's sample had.</summary>
    public int Most(Input input, string place) => CountsOf(input, place).Max();

    /// <summary>Only the user can tell a dead-letter topic from an error log.</summary>
    public bool IsDeadLetterTopic(string place) => _options.DeadLetters.Contains(place);

    /// <summary>Whether a topic has such a name, or gets records only after a fault and is not read by the application.</summary>
    public bool MayHoldDeadLetters(string place, ClientFacts client) =>
        !Places.Contains(place) && (IsNamedDeadLetterTopic(place) || !(_seenPlaces.Contains(place) || IsInternal(place, client)));

    /// <summary>Why no other run can be compared with this one; null if they can.</summary>
    public string? FindProblem()
    {
        if (History.FatalExits > 0)
        {
            return $"The application exited {History.FatalExits} times without progress, although there was no fault. "
                + "Check that it accepts the sample records.";
        }

        List<string> empty = [.. Places.Where(place => !_seenPlaces.Contains(place))];
        if (Places.Count == 0 || empty.Count > 0)
        {
            return ExplainMissingIds(Places.Count == 0 ? "any output" : Wording.List(empty));
        }

        foreach (string place in Places)
        {
            if (History.Inputs.FirstOrDefault(input => IsUnpredictable(input, place)) is { } input)
            {
                return $"Without any fault, copies of sample record {input.Sample + 1} had {Fewest(input, place)} to {Most(input, place)} "
                    + $"outputs in {place}. The application loses or repeats records by itself, aggregates them, or drops those with "
                    + "a repeated field. Put a placeholder into every field that must be unique. For late outputs, raise --settle.";
            }
        }

        return null;
    }

    private bool IsUnpredictable(Input input, string place) =>
        Fewest(input, place) != Most(input, place) && (Fewest(input, place) == 0 || _options.IsExactlyOnce);

    private string ExplainMissingIds(string where)
    {
        string seen = $"No id of an input appeared in {where}. "
            + $"The application read {Wording.List(Client.Reads)} and wrote {Wording.List(Client.Writes)}.";
        if (_seenPlaces.Count == 0)
        {
            return seen;
        }

        return _seenPlaces.All(IsNamedDeadLetterTopic)
            ? $"{seen} The records went to {Wording.List(_seenPlaces)}, so the application does not accept the samples."
            : $"{seen} The ids appeared in {Wording.List(_seenPlaces)}; --output names the output topic. For late outputs, raise --settle.";
    }

    private IEnumerable<int> CountsOf(Input input, string place) =>
        _copies[input.Sample].Select(copy => _counts.Of(copy, place)).DefaultIfEmpty();

    private List<string> FindPlaces()
    {
        List<string> given = [.. _options.Outputs.Distinct()];
        if (_options.Results is not null)
        {
            given.Add(History.Results);
        }

        if (given.Count > 0)
        {
            return given;
        }

        return [.. _seenPlaces.Where(place => !IsInternal(place, Client) && !IsNamedDeadLetterTopic(place)).Order(StringComparer.Ordinal)];
    }

    private bool IsNamedDeadLetterTopic(string place) => IsDeadLetterTopic(place) || DeadLetterName().IsMatch(place);

    private static bool IsInternal(string topic, ClientFacts client) =>
        client.Reads.Contains(topic) || topic.EndsWith("-changelog", StringComparison.Ordinal);

    private static TimeSpan MeasureCommitInterval(History history)
    {
        TimeSpan longest = TimeSpan.Zero;
        TimeSpan previous = TimeSpan.Zero;
        foreach (Step commit in history.Steps.Where(step => step.Kind == StepKind.Commit))
        {
            if (history.Inputs.FirstOrDefault(commit.Concerns) is { } oldest)
            {
                longest = Durations.Longest(longest, commit.At - Durations.Longest(previous, oldest.SentAt));
                previous = commit.At;
            }
        }

        return longest;
    }

    [GeneratedRegex(@"(^|[-._])(dlt|dlq|dead([-._]?letters?)?)($|[-._])", RegexOptions.IgnoreCase)]
    private static partial Regex DeadLetterName();
}
