using Compat.Checking.Histories;
using Compat.Checking.Inputs;
using Compat.Checking.Running;
using Compat.Checking.Verdicts;

namespace Compat.Checking.Scenarios;

/// <summary>Kills the application at moments that no commit marks.</summary>
internal static class InputKills
{
    private const int Moments = 3;

    private static readonly TimeSpan LastFetch = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);

    /// <summary>A sink sends no request during its work, so it is killed at several moments.</summary>
    public static int RunsFor(Baseline baseline) => baseline.Targets.Count == 0 ? Moments : 1;

    public static Task RunAsync(FaultRun run) => run.Previous switch
    {
        null => KillAtArrivalAsync(run),
        { NextLead: { } lead } => KillBeforeResultAsync(run, lead),
        _ => KillAtFirstResultAsync(run),
    };

    public static Task KillNewGroupAsync(FaultRun run) =>
        KillBetweenInputsAsync(run, "The application was killed before its group had committed an input.");

    private static async Task KillAtArrivalAsync(FaultRun run)
    {
        await run.Stage.Inputs.SendAsync(run.MainCount / 2);
        if (await Faults.WaitAsync(run, run.StepLimit, () => Faults.CountMainArrivals(run) >= InputPlan.Wave))
        {
            await KillBetweenInputsAsync(run, "The application was killed directly after it had received inputs.");
        }
    }

    // A client fetches ahead, so only a result shows that the work on a batch has begun.
    private static async Task KillAtFirstResultAsync(FaultRun run)
    {
        Stage stage = run.Stage;

        // The warm-up cannot tell when a state is complete.
        if (stage.Options.State is not null)
        {
            await run.Supervisor.WatchAsync("the state to rest", run.Baseline.Overdue, _ => false);
        }

        History before = stage.Observe();
        await stage.Inputs.SendAsync(run.MainLeft - InputPlan.Wave);
        TimeSpan start = stage.Timeline.Now;
        while (!HasNewResult(stage.Observe()) && stage.Timeline.Now - start < run.StepLimit)
        {
            await stage.DelayAsync(Poll);
            await stage.Outputs.ReadAllAsync();
        }

        run.NextLead = (stage.Timeline.Now - start) / 2;
        await KillBetweenInputsAsync(run, "The application was killed at its first result of a burst of inputs.");

        bool HasNewResult(History now) => now.Sightings.Count > before.Sightings.Count || now.StateChanges > before.StateChanges;
    }

    // A batch in one transaction shows no result until it is finished.
    private static async Task KillBeforeResultAsync(FaultRun run, TimeSpan lead)
    {
        await run.Stage.Inputs.SendAsync(run.MainLeft - InputPlan.Wave);
        await run.Stage.DelayAsync(lead);
        await KillBetweenInputsAsync(run, "The application was killed halfway between a burst of inputs and its expected first result.");
    }

    // The remaining inputs follow before the restart. The dead instance's last fetch must not get them.
    private static async Task KillBetweenInputsAsync(FaultRun run, string text)
    {
        await run.Stage.Application.KillAsync();
        run.Hit(text);
        await run.Stage.ClearInstanceAsync();
        await run.Stage.DelayAsync(LastFetch);
    }
}
