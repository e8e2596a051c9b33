using Compat.Simulation.Mishaps;
using Compat.Simulation.Time;

namespace Compat.Simulation.Damage;

/// <summary>No repair repeats without end. It counts the truncations and copies that the brokers log, and their .damaged files.</summary>
internal sealed class RepairCount
{
    // Seven logs on three nodes, of which each may be truncated after a few elections.
    private const int MostRepairs = 60;

    private static readonly string[] Messages = ["Truncated ", "Truncating the committed", "Copying the damaged log"];

    private readonly SimulationContext _context;
    private readonly TaskCompletionSource _failure = new();
    private int _repairs;

    public RepairCount(SimulationContext context)
    {
        _context = context;
        context.Story.OnTold += OnTold;
    }

    /// <summary>Fails at the limit, and never completes otherwise.</summary>
    public Task Failure => _failure.Task;

    /// <summary>The counts until now. They must not change in a cluster that is whole and idle.</summary>
    public (int Repairs, int DamagedFiles) Now => (_repairs, _context.Brokers.Sum(broker => new BrokerFiles(broker).Find(".damaged").Count));

    private void OnTold(string line)
    {
        if (Array.Exists(Messages, message => line.Contains(message, StringComparison.Ordinal)) && ++_repairs == MostRepairs)
        {
            _failure.SetException(new SimulationException($"a repair repeats without end: {_repairs} truncations and copies, the last with \"{line}\""));
        }
    }
}
