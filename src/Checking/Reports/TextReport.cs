using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

/// <summary>The report as lines. They contain the user's text, so the caller must escape them.</summary>
internal static class TextReport
{
    private const int LogLines = 10;

    public static string RowOf(ScenarioReport scenario)
    {
        string time = scenario.Outcome == Outcome.Skipped ? "" : $"{scenario.Seconds:0.0} s";
        string note = scenario is { Outcome: Outcome.Passed, Findings.Count: > 0 } ? "note: " : "";
        return $"{scenario.Name,-19} {Report.NameOf(scenario.Outcome),-10} {time,7}  {note}{scenario.Headline}".TrimEnd();
    }

    /// <summary>The counts matter, because a record that is always lost looks like a filtered one.</summary>
    public static IEnumerable<string> Describe(Baseline baseline)
    {
        History history = baseline.History;
        ClientFacts client = baseline.Client;
        string group = client.Group is null ? "no commits" : $"group {client.Group} ({client.GroupType ?? "manual assignment"})";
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
        yield return $"Outputs took up to {Wording.Seconds(baseline.OutputDelay)}{commits}. "
            + $"A missing output gets {Wording.Seconds(baseline.Settle)}.";
    }

    public static List<string> DetailsOf(ScenarioReport scenario)
    {
        List<string> lines = [];
        foreach (FindingReport finding in scenario.Findings.Where(each => each.Level != Level.Note || !scenario.NeedsAttention))
        {
            lines.Add($"{scenario.Name}: {finding.Title}");
            Add("Record", finding.Records is [var first, ..] ? first.ToString() : null);
            lines.AddRange(finding.Timeline.Select(step => $"  {step.Seconds,7:0.00} s  {step.Text}"));
            lines.Add($"  {finding.Evidence}");
            Add("Likely cause", finding.LikelyCause);
            Add("Fix", finding.Fix);
        }

        if (scenario.Log.Count > 0 && scenario.Findings.Any(finding => finding.Verdict is Verdict.Stuck or Verdict.NotJudged))
        {
            lines.Add("  End of the application's log:");
            lines.AddRange(scenario.Log.TakeLast(LogLines).Select(line => $"    | {line}"));
        }

        Add("Fault", scenario.Kills?.ToString());
        Add("Repeat", scenario.Repeat);
        Add("Log", scenario.LogFile);
        Add("State for compat --ephemeral --from", scenario.StateFile);
        Add("Not saved", scenario.FileProblem);
        return lines;

        void Add(string label, string? text)
        {
            if (text is not null)
            {
                lines.Add($"  {label}: {text}");
            }
        }
    }
}
