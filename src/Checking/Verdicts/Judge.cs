using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Setup;
using Compat.Client.Admin;
using Compat.Platform.Processes;

namespace Compat.Checking.Verdicts;

/// <summary>The verdicts on a run, as a pure function of its history. Where the evidence has two readings, it does not accuse.</summary>
internal sealed class Judge(History history, Baseline baseline, Reading reading, CheckOptions options)
{
    private const string LateAdvice = " If the application sends it later from its own store, raise --settle.";
    private const string SlowAdvice = " If it recovers later, raise --settle.";

    private readonly Comparison _comparison = new(history, baseline, reading);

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

        List<Finding?> findings =
        [
            .. JudgeMissing(), JudgeLetters(), JudgeConsistency(), JudgeAcceptance(), JudgeDuplicates(), JudgeOrder(), JudgeSetAside(),
            JudgeDoneButSetAside(_comparison.DoneButSetAside().FindAll(input => !baseline.SetsAside(input))), JudgeAnswers(),
        ];

        // Any other failure already explains a different state.
        if (!findings.Exists(finding => finding?.Level == Level.Failure))
        {
            findings.Add(JudgeState() is { } state ? state with { Differences = StateDifference.Lines(history, baseline.History) } : null);
        }

        return [.. findings.OfType<Finding>().OrderByDescending(finding => finding.Level)];
    }

    /// <summary>The findings of the run without faults. The other runs do not repeat its notes.</summary>
    public List<Finding> DecideWithoutFaults() =>
        [.. new[] { JudgeOrder(), JudgeDoneButSetAside(_comparison.DoneButSetAside()) }.OfType<Finding>()];

    /// <summary>Without <c>--ordered</c>, only an order that held without faults counts, and only where Kafka defines one.</summary>
    private Finding? JudgeOrder()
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
            History.IsTopic(place) && Client.GroupType != GroupView.Share && withoutFaults.Overtakings(place).Count == 0;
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
        if (certain.FindAll(IsTurnedAway) is [var valid, ..] turnedAway)
        {
            string evidence = $"The record is valid, but the application {ActionOf(_comparison.NamedDeadLetterTopicOf(valid))}. "
                + $"Its output did not come within {waited} or at the stop.";
            yield return new Finding(Verdict.DeadLettered, Level.Failure, turnedAway, evidence, reading.Loss);
            certain.RemoveAll(IsTurnedAway);
        }

        List<Input> committed = certain.FindAll(IsPassed);
        if (committed.FindAll(input => _comparison.PossibleDeadLetterTopicOf(input) is null) is [var first, ..] lost)
        {
            string place = _comparison.PlaceWithTooFew(first)!;
            string finality = options.HasRequests ? "although the request was accepted" : "and Kafka will not deliver the record again";
            string evidence = $"{Counts(first, place, baseline.Fewest(first, place))} Nothing more came within {waited} or at the stop, "
                + $"{finality}.{(first.IsSkipped ? "" : LateAdvice)}";
            yield return new Finding(Verdict.Lost, Level.Failure, lost, evidence, CauseOfLoss(first));
        }

        if (committed.FindAll(input => _comparison.PossibleDeadLetterTopicOf(input) is not null) is [var example, ..] diverted)
        {
            string evidence = $"It is committed, and its output is missing.{DeadLetterAdvice(example)} Otherwise, the record is lost.";
            yield return Finding.Unjudged(evidence, options) with { Verdict = Verdict.DeadLettered, Inputs = diverted };
        }

        if (certain.FindAll(input => !IsPassed(input)) is [_, ..] stuck)
        {
            yield return Stuck(stuck, $"It is not committed, and the application made no progress for {waited}.");
        }

        if (missing.FindAll(input => DoubtAbout(input) is not null) is [var doubtful, ..] open)
        {
            string reason = $"Its output is missing, but {DoubtAbout(doubtful)}{DeadLetterAdvice(doubtful)}";
            yield return Finding.NotJudged(reason) with { Inputs = open };
        }
    }

    private static bool IsPassed(Input input) => input.State == InputState.Committed || input.IsSkipped;

    private static string ActionOf(string? deadLetterTopic) => deadLetterTopic is null ? "rejected it" : $"wrote it to {deadLetterTopic}";

    private bool IsTurnedAway(Input input) => reading.RequiresOutputs
        && (input.State == InputState.Rejected || (IsPassed(input) && _comparison.NamedDeadLetterTopicOf(input) is not null));

    private Finding? JudgeLetters()
    {
        if (_comparison.MissingLetters == 0 || history.FatalExits > 0)
        {
            return null;
        }

        string letters = Wording.Count(_comparison.MissingLetters, "dead letter");
        string evidence = $"The poison records lack {letters}, compared with a run in which no write was refused.";
        if (history.IsStopForced || history.Inputs.Any(input => input is { Poison: not null, State: InputState.Uncommitted }))
        {
            return Finding.NotJudged($"{evidence} The application may still hold these records, or read them again.{SlowAdvice}");
        }

        string finality = $"Nothing more came within {Wording.Seconds(history.Settle)} or at the stop, and the records are committed.";
        return new Finding(Verdict.Lost, Level.Failure, [], $"{evidence} {finality}{LateAdvice}", reading.Loss)
        {
            Label = $"{letters} of poison records lost",
        };
    }

    private Finding? JudgeConsistency()
    {
        if (history.FatalExits > 0 || _comparison.Inconsistent() is not [var first, ..] inputs)
        {
            return null;
        }

        string topic = _comparison.TopicBehindRows(first)!;
        string evidence = $"After {Wording.Count(first.Attempts, "attempt")}, it has "
            + $"{Wording.Count(_comparison.CountOf(first, History.Results), "row")} in {History.Results}, but "
            + $"{Wording.Count(_comparison.CountOf(first, topic), "record")} in {topic}. "
            + $"No further record came within {Wording.Seconds(history.Settle)} or at the stop.{LateAdvice}";
        return new Finding(Verdict.Inconsistent, Level.Failure, inputs, evidence, Cause.DualWrite);
    }

    // Earlier requests prove nothing, because a service may refuse the repetition of one that has taken effect.
    private Finding? JudgeAcceptance()
    {
        List<Input> unaccepted = _comparison.Unaccepted();
        if (!history.Inputs.TakeLast(InputPlan.Wave).All(unaccepted.Contains))
        {
            return null;
        }

        string evidence = $"The service accepted none of the last requests, and made no progress for {Wording.Seconds(history.Settle)}.";
        return new Finding(Verdict.Stuck, Level.Failure, unaccepted, evidence + SlowAdvice, Cause.NoAcceptance);
    }

    private Finding? JudgeAnswers()
    {
        List<ChangedAnswer> changes = [.. AnswerComparison.InOutputs(history, baseline), .. AnswerComparison.InResponses(history)];
        if (changes is not [var first, ..])
        {
            return null;
        }

        List<Input> inputs = [.. changes.Select(change => change.Input).Distinct()];
        var failure = new Finding(Verdict.AnswerDiffers, Level.Failure, inputs, first.Evidence, Cause.ErrorAsAnswer);
        return options.NeedsSameAnswers
            ? failure
            : failure with { Level = Level.Note, Evidence = $"{first.Evidence} That may be intended; --same-answers makes it a failure." };
    }

    private Finding? JudgeState()
    {
        if (_comparison.HasSameState)
        {
            return null;
        }

        string evidence = StateDifference.Of(history, baseline.History);
        List<Input> open = [.. history.Inputs.Where(input => input.Poison is null && !IsPassed(input))];
        if (open.Count > 0 && (history.FatalExits > 0 || (Client.Group is not null && !baseline.IsCommitted(history))))
        {
            return Stuck(open, $"It is not committed, and the application made no progress for {Wording.Seconds(history.Settle)}.");
        }

        if (DoubtAboutState() is { } doubt)
        {
            return Finding.Unjudged($"{evidence} That may be right, because {doubt}.", options);
        }

        if (reading.Duplicate == Cause.ReadUncommitted)
        {
            return new Finding(Verdict.StateDiffers, options.IsExactlyOnce ? Level.Failure : Level.Note, [], evidence, reading.Duplicate);
        }

        Cause usual = reading.RequiresOutputs ? reading.Loss : Cause.StateNotAtomic;
        Cause cause = history.Inputs.Any(input => input.IsSkipped) ? CauseOfJump() : usual;
        return new Finding(Verdict.StateDiffers, Level.Failure, [], $"{evidence} If it catches up later, raise --settle.", cause);
    }

    private string? DoubtAboutState()
    {
        if (history.HasPoison)
        {
            return "the application may have counted invalid records";
        }

        // The first requests are repeated only while the application starts.
        if (_comparison.Unaccepted().Count > 0 || history.Inputs.Skip(InputPlan.WarmUp).Any(input => input.Attempts > 1))
        {
            return "requests failed or were repeated";
        }

        bool hasMoreLetters = CountDeadLetters(history) > CountDeadLetters(baseline.History);
        return hasMoreLetters && !reading.RequiresOutputs ? "the application wrote dead letters" : null;
    }

    private int CountDeadLetters(History run) => run.UnreadableDeadLetters
        + run.Inputs.Count(input => input.State == InputState.Rejected)
        + run.Sightings.Where(seen => baseline.MayHoldDeadLetters(seen.Place, run.Client)).DistinctBy(seen => seen.Input).Count();

    private string DeadLetterAdvice(Input input) => _comparison.PossibleDeadLetterTopicOf(input) switch
    {
        null => "",
        var topic when baseline.IsDeadLetterTopic(topic) => $" Its id appeared in {topic}.",
        var topic => $" Its id appeared in {topic}. If that is a dead-letter topic, add --dead-letters {topic}.",
    };

    private bool WasProduced(Input input) => HasStep(StepKind.Output, input);

    private bool HasStep(StepKind kind, Input input) => history.Steps.Any(step => step.Kind == kind && step.Concerns(input));

    private string? DoubtAbout(Input input)
    {
        if (_comparison.PendingTopicOf(input) is { } topic)
        {
            return $"the record still waits in {topic}, which the application reads. Raise --settle.";
        }

        if (input.IsSkipped)
        {
            return null;
        }

        if (input.State == InputState.Committed && !reading.RequiresOutputs && MayAllBeDeadLetters())
        {
            return "the dead letters include records without a readable id. Copy the record's id into a header of its dead letter.";
        }

        if (Client.Group is null && !options.HasRequests)
        {
            return "the application commits no offsets to Kafka, so it may or may not read the record again. "
                + "If it stores its own offsets, store each in the transaction of the record's work.";
        }

        if (history.IsStopForced && input.State == InputState.Committed)
        {
            return $"the application did not stop after {ProcessTree.StopRequestName}, so it may still have held the record.";
        }

        return null;
    }

    private bool MayAllBeDeadLetters()
    {
        int explained = baseline.History.UnreadableDeadLetters + history.Inputs.Count(input => input.Poison is not null);
        return history.UnreadableDeadLetters - explained >= _comparison.Missing().Count(IsPassed);
    }

    private Cause CauseOfJump()
    {
        if (Client.Group is null)
        {
            return Cause.NoCommits;
        }

        if (history.Groups.Except(baseline.History.Groups).Any())
        {
            return Cause.ChangingGroup;
        }

        return history.HadOffsets ? Cause.IgnoredCommits : Cause.ResetToLatest;
    }

    private Finding Stuck(List<Input> inputs, string evidence)
    {
        List<string> suspects =
        [
            .. history.Inputs.Where(input => input is { Poison: not null, State: InputState.Uncommitted })
                .Select(input => $"{input.Poison} at {history.InputTopic}-{input.Partition} offset {input.Offset}"),
        ];
        string poison = suspects.Count == 0 ? "" : $" Uncommitted poison records: {string.Join("; ", suspects)}.";
        return new Finding(Verdict.Stuck, Level.Failure, inputs, evidence + SlowAdvice + poison + DeadLetterAdvice(inputs[0]), CauseOfStall());
    }

    private Cause CauseOfStall()
    {
        if (history is { FatalExits: 0, Client.HasUnsentOffsets: true })
        {
            return Cause.ClientHang;
        }

        return history.HasPoison ? Cause.Poison : Cause.NoRecovery;
    }

    private Cause CauseOfLoss(Input input)
    {
        if (HasStep(StepKind.Dropped, input))
        {
            return Cause.ReusedSequence;
        }

        if (HasStep(StepKind.Reset, input))
        {
            return CauseOfJump();
        }

        bool isOutputFault = reading.Loss == Cause.UncheckedDelivery || reading.Loss == Cause.RetriesExhausted;
        if (isOutputFault && _comparison.PlaceWithTooFew(input) == History.Http && WasProduced(input))
        {
            return Cause.IgnoredStatus;
        }

        if (Client.GroupType == GroupView.Share)
        {
            bool isAccepted = HasStep(StepKind.Commit, input);
            return isAccepted ? Cause.EarlyAcceptance : Cause.DeliveryLimit;
        }

        // With acks=0, a closed connection also drops requests that the broker has never read.
        if (Client.Acks == 0 && (WasProduced(input) || isOutputFault))
        {
            return Cause.WeakAcks;
        }

        Cause cause = reading.Loss == Cause.WeakAcks && Client.Acks is not (0 or 1) ? Cause.UncheckedDelivery : reading.Loss;

        // A service that has written the record has lost it in its own consumer.
        if (!options.HasRequests || cause == Cause.WeakAcks || IsHandedOver(input))
        {
            return cause;
        }

        // If only repeated requests are lost, the service took the first attempt's row for the whole work.
        return _comparison.Missing().TrueForAll(each => each.Attempts > 1) ? Cause.DualWrite : Cause.EarlyResponse;
    }

    private Finding? JudgeDuplicates()
    {
        // The report explains the first record, and an outbox must not hide a missing commit.
        if (_comparison.Duplicated().OrderBy(WasDeliveredOnce).ToList() is not [var first, ..] inputs)
        {
            return null;
        }

        string place = _comparison.PlaceWithTooMany(first)!;
        Cause cause = CauseOfDuplicate(first, place);
        bool hasNoCure = cause == Cause.Redelivery || (cause == Cause.NoIdempotence && Client.Library == ClientLibrary.KafkaGo);
        Level level = hasNoCure ? Level.Note : LevelOf(Verdict.Duplicated);
        string evidence = Counts(first, place, baseline.Most(first, place));
        return new Finding(Verdict.Duplicated, options.IsExactlyOnce ? Level.Failure : level, inputs, evidence, cause);
    }

    // The timeline has no fetches of retry or repartition topics.
    private bool WasDeliveredOnce(Input input) => HasStep(StepKind.Commit, input)
        && history.Steps.Count(step => step.IsDelivery && step.Concerns(input)) == 1
        && !IsHandedOver(input);

    private bool IsHandedOver(Input input) => history.Client.Reads.Any(topic => _comparison.CountOf(input, topic) > 0);

    private Cause CauseOfDuplicate(Input input, string place)
    {
        Cause cause = reading.Duplicate;
        if ((cause == Cause.NoCommitAtStop || cause == Cause.Redelivery) && WasDeliveredOnce(input))
        {
            return Cause.Resent;
        }

        if (cause == Cause.NoCommitAtStop && baseline.CommitsTooLow)
        {
            return Cause.CommitTooLow;
        }

        if (cause == Cause.NoCommitAtStop && options.HasRequests)
        {
            return Cause.Redelivery;
        }

        bool isRefuted = cause == Cause.NoIdempotence && (Client.IsIdempotent || !baseline.HasOutputTopic || place == History.Http);
        if (cause != Cause.Redelivery && !isRefuted)
        {
            return cause;
        }

        return Client is { UsesTransactions: true, CommitsInTransactions: false } ? Cause.OffsetsOutsideTransaction : Cause.Redelivery;
    }

    private Finding? JudgeSetAside()
    {
        // The report explains the first record, and one with a part of its outputs needs more care.
        if (_comparison.SetAside().OrderBy(input => _comparison.PlaceWithOutput(input) is null).ToList() is not [var first, ..] inputs)
        {
            return null;
        }

        string partial = _comparison.PlaceWithOutput(first) is { } place
            ? $" It has a part of its outputs in {place}, and a redrive would repeat that work."
            : "";
        string evidence = $"The record is valid, but the application {ActionOf(_comparison.DeadLetterTopicOf(first))}.{partial}";
        if (!_comparison.TurnsAway([.. history.Inputs.Where(input => input.Poison is null && input.Number >= history.FirstLateInput)]))
        {
            return new Finding(Verdict.DeadLettered, Level.Note, inputs, evidence);
        }

        string lasting = $"It did the same with all records that came {Wording.Seconds(baseline.Settle)} after the fault.";
        return new Finding(Verdict.DeadLettered, Level.Warning, inputs, $"{evidence} {lasting}", Cause.NoReconnect);
    }

    // It is a note, because a correct application that crashes between a dead letter and its commit leaves both too.
    private Finding? JudgeDoneButSetAside(List<Input> inputs)
    {
        if (inputs is not [var first, ..])
        {
            return null;
        }

        string work = _comparison.PlaceWithOutput(first) is { } place ? $"It has its output in {place}" : "The state is complete";
        string evidence = $"{work}, but the application also {ActionOf(_comparison.LetterTopicOf(first))}. "
            + "A redrive would repeat the work.";
        return new Finding(Verdict.DeadLettered, Level.Note, inputs, evidence, Cause.LetterBesideWork)
        {
            Label = "both processed and dead-lettered",
        };
    }

    private Level LevelOf(Verdict verdict) => reading.WarnsOf == verdict ? Level.Warning : Level.Note;

    private string Counts(Input input, string place, int expected) =>
        $"It has {Wording.Count(_comparison.CountOf(input, place), "output")} in {place}, and had {expected} without faults."
        + baseline.IgnoreAdvice(place);
}
