using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

/// <summary>One page without scripts or other files.</summary>
internal static class HtmlReport
{
    private const string Head = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <title>compat check</title>
        <style>
        :root { color-scheme: light dark; --line: #8885; --soft: #8881; --muted: light-dark(#59636e, #9ea7b1); }
        body { font: 15px/1.5 system-ui, sans-serif; max-width: 62rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: break-word; }
        h1 { margin: 0; } h2 { margin: 2.5rem 0 0; font-size: 1.2rem; } h2 + p { margin-top: 0; }
        pre, code, time { font: 13px/1.5 ui-monospace, monospace; }
        pre { white-space: pre-wrap; overflow-wrap: anywhere; background: var(--soft); padding: .6rem .8rem; border-radius: 6px; }
        .scroll { overflow-x: auto; } table { border-collapse: collapse; width: 100%; }
        th, td { text-align: left; vertical-align: top; padding: .3rem 1rem .3rem 0; border-bottom: 1px solid var(--line); }
        td:nth-child(-n+3) { white-space: nowrap; }
        .failed, .failure, .fault, .reset, .dropped { --tone: light-dark(#b3261e, #ff8a80); }
        .warning, .not-judged, .unknown { --tone: light-dark(#8a5a00, #f0c060); }
        .passed, .output { --tone: light-dark(#1a7f37, #6fdd8b); }
        .commit { --tone: light-dark(#6f42c1, #c9a7ff); } .input, .fetch { --tone: light-dark(#0b62c4, #79b8ff); }
        .skipped, .note, .process { --tone: var(--muted); }
        b { color: var(--tone); } .muted, time { color: var(--muted); } summary { cursor: pointer; }
        section > details { border: 1px solid var(--line); border-radius: 6px; padding: .6rem 1rem; margin: .8rem 0; }
        ol { list-style: none; padding: 0; } ol li { display: grid; grid-template-columns: 4.6rem 5.4rem minmax(0, 1fr); }
        ol li > * { padding: .2rem 0; } ol time { text-align: right; padding: .3rem 1rem 0 0; } li.fault { background: #f443361a; }
        ol b { border-left: 2px solid var(--line); padding-left: .9rem; position: relative; font-weight: 500; }
        ol b::before { content: ""; position: absolute; left: -6px; top: .6rem; padding: 5px; border-radius: 50%; background: var(--tone); }
        dt { font-weight: 600; } dd { margin: 0 0 .5rem; }
        </style>
        """;

    public static string Of(Report report)
    {
        var page = new Markup(Head);
        page.Add($"<main><h1>compat check</h1><p><strong>{report.Summary}</strong></p><pre>{report.Command}</pre>");
        page.Add($"""<p class="muted">{string.Join(' ', report.Observed)}</p>""");
        page.Add($"""<div class="scroll"><table><tr><th>Scenario</th><th>Outcome</th><th>Time</th><th>Fault</th><th>Findings</th></tr>""");
        foreach (ScenarioReport scenario in report.Scenarios)
        {
            AddRow(page, scenario);
        }

        page.Add($"</table></div>");
        HashSet<string> anchors = [];
        foreach (CauseReport problem in report.Problems)
        {
            AddProblem(page, problem, anchors);
        }

        page.Add($"</main></html>");
        return page.ToString();
    }

    private static void AddRow(Markup page, ScenarioReport scenario)
    {
        if (scenario.Findings.Count > 0)
        {
            page.Add($"""<tr><td><a href="#{scenario.Name}">{scenario.Name}</a></td>""");
        }
        else
        {
            page.Add($"<tr><td>{scenario.Name}</td>");
        }

        string outcome = Report.NameOf(scenario.Outcome);
        page.Add($"""<td><b class="{outcome}">{outcome}</b></td><td>{scenario.Seconds:0.0} s</td>""");
        page.Add($"""<td class="muted">{scenario.Description}</td><td>{scenario.Headline}</td></tr>""");
    }

    private static void AddProblem(Markup page, CauseReport problem, HashSet<string> anchors)
    {
        string level = Report.NameOf(problem.Level);
        string title = problem.LikelyCause is { } cause ? $"Likely cause: {cause}" : problem.Example.Finding.Headline;
        page.Add($"""<section><h2>{title}</h2><p><b class="{level}">{level}</b> in {string.Join(", ", problem.Scenarios)}</p>""");
        if (problem.Fix is not null)
        {
            page.Add($"<dl><dt>Fix</dt><dd>{problem.Fix}</dd></dl>");
        }

        foreach (Occurrence occurrence in problem.Occurrences)
        {
            if (anchors.Add(occurrence.Scenario.Name))
            {
                page.Add($"""<div id="{occurrence.Scenario.Name}"></div>""");
            }

            AddOccurrence(page, occurrence, isOpen: occurrence == problem.Example && problem.Level != Level.Note);
        }

        page.Add($"</section>");
    }

    private static void AddOccurrence(Markup page, Occurrence occurrence, bool isOpen)
    {
        (ScenarioReport scenario, FindingReport finding) = occurrence;
        string level = Report.NameOf(finding.Level);
        page.Add($"""<details {(isOpen ? "open" : "")}><summary>{scenario.Name}: <b class="{level}">{finding.Title}</b>""");
        page.Add($"""<span class="muted">{level}</span></summary>""");
        AddFinding(page, finding);
        if (occurrence.ShowsLog)
        {
            page.Add($"<pre>{string.Join('\n', scenario.LogExcerpt)}</pre>");
        }

        if (scenario.Log.Count > 0)
        {
            page.Add($"<details><summary>End of the application's log</summary><pre>{string.Join('\n', scenario.Log)}</pre></details>");
        }

        page.Add($"<dl>");
        AddCode(page, "Repeat", scenario.Repeat);
        AddCode(page, "Log", scenario.LogFile);
        AddCode(page, "State for compat --ephemeral --from", scenario.StateFile);
        AddCode(page, "Not saved", scenario.FileProblem);
        page.Add($"</dl></details>");
    }

    private static void AddFinding(Markup page, FindingReport finding)
    {
        if (finding.Records is [var first, ..])
        {
            page.Add($"<pre>{first.ToString()}</pre>");
        }

        if (finding.Timeline.Count > 0)
        {
            page.Add($"""<ol aria-label="Timeline">""");
            foreach (StepReport step in finding.Timeline)
            {
                string kind = Report.NameOf(step.Kind);
                page.Add($"""<li class="{kind}"><time>{step.Seconds:0.00} s</time><b>{kind}</b><span>{step.Text}</span></li>""");
            }

            page.Add($"</ol>");
        }

        page.Add($"<p>{finding.Evidence}</p>");
        if (finding.Differences.Count > 0)
        {
            page.Add($"<pre>{string.Join('\n', finding.Differences)}</pre>");
        }

        if (finding.Records.Count > 1)
        {
            page.Add($"<details><summary>All {finding.Records.Count} records</summary>");
            page.Add($"<pre>{string.Join('\n', finding.Records)}</pre></details>");
        }
    }

    private static void AddCode(Markup page, string label, string? text)
    {
        if (text is not null)
        {
            page.Add($"<dt>{label}</dt><dd><code>{text}</code></dd>");
        }
    }
}
