namespace Compat.Server.Tests.Released.Behavior;

/// <summary>One use of the program. It depends on no other case, and its name is its key in the recording.</summary>
internal sealed record BehaviorCase(string Name, Func<ObservedProgram, Task<Observation>> RunAsync);
