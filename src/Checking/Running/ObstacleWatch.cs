using Compat.Checking.Histories;
using Compat.Checking.Setup;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Running;

/// <summary>Ends the run without faults early if the inputs lead to an evident obstacle and to no output. Create it before them.</summary>
internal sealed class ObstacleWatch(Stage stage)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // An application may work despite what it met at its start, such as a retry topic that does not exist yet.
    private readonly List<string> _atStart = Obstacles(stage);
    private TimeSpan _lastPlausible = stage.Timeline.Now;
    private TimeSpan _lastLook;

    /// <summary>Returns a wait's condition that throws a <see cref="CheckException"/> when waiting has become useless.</summary>
    public Func<History, bool> Guard(Func<History, bool> condition) => history =>
    {
        ThrowIfObstructed(history);
        return condition(history);
    };

    private static List<string> Obstacles(Stage stage) => Diagnosis.Obstacles(stage.Client, stage.Application.Log.ToString());

    private void ThrowIfObstructed(History history)
    {
        TimeSpan now = stage.Timeline.Now;
        bool hasOutput = history.Sightings.Count > 0 || history.StateChanges > 0;
        if (hasOutput || stage.Options.Settle is not null || now - _lastLook < Interval)
        {
            return;
        }

        _lastLook = now;
        if (!Obstacles(stage).Except(_atStart).Any())
        {
            _lastPlausible = now;
        }

        if (now - _lastPlausible > Patience)
        {
            throw new CheckException($"The application had no output within {Wording.Seconds(Patience)}; --settle waits longer.");
        }
    }
}
