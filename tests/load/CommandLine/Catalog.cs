using Compat.Load.Model;
using Compat.Load.Scenarios;

namespace Compat.Load.CommandLine;

/// <summary>The scenarios by name.</summary>
internal static class Catalog
{
    public static IReadOnlyList<Func<Scenario>> All { get; } =
    [
        () => new ProduceScenario(),
        () => new FramesScenario(),
        () => new ConsumeScenario(),
        () => new FetchScenario(),
        () => new RoundTripScenario(),
        () => new CommitScenario(),
        () => new OffsetsScenario(),
        () => new EndToEndScenario(),
        () => new ShareScenario(),
        () => new ShareEndToEndScenario(),
        () => new SustainedScenario(),
        () => new EchoScenario(),
        () => new ConnectionsScenario(),
        () => new BusyScenario(),
        () => new GroupsScenario(),
        () => new HeartbeatsScenario(),
        () => new TopicsScenario(),
        () => new StartScenario(),
        () => new RestartScenario(),
        () => new RegistryScenario(),
    ];

    /// <exception cref="ArgumentException">There is no such scenario.</exception>
    public static Func<Scenario> Find(string name)
        => All.FirstOrDefault(create => create().Name == name) ?? throw new ArgumentException($"there is no scenario '{name}'; see --help");
}
