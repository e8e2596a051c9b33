using Compat.Simulation.Nodes;
using Compat.Simulation.Time;

namespace Compat.Simulation.Damage;

/// <summary>Restarts a broker shortly after it has begun to copy a damaged log.</summary>
internal sealed class HealingRestart(SimulationContext context, SimulatedBroker victim, Random random)
{
    private const string Copying = "Copying the damaged log of";

    private readonly NodeClock _clock = new(context.Timeline, "nemesis");

    /// <summary>Completes when the broker runs again. It is complete while no healing has begun.</summary>
    public Task Restarted { get; private set; } = Task.CompletedTask;

    public void Arm() => context.Story.OnTold += OnTold;

    public void Disarm() => context.Story.OnTold = (context.Story.OnTold - OnTold)!;

    private void OnTold(string line)
    {
        if (line.Contains(Copying, StringComparison.Ordinal))
        {
            Disarm();
            Restarted = RestartAsync();
        }
    }

    private async Task RestartAsync()
    {
        // Most copies take a few milliseconds.
        await PauseAsync(maxMs: random.Next(2) == 0 ? 10 : 300);
        Reach.Mark("model: a restart interrupts a healing");
        context.Story.Tell("nemesis", $"restarts {victim.Id} during its healing");
        Action end = victim.Ready is null || random.Next(2) == 0 ? victim.Kill : victim.Stop;
        int starts = victim.Starts;
        end();
        do
        {
            await PauseAsync(maxMs: 500);
        }
        while (victim.IsRunning && victim.Starts == starts);
        victim.StartIfStopped();
    }

    private Task PauseAsync(int maxMs)
    {
        var pause = TimeSpan.FromMilliseconds(1 + random.Next(maxMs));
        return Task.Delay(pause, _clock);
    }
}
