namespace Compat.Server.Tests.Released.Behavior;

/// <summary>One use of the program. It depends on no other case, and its name is its key in the recordings.</summary>
internal sealed record BehaviorCase(string Name, Func<ObservedProgram, Task<Observation>> RunAsync)
{
    /// <summary>The first release whose recording has the case; null for all.</summary>
    public Version? Since { get; init; }

    public bool AppliesTo(Version release) => Since is null || release >= Since;
}
