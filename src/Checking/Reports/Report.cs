using System.Text.Json;
using System.Text.Json.Serialization;
using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

internal enum Outcome
{
    Passed,
    Warning,
    Failed,
    NotJudged,
    Skipped,
}

/// <summary>The result of a check. Every format shows this model, and its members are those of the JSON report.</summary>
internal sealed record Report(string Command, IReadOnlyList<string> Observed, IReadOnlyList<ScenarioReport> Scenarios)
{
    public const string BaselineName = "no-faults";

    /// <summary>Whether a signal ended the check.</summary>
    public bool Interrupted { get; init; }

    public int ExitCode
    {
        get
        {
            if (CountOf(Outcome.Failed) > 0)
            {
                return 1;
            }

            return Interrupted || CountOf(Outcome.NotJudged) > 0 || (FaultRuns == 0 && !IsBaselineOnly) ? 2 : 0;
        }
    }

    public string Summary => ExitCode switch
    {
        _ when Interrupted => $"The check was interrupted{Part(Outcome.Failed, "failed")}{Part(Outcome.Passed, "passed")}{Others}.",
        0 when IsBaselineOnly => "The run without faults passed. No fault was tested.",
        0 => $"No failure found in {Wording.Count(FaultRuns, "scenario")}{Others}. This does not prove that the application is correct.",
        1 => $"{Wording.Count(CountOf(Outcome.Failed), "scenario")} failed{Others}.",
        _ => $"The check could not judge the application{Others}.",
    };

    public IReadOnlyList<CauseReport> Problems => CauseReport.Of(Scenarios);

    // A scenario that was selected but skipped has an entry too.
    private bool IsBaselineOnly => Scenarios is [{ Name: BaselineName }];

    private int FaultRuns => Scenarios.Count(scenario => scenario is { Name: not BaselineName, Outcome: not Outcome.Skipped });

    private string Others =>
        Part(Outcome.Warning, "with warnings") + Part(Outcome.NotJudged, "not judged") + Part(Outcome.Skipped, "skipped") + MissedKills
        + ChangedAnswers;

    private string ChangedAnswers => string.Concat(Problems
        .Where(problem => problem.Example.Finding.Verdict == Verdict.AnswerDiffers)
        .Select(problem => $"; answers differed in {Wording.List(problem.Scenarios)}"));

    private string MissedKills => string.Concat(Scenarios
        .Where(scenario => scenario.Kills is { } kills && kills.Hit < kills.Planned)
        .Select(scenario => $"; only {scenario.Kills} in {scenario.Name}"));

    /// <summary>The name of a value in all formats, such as "not-judged".</summary>
    public static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    public int CountOf(Outcome outcome) => Scenarios.Count(scenario => scenario.Outcome == outcome);

    public string ToJson() => JsonSerializer.Serialize(this, ReportJson.Default.Report) + "\n";

    private string Part(Outcome outcome, string label) => CountOf(outcome) is > 0 and var count ? $"; {count} {label}" : "";
}

internal sealed record ScenarioReport(string Name, string Description, Outcome Outcome)
{
    public double Seconds { get; init; }

    public string? SkipReason { get; init; }

    public KillCount? Kills { get; init; }

    public IReadOnlyList<FindingReport> Findings { get; init; } = [];

    public string? Repeat { get; init; }

    public string? LogFile { get; init; }

    public string? StateFile { get; init; }

    /// <summary>Why the log or the state could not be kept.</summary>
    public string? FileProblem { get; init; }

    /// <summary>The last lines of the application's log.</summary>
    public IReadOnlyList<string> Log { get; init; } = [];

    /// <summary>The few lines of the log that are most likely to explain a failure.</summary>
    public IReadOnlyList<string> LogExcerpt { get; init; } = [];

    [JsonIgnore]
    public string Headline
    {
        get
        {
            List<string> parts = [.. Findings.Select(each => each.Level == Level.Note ? $"note: {each.Headline}" : each.Headline)];
            if (Kills is not null)
            {
                parts.Add(Kills.ToString());
            }

            return SkipReason ?? string.Join(", ", parts);
        }
    }

    [JsonIgnore]
    public bool NeedsAttention => Outcome is not (Outcome.Passed or Outcome.Skipped);

    public static ScenarioReport NotJudged(string name, string description, string reason) =>
        new(name, description, Outcome.NotJudged) { Findings = [FindingReport.Of(Finding.NotJudged(reason))] };

    public static Outcome OutcomeOf(IEnumerable<Finding> findings, bool isStrict)
    {
        List<Level> levels = [.. findings.Select(finding => finding.Level)];
        if (levels.Contains(Level.Failure) || (isStrict && levels.Contains(Level.Warning)))
        {
            return Outcome.Failed;
        }

        if (levels.Contains(Level.Unknown))
        {
            return Outcome.NotJudged;
        }

        return levels.Contains(Level.Warning) ? Outcome.Warning : Outcome.Passed;
    }
}

internal sealed class KebabCaseConverter<T>() : JsonStringEnumConverter<T>(JsonNamingPolicy.KebabCaseLower)
    where T : struct, Enum;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    Converters =
    [
        typeof(KebabCaseConverter<Outcome>), typeof(KebabCaseConverter<Verdict>),
        typeof(KebabCaseConverter<Level>), typeof(KebabCaseConverter<StepKind>),
    ])]
[JsonSerializable(typeof(Report))]
internal sealed partial class ReportJson : JsonSerializerContext;
