using Compat.Checking.Verdicts;

namespace Compat.Checking.Reports;

/// <summary>
/// Collects the results of a check, and prints each as it comes. It is thread-safe, because an interruption finishes it while a run
/// is still ending.
/// </summary>
internal sealed class LiveReport(Action<string> print, Action<string> status)
{
    private readonly Lock _lock = new();
    private readonly List<ScenarioReport> _scenarios = [];
    private readonly List<string> _observed = [];
    private readonly HashSet<string> _explained = [];
    private string? _suspicion;
    private bool _isFinished;

    public bool HasFailure { get; private set; }

    public void Print(string line) => Update(() => print(line));

    public void ShowStatus(string text) => Update(() => status(text));

    /// <summary>Adds facts about the application and the setup, each once.</summary>
    public void Observe(params IEnumerable<string> lines) => Update(() =>
    {
        foreach (string line in lines.Except(_observed).ToList())
        {
            _observed.Add(line);
            print($"  {line}");
        }
    });

    /// <summary>Prints a finding of the running scenario that a late output may still remove.</summary>
    public void Suspect(string scenario, string text) => Update(() =>
    {
        _suspicion = text;
        print($"  {scenario}, provisional: {text} The check waits to confirm that.");
    });

    /// <summary>Adds a scenario, or replaces its earlier result.</summary>
    public void Add(ScenarioReport scenario) => Update(() =>
    {
        _scenarios.RemoveAll(earlier => earlier.Name == scenario.Name);
        _scenarios.Add(scenario);
        HasFailure |= scenario.Outcome == Outcome.Failed;
        print(TextReport.RowOf(scenario));
        if (_suspicion is not null && !scenario.Findings.Any(finding => Finding.MayBeLateness(finding.Verdict, finding.Level)))
        {
            print("  The provisional finding is withdrawn: the application caught up.");
        }

        _suspicion = null;
        foreach (CauseReport problem in CauseReport.Of(_scenarios))
        {
            if (problem is { IsProminent: true, LikelyCause: { } cause } && _explained.Add(cause))
            {
                TextReport.AdviceOf(problem).ForEach(print);
            }
        }
    });

    /// <summary>Returns the report. Later calls of the other methods have no effect.</summary>
    /// <param name="command">The application's command.</param>
    /// <param name="interruptedPlan">After an interruption, all planned scenarios as skipped ones; otherwise null.</param>
    public Report Finish(string command, IEnumerable<ScenarioReport>? interruptedPlan)
    {
        lock (_lock)
        {
            _isFinished = true;
            if (interruptedPlan?.ExceptBy(_scenarios.Select(each => each.Name), each => each.Name).ToList() is [var running, .. var rest])
            {
                string provisional = _suspicion is null ? "" : $" Provisional and not confirmed: {_suspicion}";
                _scenarios.Add(ScenarioReport.NotJudged(running.Name, running.Description, $"The check was interrupted.{provisional}"));
                _scenarios.AddRange(rest);
            }

            return new Report(command, _observed, _scenarios) { Interrupted = interruptedPlan is not null };
        }
    }

    private void Update(Action change)
    {
        lock (_lock)
        {
            if (!_isFinished)
            {
                change();
            }
        }
    }
}
