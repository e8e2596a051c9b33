using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>
/// Prints an evident obstacle while the inputs have no output. The run continues, because a slow application may work despite it.
/// Create it before the inputs.
/// </summary>
internal sealed class ObstacleWatch(Stage stage)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // An application may work despite what it met at its start, such as a retry topic that does not exist yet.
    private readonly List<string> _known = Obstacles(stage);
    private TimeSpan _lastPlausible = stage.Timeline.Now;
    private TimeSpan _lastLook;

    /// <summary>Returns a wait's condition that also looks for obstacles.</summary>
    public Func<History, bool> Guard(Func<History, bool> condition) => history =>
    {
        Look(history);
        return condition(history);
    };

    private static List<string> Obstacles(Stage stage) =>
        RunDiagnosis.Obstacles(stage.Client, stage.Application.Log.ToString(), stage.Options);

    private void Look(History history)
    {
        TimeSpan now = stage.Timeline.Now;
        bool hasOutput = history.Sightings.Count > 0 || history.StateChanges > 0;
        if (hasOutput || now - _lastLook < Interval)
        {
            return;
        }

        _lastLook = now;
        List<string> found = [.. Obstacles(stage).Except(_known)];
        if (found.Count == 0)
        {
            _lastPlausible = now;
        }

        if (now - _lastPlausible > Patience)
        {
            _known.AddRange(found);
            stage.Hint?.Invoke($"The application had no output within {Wording.Seconds(Patience)}, and the check keeps waiting. "
                + string.Join(' ', found));
        }
    }
}
