using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Client.Admin;
using Compat.Platform.Processes;

namespace Compat.Checking.Verdicts;

/// <summary>The verdicts on a run, as a pure function of its history. Where the evidence has two readings, it does not accuse.</summary>
internal sealed class Judge(History history, Baseline baseline, Reading reading, CheckOptions options)
{
    private readonly Comparison _comparison = new(history, baseline);

    private ClientFacts Client => baseline.Client;

    /// <summary>The findings, the gravest first.</summary>
    public List<Finding> Decide()
    {
        if (history.Problem is { } problem)
        {
            return [Finding.NotJudged(problem)];
        }

        if (!history.HasFaultHit)
        {
            return [Finding.NotJudged("The fault never hit, because the application did not send the request that it waits for.")];
        }

        Finding?[] findings = [.. JudgeMissing(), JudgeDuplicates(), JudgeOrder(), JudgeSetAside()];
        return [.. findings.OfType<Finding>().OrderByDescending(finding => finding.Level)];
    }

    /// <summary>Without <c>--ordered</c>, only an order that held without faults counts, and only where Kafka defines one.</summary>
    public Finding? JudgeOrder()
    {
        var withoutFaults = new Comparison(baseline.History, baseline);
        List<Overtaking> found = [.. baseline.Places.Where(place => options.IsOrdered || HadOrder(place))
            .SelectMany(_comparison.Overtakings)];
        if (found is not [var first, ..])
        {
            return null;
        }

        bool causesRetries = reading.WarnsOf == Verdict.Reordered || reading.Duplicate == Cause.NoIdempotence;
        bool isFromRetry = causesRetries && !Client.IsIdempotent && HadOrder(first.Place);
        return new Finding(
            Verdict.Reordered,
            options.IsOrdered ? Level.Failure : LevelOf(Verdict.Reordered),
            [.. found.Select(each => each.Late).Distinct()],
            $"In {first.Place}, its output comes after that of offset {first.Early.Offset}, which has the same key.",
            isFromRetry ? Cause.OvertakenRetry : Cause.ConcurrentWork);

        bool HadOrder(string place) =>
            place != History.Results && Client.GroupType != GroupView.Share && withoutFaults.Overtakings(place).Count == 0;
    }

    private IEnumerable<Finding> JudgeMissing()
    {
        List<Input> missing = _comparison.Missing();
        if (missing.Count > 0 && history.FatalExits > 0)
        {
            // An application that cannot run may still hold committed records in its own store.
            yield return Stuck(missing, $"The application exited {history.FatalExits} times in a row without progress.");
            yield break;
        }

        string waited = Wording.Seconds(history.Settle);

        // The report explains the first record, and one whose output reached the broker has the clearest timeline.
        List<Input> certain = [.. missing.Where(input => DoubtAbout(input) is null).OrderByDescending(WasProduced)];
        List<Input> committed = certain.FindAll(input => input.State == InputState.Committed);
        if (committed.FindAll(input => _comparison.PossibleDeadLetterTopicOf(input) is null) is [var first, ..] lost)
        {
            string place = _comparison.PlaceWithTooFew(first)!;
            string evidence = $"{Counts(first, place, baseline.Fewest(first, place))} Nothing more came within {waited} or at the stop, "
                + "and Kafka will not deliver the record again.";
            yield return new Finding(Verdict.Lost, Level.Failure, lost, evidence, CauseOfLoss(first));
        }

        if (committed.FindAll(input => _comparison.PossibleDeadLetterTopicOf(input) is not null) is [var example, ..] diverted)
        {
            string evidence = $"It is committed, and its output is missing.{DeadLetterAdvice(example)} Otherwise, the record is lost.";
            yield return new Finding(Verdict.DeadLettered, Level.Warning, diverted, evidence);
        }

        if (certain.FindAll(input => input.State == InputState.Uncommitted) is [_, ..] stuck)
        {
            yield return Stuck(stuck, $"It is not committed, and the application made no progress for {waited}. It might recover later.");
        }

        if (missing.FindAll(input => DoubtAbout(input) is not null) is [var doubtful, ..] open)
        {
            string reason = $"Its output is missing, but {DoubtAbout(doubtful)}{DeadLetterAdvice(doubtful)}";
            yield return Finding.NotJudged(reason) with { Inputs = open };
        }
    }

    private string DeadLetterAdvice(Input input) => _comparison.PossibleDeadLetterTopicOf(input) is { } topic
        ? $" Its id appeared in {topic}. If that is a dead-letter topic, add --dead-letters {topic}."
        : "";

