using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

/// <summary>A finding in its scenario.</summary>
internal sealed record Occurrence(ScenarioReport Scenario, FindingReport Finding)
{
    /// <summary>The timeline explains the other verdicts.</summary>
    public bool ShowsLog => Scenario.LogExcerpt.Count > 0 && Finding.Verdict is Verdict.Stuck or Verdict.NotJudged;
}

/// <summary>The findings of all scenarios that have one cause, and so need one fix.</summary>
internal sealed class CauseReport
{
    private CauseReport(Cause? cause, IEnumerable<Occurrence> occurrences)
    {
        Occurrences = [.. occurrences.OrderByDescending(each => each.Finding.Level).ThenBy(each => each.Finding.Cause != cause)];
        Cause[] effects = [.. Occurrences.Select(each => each.Finding.Cause).OfType<Cause>()];
        LikelyCause = cause?.Text;
        Fix = cause is null ? null : LibraryAdvice.For(Example.Finding.Library, cause, effects);
    }

    public Level Level => Example.Finding.Level;

    public string? LikelyCause { get; }

    public string? Fix { get; }

    public IReadOnlyList<string> Scenarios => [.. Occurrences.Select(each => each.Scenario.Name).Distinct()];

    internal IReadOnlyList<Occurrence> Occurrences { get; }

    /// <summary>Whether the terminal explains it unasked. Other notes are normal in at-least-once delivery.</summary>
    internal bool IsProminent => Level != Level.Note || Example.Finding.Verdict == Verdict.AnswerDiffers;

    /// <summary>The occurrence that the reports explain in full.</summary>
    internal Occurrence Example => Occurrences[0];

    /// <summary>The problems, the gravest first. Findings without a cause belong together if their evidence is the same.</summary>
    public static List<CauseReport> Of(IEnumerable<ScenarioReport> scenarios)
    {
        List<Occurrence> all = [.. scenarios.SelectMany(scenario => scenario.Findings.Select(each => new Occurrence(scenario, each)))];
        return
        [
            .. all.GroupBy(each => RootOf(each.Finding.Cause)?.Text ?? each.Finding.Evidence)
                .Select(group => new CauseReport(RootOf(group.First().Finding.Cause), group))
                .OrderByDescending(problem => problem.Level),
        ];

        Cause? RootOf(Cause? cause) =>
            cause?.Root is { } root && all.Exists(each => each.Finding.Cause == root) ? RootOf(root) : cause;
    }
}
