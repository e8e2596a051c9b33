using Compat.Simulation.Time;

namespace Compat.Simulation.Invariants;

/// <summary>In a run that has lost no committed byte, no repair changes a transaction, a producer epoch, an offset or share state.</summary>
internal static class NoRepairWithoutLoss
{
    /// <summary>Whether a broker's log line reports a repair.</summary>
    public static bool IsRepair(string line) =>
        line.Contains(": Repaired ", StringComparison.Ordinal) || line.Contains("so records are lost", StringComparison.Ordinal);

    /// <exception cref="SimulationException">A broker has repaired something.</exception>
    public static void Check(Story story)
    {
        if (story.FirstRepair is { } repair)
        {
            throw new SimulationException($"{nameof(NoRepairWithoutLoss)}: {repair}");
        }
    }
}
