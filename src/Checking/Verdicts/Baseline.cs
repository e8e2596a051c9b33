using System.Text.RegularExpressions;
using Compat.Checking.Histories;
using Compat.Checking.Setup;

namespace Compat.Checking.Verdicts;

/// <summary>What the application does without faults. It is a pure function of that run's history.</summary>
internal sealed partial class Baseline
{
    public static readonly TimeSpan DefaultSettle = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan ShortestOverdue = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ShortestPeriod = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan PeriodUnit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PeriodJitter = TimeSpan.FromMilliseconds(150);

    private readonly CheckOptions _options;
    private readonly OutputCounts _counts;
    private readonly ILookup<int, Input> _copies;
    private readonly HashSet<string> _seenPlaces;
    private readonly List<string> _letterTopics;
    private readonly TimeSpan _latency;

    public Baseline(History history, CheckOptions options)
    {
        History = history;
        _options = options;
        _counts = new OutputCounts(history);
        _copies = history.Inputs.ToLookup(input => input.Sample);
        _seenPlaces = [.. history.Sightings.Select(sighting => sighting.Place)];
        Places = FindPlaces();
        Targets = [.. Places.Union(Candidates.Where(IsOnTheWay)).Except([History.Results])];
        _letterTopics = [.. Candidates.Where(HoldsLetters)];
        _latency = Durations.Longest(
            history.Sightings.Join(history.Inputs, seen => seen.Input, input => input.Number, (seen, input) => seen.At - input.SentAt));

        // A consumer without commits may repeat its whole queue after a restart, without any new output.
        bool mayRepeatQueue = Client.Group is null && !options.HasRequests;
        OutputDelay = mayRepeatQueue ? _latency : OutputDelays.WithoutQueueing(history);

        // The consumer's work must show in another place than the topic that it reads.
        bool showsWork = Targets.Union(Places).Count() > 1 || options.State is not null;
        HasOwnConsumer = options.HasRequests && showsWork && Targets.Intersect(Client.Reads).Any() && !history.HasPending;
        CommitInterval = HasOwnConsumer ? LongestCommitGap : MeasureCommitInterval(history);
    }

    public History History { get; }

    public ClientFacts Client => History.Client;

    /// <summary>Where outputs are counted: topics, the results, or HTTP requests.</summary>
    public IReadOnlyList<string> Places { get; }

    /// <summary>The places that faults hit. They include topics with ids that are not counted, such as repartition topics.</summary>
    public IReadOnlyList<string> Targets { get; }

    /// <summary>Whether a service consumes and commits the records that it writes for its requests.</summary>
    public bool HasOwnConsumer { get; }

    /// <summary>The longest time from an input to its output, without its time in a queue.</summary>
    public TimeSpan OutputDelay { get; }

    /// <summary>The longest time without a commit while an input was uncommitted.</summary>
    public TimeSpan CommitInterval { get; }

    /// <summary>The time between periodic commits; null if commits directly follow the work.</summary>
    public TimeSpan? CommitPeriod => CommitInterval > ShortestPeriod ? MeasureCommitPeriod() : null;

    /// <summary>The time until the application read its input.</summary>
    public TimeSpan StartTime => History.Inputs[0].SentAt;

    public TimeSpan Settle => _options.Settle ?? Durations.Longest(DefaultSettle, 2 * OutputDelay, 2 * CommitInterval);

    /// <summary>The time without progress after which an output is unusually late. That alone is no evidence of a loss.</summary>
    public TimeSpan Overdue => Durations.Shorter(Settle, Durations.Longest(ShortestOverdue, 2 * OutputDelay));

    /// <summary>The limit for a step that the application has to take. A short <c>--settle</c> does not shorten it.</summary>
    public TimeSpan StepLimit => Durations.Longest(DefaultSettle, Settle, 2 * _latency, 2 * CommitInterval);

    public bool HasOutputTopic => Targets.Any(History.IsTopic);

    /// <summary>Whether the application writes the ids of inputs to the input topic, and so commits its own records there too.</summary>
    public bool WritesInputTopic => Targets.Contains(History.InputTopic);

    /// <summary>Whether the group's last commit of every partition names the last record instead of the next one.</summary>
    public bool CommitsTooLow => History.Inputs.GroupBy(input => input.Partition)
        .All(partition => partition.Count(input => input.State == InputState.Uncommitted) == 1);

    private IEnumerable<string> Candidates => _seenPlaces.Except(_options.IgnoredTopics).Order(StringComparer.Ordinal);

    private TimeSpan LongestCommitGap =>
        Durations.Longest(History.CommitTimes.Zip(History.CommitTimes.Skip(1), (earlier, later) => later - earlier));

