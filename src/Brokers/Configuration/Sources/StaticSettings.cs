using System.Globalization;
using Compat.Replication.Controller;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration.Sources;

/// <summary>The startup settings of a broker. Each value is validated individually.</summary>
/// <param name="Values">The configured values over this broker's own defaults.</param>
/// <param name="Profile">The names that only have this broker's own default.</param>
/// <param name="Origins">The origin of each value.</param>
/// <param name="Warnings">One line for each unknown name, each repeated entry of a list, and each path that is taken literally.</param>
internal sealed record StaticSettings(
    IReadOnlyDictionary<string, string> Values, IReadOnlySet<string> Profile, SettingOrigins Origins, IReadOnlyList<string> Warnings)
{
    /// <summary>Whether zookeeper.connect is set and no KRaft setting is.</summary>
    public bool UsesZooKeeper { get; private init; }

    /// <summary>Whether the broker runs in a container.</summary>
    public bool IsContainer { get; private init; }

    /// <summary>Whether one process runs the whole cluster, so that its size is known.</summary>
    public bool IsLocalCluster { get; private init; }

    /// <summary>Whether the listeners' security settings are left unread. No broker may run with such a configuration.</summary>
    public bool SkipsSecurity { get; init; }

    /// <summary>The result of the discovery; null before it has run, and without ZooKeeper.</summary>
    public DiscoveredQuorum? Discovered { get; private init; }

    /// <summary>Merges the sources. The environment overrides the file, and the command line overrides both.</summary>
    /// <exception cref="ConfigException">A value is invalid.</exception>
    public static StaticSettings From(ConfigInputs inputs)
    {
        Dictionary<string, ConfigAssignment> given = new(StringComparer.Ordinal);
        List<string> warnings = [];
        foreach (ConfigAssignment assignment in inputs.All)
        {
            given[assignment.Name] = SettingValues.Interpret(assignment, inputs.Paths, warnings);
        }

        Dictionary<string, string> values = new(StringComparer.Ordinal);
        HashSet<string> profile = new(StringComparer.Ordinal);
        foreach ((string name, string value, _) in BrokerDefaults.On(inputs.Host).Concat(inputs.IsForDevelopment ? BrokerDefaults.ForDevelopment : []))
        {
            if (!given.ContainsKey(name))
            {
                values[name] = value;
                profile.Add(name);
            }
        }

        bool usesZooKeeper = given.ContainsKey("zookeeper.connect") && TryUseZooKeeper(given, values, warnings);
        foreach (ConfigAssignment assignment in given.Values)
        {
            Check(assignment, warnings);
            ProtectiveSettings.RefuseNearMiss(assignment, given);
            values[assignment.Name] = WithoutRepetitions(assignment, warnings);
        }

        AddNodeId(given, values, profile);
        AddListeners(given, values, profile, inputs.Host.IsContainer);
        AddReplicationFactor(values, profile, inputs.LocalBrokers);
        DropControllerRole(values);
        if (inputs.IsDataDisposable && profile.Remove(BrokerDefaults.FlushSetting))
        {
            values.Remove(BrokerDefaults.FlushSetting);
        }

        RemoveDefaultRegistry(given, values, profile, isMoved: inputs.Host.MovedRegistryPort is not null);
        return new StaticSettings(values, profile, SettingOrigins.Of(given.Values, profile), warnings)
        {
            UsesZooKeeper = usesZooKeeper,
            IsContainer = inputs.Host.IsContainer,
            IsLocalCluster = inputs.LocalBrokers is not null,
        };
    }

    /// <summary>The settings with the ids and controllers that a discovery has found.</summary>
    public StaticSettings With(DiscoveredQuorum discovered)
    {
        Dictionary<string, string> values = new(Values, StringComparer.Ordinal);
        values["node.id"] = values["broker.id"] = discovered.NodeId.ToString(CultureInfo.InvariantCulture);
        if (discovered.ClusterId is { } clusterId)
        {
            values["cluster.id"] = clusterId;
        }

        return this with { Values = values, Discovered = discovered };
    }

    private static bool TryUseZooKeeper(Dictionary<string, ConfigAssignment> given, Dictionary<string, string> values, List<string> warnings)
    {
        ConfigAssignment connect = given["zookeeper.connect"];
        if (string.IsNullOrWhiteSpace(connect.Value))
        {
            return false;
        }

        string[] kraft = ["process.roles", "controller.listener.names", "controller.quorum.voters", "controller.quorum.bootstrap.servers"];
        if (Array.Find(kraft, given.ContainsKey) is { } name)
        {
            warnings.Add($"zookeeper.connect ({connect.Origin}) is ignored, because {name} is set");
            return false;
        }

        values["controller.listener.names"] = DiscoveredQuorum.ListenerName;

        // This value asks for a generated id.
        if (given.GetValueOrDefault("broker.id")?.Value.Trim() == "-1")
        {
            given.Remove("broker.id");
        }

        return true;
    }

    private static void Check(ConfigAssignment assignment, List<string> warnings)
    {
        if (SettingNames.Find(assignment.Name) is not { } definition)
        {
            warnings.Add($"Unknown configuration {assignment.Name} ({assignment.Origin}) is ignored{HintFor(assignment.Name)}");
            return;
        }

        definition.Parse(assignment.Value, assignment.Origin);
        if (definition.IsDynamicOnly)
        {
            throw new ConfigException(assignment.Name, assignment.Value, "it can only be set while the broker runs", assignment.Origin);
        }
    }

    private static string WithoutRepetitions(ConfigAssignment assignment, List<string> warnings)
    {
        if (SettingNames.Find(assignment.Name) is not { } definition || !definition.HasRepetitions(assignment.Value))
        {
            return assignment.Value;
        }

        warnings.Add($"{assignment.Name} ({assignment.Origin}) repeats an entry, which counts once");
        return ConfigText.Format(definition.Parse(assignment.Value))!;
    }

    private static string HintFor(string unknown) => unknown switch
    {
        "flush.messages" => "; it is a topic setting. For all topics, use log.flush.interval.messages",
        "flush.ms" => "; it is a topic setting. For all topics, use log.flush.interval.ms",
        _ => SettingNames.Suggest(unknown) is { } meant ? $"; did you mean {meant}?" : "",
    };

    /// <summary>Removes the prefix from <c>listener.name.{name}.{setting}</c> or <c>listener.name.{name}.{mechanism}.{setting}</c>.</summary>
    internal static string BaseNameOf(string name)
    {
        if (!name.StartsWith(SettingNames.ListenerPrefix, StringComparison.Ordinal))
        {
            return name;
        }

        string baseName = SettingNames.AfterPoint(name[SettingNames.ListenerPrefix.Length..]);
        return BrokerConfigs.Catalog.Contains(baseName) ? baseName : SettingNames.AfterPoint(baseName);
    }

    /// <summary>If only broker.id is set, it supplies node.id, as before KRaft. If it is not set, it equals node.id.</summary>
    private static void AddNodeId(Dictionary<string, ConfigAssignment> given, Dictionary<string, string> values, HashSet<string> profile)
    {
        if (given.TryGetValue("broker.id", out ConfigAssignment? brokerId) && profile.Remove("node.id"))
        {
            values["node.id"] = brokerId.Value;
            given["node.id"] = brokerId with { Name = "node.id", Origin = $"from broker.id, {brokerId.Origin}" };
        }
        else if (brokerId is null)
        {
            values["broker.id"] = values["node.id"];
            profile.Add("broker.id");
        }
    }

    /// <summary>If only advertised.listeners is set, the listeners follow from it.</summary>
    private static void AddListeners(
        Dictionary<string, ConfigAssignment> given, Dictionary<string, string> values, HashSet<string> profile, bool isContainer)
    {
        if (!profile.Contains("listeners") || !given.TryGetValue("advertised.listeners", out ConfigAssignment? advertised))
        {
            return;
        }

        bool isFromEnvironment = advertised.Origin.StartsWith("environment", StringComparison.Ordinal);
        values["listeners"] = ImpliedListeners.For(advertised.Value, isFromEnvironment, isContainer);
        given["listeners"] = advertised with { Name = "listeners", Value = values["listeners"], Origin = $"from advertised.listeners, {advertised.Origin}" };
    }

    /// <summary>Topics should survive the loss of a broker. A node with both roles assumes that the other controllers are brokers too.</summary>
    private static void AddReplicationFactor(Dictionary<string, string> values, HashSet<string> profile, int? localBrokers)
    {
        const string Name = "default.replication.factor";
        int controllers = Math.Max(Count("controller.quorum.voters"), Count("controller.quorum.bootstrap.servers"));
        int brokers = localBrokers ?? (Count("process.roles") > 1 ? controllers : 1);
        if (brokers > 1 && values.TryAdd(Name, $"{Math.Min(brokers, InternalTopic.MaxDefaultReplicas)}"))
        {
            profile.Add(Name);
        }

        int Count(string name) => ConfigText.SplitList(values.GetValueOrDefault(name, "")).Distinct().Count();
    }

    /// <summary>A node whose id is above those of several voters is only a broker, so that all nodes of a growing cluster can share one file.</summary>
    private static void DropControllerRole(Dictionary<string, string> values)
    {
        int[] voters = [.. ListOf("controller.quorum.voters").Select(voter => HostAndPort.ParseVoter(voter)).OfType<(int Id, string, int)>().Select(voter => voter.Id)];
        bool hasId = int.TryParse(values["node.id"], CultureInfo.InvariantCulture, out int id);
        if (voters.Length < 2 || !hasId || id <= voters.Max() || !ListOf("process.roles").Contains("broker") || !ListOf("process.roles").Contains("controller"))
        {
            return;
        }

        values["process.roles"] = "broker";
        string[] names = [.. ListOf("controller.listener.names")];
        foreach (string setting in ((string[])["listeners", "advertised.listeners"]).Where(values.ContainsKey))
        {
            IEnumerable<string> kept = ListOf(setting).Where(entry => !names.Contains(entry.Split("://")[0], StringComparer.OrdinalIgnoreCase));
            values[setting] = string.Join(',', kept);
        }

        IEnumerable<string> ListOf(string name) => ConfigText.SplitList(values.GetValueOrDefault(name, ""));
    }

    /// <summary>A configured broker may run next to another registry on port 8081, and its operator must choose to open a port.</summary>
    private static void RemoveDefaultRegistry(
        Dictionary<string, ConfigAssignment> given, Dictionary<string, string> values, HashSet<string> profile, bool isMoved)
    {
        string[] configured = ["listeners", "controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect", "authorizer.class.name", "listener.security.protocol.map"];
        bool isConfigured = Array.Exists(configured, name => given.ContainsKey(name) && !(isMoved && name == "listeners"));
        if (isConfigured && profile.Remove(BrokerDefaults.RegistrySetting))
        {
            values.Remove(BrokerDefaults.RegistrySetting);
        }
    }
}
