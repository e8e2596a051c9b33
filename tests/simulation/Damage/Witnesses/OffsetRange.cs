namespace Compat.Simulation.Damage.Witnesses;

/// <summary>The offsets from one up to, and without, another.</summary>
internal readonly record struct OffsetRange(long From, long To)
{
    public bool Contains(long offset) => From <= offset && offset < To;
}