    /// <summary>Whether a run has committed its inputs, as far as this application ever does.</summary>
    public bool IsCommitted(History run) => run.Inputs.Where(input => input.State == InputState.Uncommitted)
        .CountBy(input => input.Partition).All(uncommitted => uncommitted.Value == 1 && CommitsTooLow);

    /// <summary>Whether the first outputs of a partition's records came in another order than the records.</summary>
    public bool WorksOutOfOrder() =>
        IsOutOfOrder(History.Steps.Where(step => step.Kind == StepKind.Output).SelectMany(step => step.Inputs ?? []));

    /// <summary>Whether the order also differs within one output partition or the results. Batching cannot cause that.</summary>
    public bool MayHaveWorkerPool() => History.Sightings.GroupBy(seen => $"{seen.Partition} {seen.Place}")
        .Any(outputs => IsOutOfOrder(outputs.OrderBy(seen => seen.At).ThenBy(seen => seen.Offset).Select(seen => seen.Input)));

    public int OutputsOf(Input input) => Places.Sum(place => _counts.Of(input, place));

    /// <summary>The fewest outputs that a copy of the input's sample had.</summary>
    public int Fewest(Input input, string place) => CountsOf(input, place).Min();

    /// <summary>The most outputs that a copy of the input's sample had.</summary>
    public int Most(Input input, string place) => CountsOf(input, place).Max();

    /// <summary>Only the user can tell a dead-letter topic from an error log.</summary>
    public bool IsDeadLetterTopic(string place) => _options.DeadLetters.Contains(place);

    /// <summary>Whether the user or its name declares it a dead-letter topic. The input topic is none, whatever its name.</summary>
    public bool IsNamedDeadLetterTopic(string place) =>
        IsDeadLetterTopic(place) || (place != History.InputTopic && DeadLetterName().IsMatch(place));

    /// <summary>Whether a dead-letter topic is neither an output topic nor ignored.</summary>
    public bool HoldsLetters(string place) =>
        IsNamedDeadLetterTopic(place) && !Places.Contains(place) && !_options.IgnoredTopics.Contains(place);

    /// <summary>Whether a copy of the input's sample had a dead letter or was rejected.</summary>
    public bool SetsAside(Input input) =>
        _letterTopics.Exists(topic => Most(input, topic) > 0) || _copies[input.Sample].Any(copy => copy.State == InputState.Rejected);

    /// <summary>The topic whose dead letter is all that becomes of an input without faults; null if there is none.</summary>
    public string? UsualDeadLetterTopicOf(Input input) =>
        _letterTopics.Find(topic => Fewest(input, topic) > 0 && Places.All(place => Most(input, place) == 0));

    /// <summary>Whether a written topic holds dead letters or the application's own retries, and no output fault hits it.</summary>
    public bool IsErrorTopic(string topic, ClientFacts client) =>
        (IsNamedDeadLetterTopic(topic) || client.Reads.Contains(topic))
        && !Targets.Contains(topic) && !History.IsChangelog(topic) && !_options.IgnoredTopics.Contains(topic);

    public int CountLettersWithoutId(History run) => run.RecordsWithoutId
        .Where(topic => IsNamedDeadLetterTopic(topic.Key) && IsErrorTopic(topic.Key, run.Client)).Sum(topic => topic.Value);

    /// <summary>The dead letters without an id that a repetition of a run with poison records must have.</summary>
    public int LettersOwedAfter(History run)
    {
        // A record may have several letters, for example after an exit.
        int poison = run.Inputs.Count(input => input.Poison is not null);
        int limit = CountLettersWithoutId(History) + (run.HasExited ? 1 : poison);
        return run.HasPoison ? Math.Min(CountLettersWithoutId(run), limit) : 0;
    }

    /// <summary>Whether a topic has such a name, or gets records only after a fault and is not read by the application.</summary>
    public bool MayHoldDeadLetters(string place, ClientFacts client) =>
        !Places.Contains(place) && (IsNamedDeadLetterTopic(place) || !(_seenPlaces.Contains(place) || IsInternal(place, client)));

    /// <summary>A sentence that names the option to exclude a learned topic; empty if nothing else would show the work.</summary>
    public string IgnoreAdvice(string place) =>
        _letterTopics.Contains(place) || (_options.Outputs.Count == 0 && History.IsTopic(place) && CanJudgeWithout(place))
            ? $" If {place} is only a log, add --ignore-topic {place}."
            : "";

