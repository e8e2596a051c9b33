using Compat.Simulation.Invariants;

namespace Compat.Simulation;

/// <summary>Clients that only some seeds with random faults have, with their checks. A part that is also an invariant is checked all the time.</summary>
internal interface IPart
{
    /// <summary>Its other checks that run all the time.</summary>
    IEnumerable<Invariant> Invariants => [];

    /// <summary>Works until <see cref="SimulationContext.IsEnding"/>.</summary>
    Task RunAsync();

    /// <summary>The last check, in a whole cluster whose other clients have ended.</summary>
    Task CheckAsync(Driver driver);
}
