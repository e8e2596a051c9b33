using System.Text;
using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Checking.Reports;
using Compat.Checking.Running;
using Compat.Checking.Verdicts;
using Compat.Platform.Files;
using Compat.Platform.Processes;

namespace Compat.Checking;

/// <summary>Creates the report of a run, and keeps its log and state if it did not pass.</summary>
internal static class RunReports
{
    private const int LogLines = 100;

    public static async Task<ScenarioReport> CreateAsync(string name, string description, Stage stage, History history, List<Finding> findings)
    {
        var report = new ScenarioReport(name, description, ScenarioReport.OutcomeOf(findings, stage.Options.IsStrict))
        {
            Seconds = Math.Round(stage.Timeline.Now.TotalSeconds, 3),
            Kills = history.Kills,
            Findings = findings.ConvertAll(finding => FindingReport.Of(finding, history, history.Client.Library)),
            Repeat = findings.Count > 0 && name != Report.BaselineName ? stage.Options.Repeat(name) : null,
        };
        return report.NeedsAttention ? await KeepFilesAsync(report, stage) : report;
    }

    private static async Task<ScenarioReport> KeepFilesAsync(ScenarioReport report, Stage stage)
    {
        string log = stage.Application.Log.ToString();
        if (log.Length == 0)
        {
            return report;
        }

        string stem = Path.Combine(stage.Options.Artifacts, report.Name);
        report = report with { Log = CapturedText.LastLines(log, LogLines), LogExcerpt = LogExcerpt.Of(log) };
        try
        {
            IStorage storage = HostMachine.CreateStorage();
            Action<string> create = stage.Options.OwnsArtifacts ? HostMachine.CreatePrivateDirectory : storage.CreateDirectoryDurably;
            create(stage.Options.Artifacts);
            using var file = new PendingFile($"{stem}.log");
            await file.Stream.WriteAsync(Encoding.UTF8.GetBytes(Redaction.Of(stage.Options).Mask(log)), stage.Cancellation);
            file.Complete();
            report = report with { LogFile = $"{stem}.log" };
            if (stage.Inputs.Sent.Count == 0)
            {
                return report;
            }

            await stage.Kafka.SaveAsync($"{stem}.tar.zst", cancellationToken: stage.Cancellation);
            return report with { StateFile = $"{stem}.tar.zst" };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            return report with { FileProblem = e.Message };
        }
    }
}