    private bool WasProduced(Input input) => HasStep(StepKind.Output, input);

    private bool HasStep(StepKind kind, Input input) => history.Steps.Any(step => step.Kind == kind && step.Concerns(input));

    private string? DoubtAbout(Input input)
    {
        if (_comparison.PendingTopicOf(input) is { } topic)
        {
            return $"the record still waits in {topic}, which the application reads. Raise --settle.";
        }

        if (Client.Group is null)
        {
            return "the application commits no offsets to Kafka, so it may or may not read the record again.";
        }

        if (history.IsStopForced && input.State == InputState.Committed)
        {
            return $"the application did not stop after {ProcessTree.StopRequestName}, so it may still have held the record.";
        }

        return null;
    }

    private Finding Stuck(List<Input> inputs, string evidence)
    {
        List<string> suspects =
        [
            .. history.Inputs.Where(input => input is { Poison: not null, State: InputState.Uncommitted })
                .Select(input => $"{input.Poison} at {history.InputTopic}-{input.Partition} offset {input.Offset}"),
        ];
        string poison = suspects.Count == 0 ? "" : $" Uncommitted poison records: {string.Join("; ", suspects)}.";
        Cause cause = history.Inputs.Any(input => input.Poison is not null) ? Cause.Poison : Cause.NoRecovery;
        return new Finding(Verdict.Stuck, Level.Failure, inputs, evidence + poison + DeadLetterAdvice(inputs[0]), cause);
    }

    private Cause CauseOfLoss(Input input)
    {
        if (HasStep(StepKind.Dropped, input))
        {
            return Cause.ReusedSequence;
        }

        if (HasStep(StepKind.Reset, input))
        {
            return Cause.ResetToLatest;
        }

        if (Client.GroupType == GroupView.Share)
        {
            bool isAccepted = HasStep(StepKind.Commit, input);
            return isAccepted ? Cause.EarlyAcceptance : Cause.DeliveryLimit;
        }

        // With acks=0, a closed connection also drops requests that the broker has never read.
        if (Client.Acks == 0 && (WasProduced(input) || reading.Loss == Cause.UncheckedDelivery))
        {
            return Cause.WeakAcks;
        }

        return reading.Loss == Cause.WeakAcks && Client.Acks is not (0 or 1) ? Cause.UncheckedDelivery : reading.Loss;
    }

    private Finding? JudgeDuplicates()
    {
        if (_comparison.Duplicated() is not [var first, ..] inputs)
        {
            return null;
        }

        Cause cause = CauseOfDuplicate();
        bool hasNoCure = cause == Cause.Redelivery || (cause == Cause.NoIdempotence && Client.Library == ClientLibrary.KafkaGo);
        Level level = hasNoCure ? Level.Note : LevelOf(Verdict.Duplicated);
        string place = _comparison.PlaceWithTooMany(first)!;
        string evidence = Counts(first, place, baseline.Most(first, place));
        return new Finding(Verdict.Duplicated, options.IsExactlyOnce ? Level.Failure : level, inputs, evidence, cause);
    }

    private Cause CauseOfDuplicate()
    {
        Cause cause = reading.Duplicate;
        if (cause == Cause.NoCommitAtStop && baseline.CommitsTooLow)
        {
            return Cause.CommitTooLow;
        }

        bool isRefuted = cause == Cause.NoIdempotence && (Client.IsIdempotent || !baseline.HasOutputTopic);
        if (cause != Cause.Redelivery && !isRefuted)
        {
            return cause;
        }

        return Client is { UsesTransactions: true, CommitsInTransactions: false } ? Cause.OffsetsOutsideTransaction : Cause.Redelivery;
    }

    private Finding? JudgeSetAside()
    {
        if (_comparison.SetAside() is not [var first, ..] inputs)
        {
            return null;
        }

        string action = _comparison.DeadLetterTopicOf(first) is { } topic ? $"wrote it to {topic}" : "rejected it";
        return new Finding(Verdict.DeadLettered, Level.Note, inputs, $"The record is valid, but the application {action}.");
    }

    private Level LevelOf(Verdict verdict) => reading.WarnsOf == verdict ? Level.Warning : Level.Note;

    private string Counts(Input input, string place, int expected) =>
        $"It has {Wording.Count(_comparison.CountOf(input, place), "output")} in {place}, and had {expected} without faults.";
}
