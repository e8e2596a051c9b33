using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

internal sealed record RecordReport(string Topic, int Partition, long Offset, string? Key, string? Value)
{
    public override string ToString() => Topic == History.Requests
        ? $"request {Offset + 1}, value {Value ?? "null"}"
        : $"{Topic}-{Partition} offset {Offset}, key {Key ?? "null"}, value {Value ?? "null"}";
}

internal sealed record StepReport(double Seconds, StepKind Kind, string Text);

/// <summary>A finding with its fix, and the timeline of its first record.</summary>
internal sealed record FindingReport(
    Verdict Verdict,
    Level Level,
    string Title,
    string Evidence,
    string? LikelyCause,
    string? Fix,
    IReadOnlyList<RecordReport> Records,
    IReadOnlyList<StepReport> Timeline)
{
    private const int MaxTextLength = 200;
    private const int FirstSteps = 12;
    private const int LastSteps = 4;

    /// <inheritdoc cref="Finding.Differences"/>
    public IReadOnlyList<string> Differences { get; init; } = [];

    internal Cause? Cause { get; private init; }

    internal ClientLibrary? Library { get; private init; }

    /// <summary>What the scenario's row shows. A run that is not judged gives its reason there, long before the check ends.</summary>
    internal string Headline => this is { Verdict: Verdict.NotJudged, Records: [] }
        ? Wording.Shorten(Evidence.Split(". ")[0].TrimEnd('.'), MaxTextLength)
        : Title;

    /// <summary>A finding that belongs to no run.</summary>
    public static FindingReport Of(Finding finding) => Of(finding, new History { InputTopic = "" }, library: null);

    public static FindingReport Of(Finding finding, History history, ClientLibrary? library)
    {
        string verdict = finding.Label ?? finding.Verdict switch
        {
            Verdict.NotJudged => "not judged",
            Verdict.StateDiffers => "state differs",
            Verdict.AnswerDiffers => "answered differently",
            _ => Report.NameOf(finding.Verdict),
        };
        string noun = NounOf(history);
        int sent = history.Inputs.Count(input => input.Poison is null);
        return new FindingReport(
            finding.Verdict,
            finding.Level,
            finding.Inputs.Count == 0 ? verdict : $"{finding.Inputs.Count} of {sent} {noun}s {verdict}",
            finding.Evidence,
            finding.Cause?.Text,
            finding.Cause is null ? null : LibraryAdvice.For(library, finding.Cause),
            [.. finding.Inputs.Select(input => RecordOf(input, history.InputTopic))],
            TimelineOf(StepsOf(finding, history)))
        {
            Differences = finding.Differences,
            Cause = finding.Cause,
            Library = library,
        };
    }

    private static string NounOf(History history) => history.InputTopic == History.Requests ? "request" : "record";

    private static RecordReport RecordOf(Input input, string topic) =>
        new(topic, input.Partition, input.Offset, Cut(input.Key), Cut(input.Value));

    private static string? Cut(string? text) => text is null ? null : Wording.Shorten(text, MaxTextLength);

    private static IEnumerable<Step> StepsOf(Finding finding, History history)
    {
        if (finding.Inputs is [var input, ..])
        {
            var sent = new Step(input.SentAt, StepKind.Input, $"The {NounOf(history)} was sent.");
            return history.Steps.Where(step => step.Concerns(input)).Append(sent);
        }

        // Neither a state nor a count of dead letters shows which input is concerned.
        return finding.Verdict is Verdict.StateDiffers or Verdict.Lost
            ? history.Steps.Where(step => step.Kind is StepKind.Process or StepKind.Fault or StepKind.Reset)
            : [];
    }

    private static List<StepReport> TimelineOf(IEnumerable<Step> events)
    {
        List<StepReport> steps =
            [.. events.OrderBy(step => step.At).Select(step => new StepReport(Math.Round(step.At.TotalSeconds, 3), step.Kind, step.Text))];
        int omitted = steps.Count - FirstSteps - LastSteps;
        if (omitted <= 1)
        {
            return steps;
        }

        return [.. steps.Take(FirstSteps), steps[FirstSteps] with { Text = $"({omitted} more events)" }, .. steps.TakeLast(LastSteps)];
    }
}
