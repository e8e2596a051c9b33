using System.Text.Json.Nodes;
using System.Xml.Linq;
using Compat.Checking.Histories;
using Compat.Checking.Reports;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Tests.Reports;

public sealed class ReportTests
{
    private const string Text = "</pre><script>\"&]]>\0\e[31m";

    [Theory]
    [InlineData("Passed Warning Skipped", 0)]
    [InlineData("Failed NotJudged", 1)]
    [InlineData("Passed NotJudged", 2)]
    [InlineData("Skipped", 2)]
    public void Exit_code_is_0_only_if_a_fault_ran_and_all_were_judged(string outcomes, int exitCode)
    {
        IEnumerable<ScenarioReport> scenarios = outcomes.Split(' ').Select(name => new ScenarioReport(name, "", Enum.Parse<Outcome>(name)));
        Assert.Equal(exitCode, new Report("app", [], [new(Report.BaselineName, "", Outcome.Passed), .. scenarios]).ExitCode);
    }

    [Theory]
    [InlineData("Passed", 0, "No fault was tested")]
    [InlineData("Failed", 1, "failed")]
    [InlineData("NotJudged", 2, "could not judge")]
    public void Run_without_faults_alone_decides_the_exit_code(string outcome, int exitCode, string summary)
    {
        var report = new Report("app", [], [new(Report.BaselineName, "", Enum.Parse<Outcome>(outcome))]);
        Assert.Equal(exitCode, report.ExitCode);
        Assert.Contains(summary, report.Summary);
    }

    [Fact]
    public void Missed_kills_appear_in_every_format()
    {
        var scenario = new ScenarioReport("kill-after-commit", "", Outcome.Passed) { Kills = new KillCount(Hit: 1, Planned: 3) };
        var report = new Report("app", [], [scenario]);
        string[] texts = [TextReport.RowOf(scenario), report.Summary, HtmlReport.Of(report), JUnitReport.Of(report)];
        Assert.All(texts, text => Assert.Contains("1 of 3 kills hit", text));
        Assert.Equal(1, (int)JsonNode.Parse(report.ToJson())!["scenarios"]![0]!["kills"]!["hit"]!);
    }

    [Fact]
    public void Warning_fails_only_with_strict()
    {
        List<Finding> findings = Planted.Outputs(0, 0, 1, 2, 3).Judged("restart");
        Assert.Equal(Outcome.Warning, ScenarioReport.OutcomeOf(findings, isStrict: false));
        Assert.Equal(Outcome.Failed, ScenarioReport.OutcomeOf(findings, isStrict: true));
    }

    [Theory]
    [InlineData("login with hunter2 failed", "login with *** failed")]
    [InlineData("a line that is cut in hunte...", "a line that is cut in ***...")]
    [InlineData("the argument swordfish", "the argument ***")]
    [InlineData("localhost:9092;key=sesame", "localhost:9092***")]
    [InlineData("1 hunt for orders", "1 hunt for orders")]
    public void Files_omit_the_values_of_the_command_line(string printed, string shown)
    {
        ScenarioReport scenario =
            ScenarioReport.NotJudged("restart", "", printed) with { Log = [printed], LogExcerpt = [printed], Repeat = "--env A=hunter2" };
        var redaction = new Redaction(["app", "--key=swordfish"], ["hunter2", "{bootstrap};key=sesame", "1", "orders"], topics: ["orders"]);

        var result = new CheckResult(new Report("app --key=swordfish", [], [scenario]), redaction, showsNotes: false);

        string[] files = [result.ToJson(), result.ToJUnit(), result.ToHtml()];
        Assert.All(files, file => Assert.DoesNotMatch("hunte|swordfish|sesame", file));
        Assert.All(files, file => Assert.Contains(shown, file));
        Assert.Contains("--env A=hunter2", string.Concat(result.ToLines()));
    }

    [Fact]
    public void Records_and_logs_stay_text_in_every_format()
    {
        History history = Planted.Outputs(1, 2, 3).Change(0, input => input with { Value = Text });
        FindingReport finding = FindingReport.Of(history.Judged()[0], history with { Steps = [new(default, StepKind.Fault, Text)] }, null);
        var failed = new ScenarioReport("restart", "", Outcome.Failed) { Findings = [finding], Log = [Text, "\ud800"], Repeat = Text };
        var report = new Report(Text, [Text], [failed, new("poison", "", Outcome.NotJudged)]);

        Assert.DoesNotContain("<script", HtmlReport.Of(report));
        Assert.Contains("value &lt;/pre&gt;&lt;script&gt;", HtmlReport.Of(report));
        var junit = XDocument.Parse(JUnitReport.Of(report));
        Assert.Contains(@"value </pre><script>""&]]>\u0000\u001B[31m", Assert.Single(junit.Descendants("failure")).Value);
        Assert.Single(junit.Descendants("error"));
        Assert.Equal(Text, (string?)JsonNode.Parse(report.ToJson())!["scenarios"]![0]!["findings"]![0]!["records"]![0]!["value"]);
    }
}
