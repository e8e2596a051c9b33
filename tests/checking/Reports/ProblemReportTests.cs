using System.Text.Json.Nodes;
using System.Xml.Linq;
using Compat.Checking.Histories;
using Compat.Checking.Reports;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Tests.Reports;

public sealed class ProblemReportTests
{
    private static readonly History Loss = Planted.Outputs(0, 1, 2);

    [Fact]
    public void Missing_await_is_one_problem_with_one_fix_in_every_format()
    {
        Report report = ReportOf(Loss, ClientLibrary.NestJs, "restart", "kill-before-output", "output-refused");
        string text = string.Join('\n', TextReport.ProblemsOf(report, showsNotes: false));
        foreach (string format in (string[])[text, HtmlReport.Of(report), JUnitReport.Of(report)])
        {
            Assert.Equal(1, format.AsSpan().Count("Likely cause"));
            Assert.Equal(1, format.AsSpan().Count("lastValueFrom"));
            Assert.Equal(1, format.AsSpan().Count("enableShutdownHooks"));
        }

        Assert.Contains("Also in output-refused: 1 of 4 records lost", text);
        Assert.Equal(3, XDocument.Parse(JUnitReport.Of(report)).Descendants("failure").Count());
        JsonNode problem = Assert.Single(JsonNode.Parse(report.ToJson())!["problems"]!.AsArray())!;
        Assert.Equal(["kill-before-output", "restart", "output-refused"], problem["scenarios"]!.AsArray().GetValues<string>());
    }

    [Fact]
    public void Causes_stay_apart_unless_their_root_was_found() => Assert.Equal(
        [Cause.CommitAtStop.Text, Cause.UncheckedDelivery.Text],
        ReportOf(Loss, library: null, "restart", "output-refused").Problems.Select(problem => problem.LikelyCause));

    [Fact]
    public void Loss_in_a_long_refusal_is_its_own_problem_only_if_one_refusal_is_handled()
    {
        Assert.Single(ReportOf(Loss, library: null, "kill-before-output", "output-refused", "output-down").Problems);
        Assert.Equal(2, ReportOf(Loss, library: null, "kill-before-output", "output-down").Problems.Count);
    }

    [Fact]
    public void Framework_without_a_tested_change_gets_only_the_rule() =>
        Assert.Equal(Cause.EarlyCommit.Rule, Assert.Single(ReportOf(Loss, ClientLibrary.KafkaFlow, "kill-before-output").Problems).Fix);

    [Fact]
    public void Note_is_marked_in_both_tables_and_explained_only_on_request()
    {
        Report report = ReportOf(Planted.Outputs(0, 0, 1, 2, 3), library: null, "kill-before-commit");
        Assert.Contains("note: 1 of 4 records duplicated", TextReport.RowOf(report.Scenarios[0]));
        Assert.Contains("<td>note: 1 of 4 records duplicated", HtmlReport.Of(report));
        Assert.Empty(TextReport.ProblemsOf(report, showsNotes: false));
        Assert.NotEmpty(TextReport.ProblemsOf(report, showsNotes: true));
    }

    [Fact]
    public void Reason_for_no_verdict_is_in_each_row_and_explained_once()
    {
        Report report = ReportOf(Loss with { Problem = "Outputs were missing. Use --reset." }, library: null, "restart", "poison");
        Assert.EndsWith("Outputs were missing", TextReport.RowOf(report.Scenarios[1]));
        Assert.Equal(["restart", "poison"], Assert.Single(report.Problems).Scenarios);
    }

    private static Report ReportOf(History history, ClientLibrary? library, params string[] scenarios)
    {
        return new Report("app", [], [.. scenarios.Select(ScenarioOf)]);

        ScenarioReport ScenarioOf(string name) => new(name, "", ScenarioReport.OutcomeOf(history.Judged(name), isStrict: false))
        {
            Findings = history.Judged(name).ConvertAll(finding => FindingReport.Of(finding, history, library)),
        };
    }
}