    /// <summary>Why no other run can be compared with this one; null if they can.</summary>
    public string? FindProblem()
    {
        if (History.FatalExits > 0)
        {
            return $"The application exited {History.FatalExits} times without progress, although there was no fault. "
                + $"Check that it accepts the sample records. {RunDiagnosis.PrepareAdvice}";
        }

        List<string> empty = [.. Places.Where(place => !_seenPlaces.Contains(place))];
        if ((Places.Count == 0 && _options.State is null) || empty.Count > 0)
        {
            return ExplainMissingIds(Places.Count == 0 ? "any output" : Wording.List(empty));
        }

        // Otherwise a service whose records go to another broker would pass.
        if (_options.HasRequests && Targets.Count == 0)
        {
            return $"No id of a request appeared in a topic. The application wrote {Wording.List(Client.Writes)}. The broker's address "
                + "is in KAFKA_BOOTSTRAP_SERVERS. Put a placeholder into a field that the record gets. For late records, raise --settle.";
        }

        foreach (string place in Places)
        {
            if (History.Inputs.FirstOrDefault(input => IsUnpredictable(input, place)) is { } input)
            {
                return $"Without any fault, copies of sample record {input.Sample + 1} had {Fewest(input, place)} to {Most(input, place)} "
                    + $"outputs in {place}. The application loses or repeats records by itself, aggregates them, or drops those with "
                    + "a repeated field. Put a placeholder into every field that must be unique. For late outputs, raise --settle."
                    + SpreadAdvice(input) + IgnoreAdvice(place);
            }
        }

        return _options.State is not null && History.StateChanges == 0
            ? $"The inputs did not change what the command of --state prints. Check the command and the samples. {RunDiagnosis.PrepareAdvice}"
            : null;
    }

    private bool IsOutOfOrder(IEnumerable<int> numbers)
    {
        List<Input> written = [.. numbers.Distinct().Join(History.Inputs, number => number, input => input.Number, (_, input) => input)];
        return !_options.HasRequests && written.Index().Any(each => written.Take(each.Index).Any(each.Item.Precedes));
    }

    // Rows alone do not suffice for a service that takes requests.
    private bool CanJudgeWithout(string topic) =>
        (Places.Count > 1 || _options.State is not null) && (!_options.HasRequests || Targets.Count > 1);

    private string SpreadAdvice(Input input) =>
        input.Key is not null && History.Inputs.Any(other => other.Key == input.Key && other.Partition != input.Partition)
            ? " Copies with the same key went to several partitions; the member \"partition\" in a sample prevents that."
            : "";

    // A changelog is written only when a cache is flushed.
    private bool IsOnTheWay(string place) =>
        !History.IsChangelog(place) && !IsNamedDeadLetterTopic(place) && History.Inputs.Any(input => Fewest(input, place) > 0);

    // Configured intervals are round numbers.
    private TimeSpan? MeasureCommitPeriod()
    {
        TimeSpan measured = History.CommitTimes.Count > 1 ? LongestCommitGap : CommitInterval;
        if (measured < ShortestPeriod)
        {
            return null;
        }

        TimeSpan rounded = PeriodUnit * Math.Round(measured / PeriodUnit);
        return (rounded - measured).Duration() < PeriodJitter ? rounded : measured;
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
            : $"{seen} The ids appeared in {Wording.List(_seenPlaces)}.{OutputAdvice()} For late outputs, raise --settle.";
    }

    // It names only a topic that --output accepts.
    private string OutputAdvice()
    {
        List<string> topics = [.. Candidates.Where(place => History.IsTopic(place) && !IsNamedDeadLetterTopic(place)).Except(Places)];
        if (topics.Count > 0)
        {
            return $" If the outputs are in {topics[0]}, use --output {topics[0]}.";
        }

        return _options.IgnoredTopics.FirstOrDefault(_seenPlaces.Contains) is { } ignored
            ? $" If the outputs are in {ignored}, remove --ignore-topic {ignored}."
            : "";
    }

    private IEnumerable<int> CountsOf(Input input, string place) =>
        _copies[input.Sample].Select(copy => _counts.Of(copy, place)).DefaultIfEmpty();

    private List<string> FindPlaces()
    {
        List<string> places = [.. _options.Outputs.Distinct()];
        if (places.Count == 0)
        {
            List<string> topics = [.. Candidates.Where(place => History.IsTopic(place) && !IsNamedDeadLetterTopic(place))];

            // A service often consumes its own events.
            places = topics.FindAll(topic => _options.HasRequests ? !History.IsChangelog(topic) : !IsInternal(topic, Client));

            // A sink may also write occasional records, such as summaries.
            if (_options is { Results: not null, HasRequests: false })
            {
                places.RemoveAll(topic => History.Inputs.Any(input => IsUnpredictable(input, topic)));
            }
        }

        if (_options.Results is not null)
        {
            places.Add(History.Results);
        }

        if (_options.Http is not null)
        {
            places.Add(History.Http);
        }

        return places;
    }

    private static bool IsInternal(string topic, ClientFacts client) =>
        client.Reads.Contains(topic) || History.IsChangelog(topic);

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
