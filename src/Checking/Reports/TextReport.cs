using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

/// <summary>The report as lines. They contain the user's text, so the caller must escape them.</summary>
internal static class TextReport
{
    public static string RowOf(ScenarioReport scenario)
    {
        string time = scenario.Outcome == Outcome.Skipped ? "" : $"{scenario.Seconds:0.0} s";
        return $"{scenario.Name,-19} {Report.NameOf(scenario.Outcome),-10} {time,7}  {scenario.Headline}".TrimEnd();
    }

    /// <summary>The counts matter, because a record that is always lost looks like a filtered one.</summary>
    public static IEnumerable<string> Describe(Baseline baseline)
    {
        History history = baseline.History;
        ClientFacts client = baseline.Client;
        string withoutGroup = history.CommitTimes.Count > 0 ? "with its own consumer" : "no commits";
        string group = client.Group is null ? withoutGroup : $"group {client.Group} ({client.GroupType ?? "manual assignment"})";
        yield return $"Client: {client.Library?.Name ?? "not recognized"}, {group}{(client.UsesTransactions ? ", transactions" : "")}.";
        if (baseline.Places.Count == 0)
        {
            yield break;
        }

        bool hasRequests = history.InputTopic == History.Requests;
        IEnumerable<string> counts = history.Inputs.GroupBy(baseline.OutputsOf).OrderBy(inputs => inputs.Key)
            .Select(inputs => $"{inputs.Count()} had {Wording.Count(inputs.Key, "output")}");
        yield return $"Of {history.Inputs.Count} {(hasRequests ? "requests" : $"records in {history.InputTopic}")}, "
            + $"{string.Join(", ", counts)} in {Wording.List(baseline.Places)}.";
        string commits = hasRequests ? "" : $", and commits {Wording.Seconds(baseline.CommitInterval)}";
        yield return $"Outputs took up to {Wording.Seconds(baseline.OutputDelay)}{commits}.";
    }

    /// <summary>Each problem once, after an empty line.</summary>
    public static IEnumerable<string> ProblemsOf(Report report, bool showsNotes) => report.Problems
        .Where(problem => problem.IsProminent || (showsNotes && problem.Occurrences.Any(each => !each.Scenario.NeedsAttention)))
        .SelectMany(problem => DetailsOf(problem).Prepend(""));

    /// <summary>A scenario's findings. One whose problem is explained in another scenario refers to that one.</summary>
    public static List<string> DetailsOf(ScenarioReport scenario, Report report)
    {
        List<string> lines = [];
        foreach (CauseReport problem in report.Problems)
        {
            foreach (Occurrence occurrence in problem.Occurrences.Where(each => each.Scenario == scenario))
            {
                lines.AddRange(occurrence == problem.Example ? DetailsOf(problem) : ReferenceTo(problem, occurrence));
            }
        }

        return [.. lines, .. Line("Fault", scenario.Kills?.ToString())];
    }

    public static List<string> AdviceOf(CauseReport problem) => [.. Line("Likely cause", problem.LikelyCause), .. Line("Fix", problem.Fix)];

    private static List<string> DetailsOf(CauseReport problem)
    {
        IEnumerable<string> others = problem.Occurrences.Skip(1).Select(each => $"  Also in {each.Scenario.Name}: {each.Finding.Title}");
        return
        [
            .. EvidenceOf(problem.Example),
            .. others,
            .. AdviceOf(problem),
            .. FilesOf(problem.Example.Scenario),
        ];
    }

    private static List<string> ReferenceTo(CauseReport problem, Occurrence occurrence) =>
        [.. EvidenceOf(occurrence), .. Line("Same problem as in", problem.Example.Scenario.Name), .. FilesOf(occurrence.Scenario)];

    private static List<string> EvidenceOf(Occurrence occurrence)
    {
        (ScenarioReport scenario, FindingReport finding) = occurrence;
        List<string> lines =
        [
            $"{scenario.Name}: {finding.Title}",
            .. Line("Record", finding.Records is [var first, ..] ? first.ToString() : null),
            .. finding.Timeline.Select(step => $"  {step.Seconds,7:0.00} s  {step.Text}"),
            $"  {finding.Evidence}",
            .. finding.Differences.Select(line => $"    {line}"),
        ];
        if (occurrence.ShowsLog)
        {
            lines.Add("  From the application's log:");
            lines.AddRange(scenario.LogExcerpt.Select(line => $"    | {line}"));
        }

        return lines;
    }

    private static List<string> FilesOf(ScenarioReport scenario) =>
    [
        .. Line("Repeat", scenario.Repeat),
        .. Line("Log", scenario.LogFile),
        .. Line("State for compat --ephemeral --from", scenario.StateFile),
        .. Line("Not saved", scenario.FileProblem),
    ];

    private static string[] Line(string label, string? text) => text is null ? [] : [$"  {label}: {text}"];
}
