using Compat.Platform.Processes;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>All sources of a broker's configuration, the weakest first.</summary>
public sealed record ConfigInputs
{
    /// <summary>Where the process runs.</summary>
    public required HostProfile Host { get; init; }

    /// <summary>The assignments of <c>server.properties</c>.</summary>
    public IReadOnlyList<ConfigAssignment> File { get; init; } = [];

    /// <summary>The assignments of environment variables.</summary>
    public IReadOnlyList<ConfigAssignment> Environment { get; init; } = [];

    /// <summary>The assignments of the command line.</summary>
    public IReadOnlyList<ConfigAssignment> Overrides { get; init; } = [];

    /// <summary>Expands quotes and <c>~</c> in settings that are paths; null takes them literally.</summary>
    public UserPaths? Paths { get; init; }

    /// <summary>Whether the data belongs to a test or is deleted at exit, so that no flush is the default.</summary>
    public bool IsDataDisposable { get; init; }

    /// <summary>Whether people start and stop its consumers, so that <see cref="BrokerDefaults.ForDevelopment"/> applies.</summary>
    public bool IsForDevelopment { get; init; }

    /// <summary>The number of brokers if one process runs the whole cluster; null if the settings describe one node.</summary>
    internal int? LocalBrokers { get; init; }

    /// <summary>The assignments of all sources, the weakest first.</summary>
    internal IEnumerable<ConfigAssignment> All => File.Concat(Environment).Concat(Overrides);

    /// <summary>The strongest assignment of a setting, with its value as the broker reads it; null if there is none.</summary>
    public ConfigAssignment? Find(string name) => All.LastOrDefault(assignment => assignment.Name == name) is { } found ? SettingValues.Interpret(found, Paths) : null;
}
