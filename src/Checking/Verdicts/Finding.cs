using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Operations.Findings;

namespace Compat.Checking.Verdicts;

internal enum Verdict
{
    Lost,
    Stuck,
    Duplicated,
    Reordered,
    DeadLettered,
    Inconsistent,
    StateDiffers,
    AnswerDiffers,
    NotJudged,
}

/// <summary>In ascending order of weight.</summary>
internal enum Level
{
    Note,

    /// <summary>It fails --strict, so a new finding that a correct application can cause must be a note.</summary>
    Warning,
    Unknown,
    Failure,
}

/// <summary>A verdict on some inputs. The evidence is about the first of them.</summary>
internal sealed record Finding(Verdict Verdict, Level Level, IReadOnlyList<Input> Inputs, string Evidence, Cause? Cause = null)
{
    /// <summary>The lines in which two states differ, if the evidence only counts them.</summary>
    public IReadOnlyList<string> Differences { get; init; } = [];

    /// <summary>What the title says instead of the verdict's name, if another finding of the run can have the same verdict.</summary>
    public string? Label { get; init; }

    /// <summary>It decides which of a scenario's runs is reported, and starts at 1. Routine notes must not hide the others.</summary>
    public int Weight => this switch
    {
        { Level: > Level.Note } => 3 + (int)Level,
        { Verdict: Verdict.AnswerDiffers } => 3,
        _ => Cause == Cause.LetterBesideWork ? 2 : 1,
    };

    /// <summary>Whether a late output could remove such a finding.</summary>
    public static bool MayBeLateness(Verdict verdict, Level level) =>
        level > Level.Note && verdict is not (Verdict.Duplicated or Verdict.Reordered or Verdict.AnswerDiffers);

    public static Finding NotJudged(string reason) => new(Verdict.NotJudged, Level.Unknown, [], reason);

    /// <summary>Something that the run could not test, through no fault of the application or the setup.</summary>
    public static Finding Untested(string reason) => NotJudged(reason) with { Level = Level.Warning };

    /// <summary>A run that may hide a loss.</summary>
    public static Finding Unjudged(string reason, CheckOptions options) => options.Allowed.Contains(FindingKind.Unjudged)
        ? Untested(reason)
        : NotJudged($"{reason} {AllowedFindings.OptOut(FindingKind.Unjudged)}");
}

/// <summary>How a scenario's findings are read, unless the evidence points to another cause.</summary>
internal sealed record Reading
{
    public Cause Loss { get; init; } = Cause.EarlyCommit;

    public Cause Duplicate { get; init; } = Cause.Redelivery;

    /// <summary>The verdict that an at-least-once application can avoid in this scenario.</summary>
    public Verdict? WarnsOf { get; init; }

    /// <summary>Whether a valid input needs its outputs even if it has a dead letter.</summary>
    public bool RequiresOutputs { get; init; }

    /// <summary>The dead letters without an id that the run must have. Those of poison records can only be counted.</summary>
    public int OwedLetters { get; init; }
}
