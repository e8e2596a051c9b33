namespace Compat.Checking.Reports;

/// <summary>One test case for each scenario. One that is not judged is an error, so that no CI shows it as passed.</summary>
internal static class JUnitReport
{
    public static string Of(Report report)
    {
        var xml = new Markup("""<?xml version="1.0" encoding="UTF-8"?>""");
        xml.Add($"""
            <testsuites>
            <testsuite name="compat check" tests="{report.Scenarios.Count}" failures="{report.CountOf(Outcome.Failed)}"
              errors="{report.CountOf(Outcome.NotJudged)}" skipped="{report.CountOf(Outcome.Skipped)}"
              time="{report.Scenarios.Sum(scenario => scenario.Seconds)}">
            """);
        foreach (ScenarioReport scenario in report.Scenarios)
        {
            xml.Add($"""<testcase classname="compat.check" name="{scenario.Name}" time="{scenario.Seconds}">""");
            AddOutcome(xml, scenario, report);
            xml.Add($"</testcase>");
        }

        xml.Add($"</testsuite>\n</testsuites>");
        return xml.ToString();
    }

    private static void AddOutcome(Markup xml, ScenarioReport scenario, Report report)
    {
        string details = string.Join('\n', TextReport.DetailsOf(scenario, report));
        switch (scenario.Outcome)
        {
            case Outcome.Failed:
                xml.Add($"""<failure message="{scenario.Headline}">{details}</failure>""");
                break;
            case Outcome.NotJudged:
                xml.Add($"""<error message="not judged">{details}</error>""");
                break;
            case Outcome.Skipped:
                xml.Add($"""<skipped message="{scenario.SkipReason}"/>""");
                break;
            default:
                xml.Add($"<system-out>{details}</system-out>");
                break;
        }
    }
}
