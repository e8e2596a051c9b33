using Compat.Checking.Reports;

namespace Compat.Checking;

/// <summary>The result of a check, in each format.</summary>
public sealed class CheckResult
{
    private readonly bool _showsNotes;
    private readonly Report _redacted;

    internal CheckResult(Report report, Redaction redaction, bool showsNotes)
    {
        Report = report;
        _redacted = redaction.Apply(report);
        _showsNotes = showsNotes;
    }

    /// <summary>0 if nothing failed, 1 after a failure, and 2 if the check could not judge.</summary>
    public int ExitCode => Report.ExitCode;

    /// <summary>Whether files were kept for some scenario.</summary>
    public bool HasArtifacts => Report.Scenarios.Any(scenario => scenario.LogFile is not null);

    internal Report Report { get; }

    /// <summary>The problems and the summary for a terminal, not yet escaped.</summary>
    public List<string> ToLines() => [.. TextReport.ProblemsOf(Report, _showsNotes), "", Report.Summary];

    /// <summary>The report for scripts.</summary>
    public string ToJson() => _redacted.ToJson();

    /// <summary>The report for CI.</summary>
    public string ToJUnit() => JUnitReport.Of(_redacted);

    /// <summary>A self-contained page.</summary>
    public string ToHtml() => HtmlReport.Of(_redacted);
}
