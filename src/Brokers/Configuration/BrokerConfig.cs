using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Configuration.Resources;
using Compat.Brokers.Configuration.Sources;
using Compat.Brokers.Transport;
using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>
/// The current settings of one broker, typed and validated. A dynamic change creates a new object (<see cref="WithDynamic"/>), so the holder
/// of an old one keeps a consistent view.
/// </summary>
public sealed class BrokerConfig
{
    /// <summary>The value of authorizer.class.name that enables ACLs.</summary>
    public const string AuthorizerClass = AuthorizerConfig.StandardAuthorizer;

    private readonly StaticSettings _static;

    private BrokerConfig(
        StaticSettings settings,
        IReadOnlyDictionary<string, string> dynamicDefaults,
        IReadOnlyDictionary<string, string> dynamicOwn,
        Func<BrokerConfig, (string Host, int Port), bool> isOwnAddress)
    {
        _static = settings;
        DynamicDefaults = dynamicDefaults;
        DynamicOwn = dynamicOwn;
        Values = new ConfigValues(Overlay(), settings.Profile.Where(IsStatic).ToHashSet(StringComparer.Ordinal));
        Node = new NodeConfig(Read);
        if (Node.BrokerId != -1 && Node.BrokerId != Node.NodeId)
        {
            throw new ConfigException($"node.id ({Node.NodeId}) and broker.id ({Node.BrokerId}) must be the same; broker.id is the older name of node.id");
        }

        var listeners = new ListenerSettings(Read);
        Listeners = new ListenerConfig(listeners, Values, settings.Discovered);
        ListenerRules.Check(Listeners, listeners, Values, Node);
        Quorum = new QuorumConfig(listeners, Node, settings.Discovered, server => isOwnAddress(this, server));
        Quorum.Check(Node, listeners, new QuorumSettings(Read).AutoJoinEnable);
        ListenerRules.CheckHosts(Listeners, Quorum.HasOthers);
        Security = settings.SkipsSecurity ? null : SecurityConfig.From(Values, Listeners, Quorum, IsFromEnvironment);
        Authorizer = AuthorizerConfig.From(Read);
        Tokens = DelegationTokenRules.From(Read);
        Network = new NetworkConfig(Read);
        Connections = new ConnectionLimits(Read)
        {
            MaxConnectionsByListener = Values.ByListener<int>("max.connections"),
            MaxConnectionRateByListener = Values.ByListener<int>("max.connection.creation.rate"),
            ProtectedListener = Listeners.Listeners.Count > 1 ? Listeners.InterBrokerListenerName : null,
        };
        Storage = new StorageConfig(Read);
        if (Storage.CordonedEntries.Count > 0 && !dynamicOwn.ContainsKey(StorageConfig.CordonedSetting))
        {
            CordonedDirectories.Check(Storage.LogDirs, Storage.CordonedEntries);
        }

        // The rules come before the topic defaults, whose errors name topic settings that the user did not write.
        BrokerConfigRules.Check(Values);
        Topics = new TopicDefaultsConfig(Read);
        Brokers = new BrokersConfig(Read);
        Groups = new GroupCoordinatorConfig(Read);
        Transactions = new TransactionCoordinatorConfig(Read);
        Replication = new ReplicationConfig(Read);
        Metrics = new MetricsConfig(Read);
        Console = new ConsoleConfig(Read);
        Seed = new SeedConfig(Read);
        Registry = RegistryConfig.From(Values, Node, Listeners, Security);
        if (Metrics is { AllowsFaults: true, Port: null } && !Console.AllowsChanges)
        {
            throw new ConfigException("faults.enable", "true", "faults are requested on metrics.port or in the web console; set metrics.port, or console.access=write");
        }
    }

    /// <summary>Supplies these settings to the types that declare them, for example <c>new SnapshotOptions(config.Read)</c>.</summary>
    public SettingReader Read => Values.Read;

    /// <inheritdoc cref="NodeConfig"/>
    public NodeConfig Node { get; }

    /// <inheritdoc cref="QuorumConfig"/>
    public QuorumConfig Quorum { get; }

    /// <inheritdoc cref="ListenerConfig"/>
    public ListenerConfig Listeners { get; }

    /// <summary>The security settings of the listeners; null if all are PLAINTEXT.</summary>
    internal SecurityConfig? Security { get; }

    /// <summary>The settings of authorization; null if all requests are allowed.</summary>
    internal AuthorizerConfig? Authorizer { get; }

    /// <summary>Whether ACLs are enforced.</summary>
    public bool HasAuthorizer => Authorizer is not null;

    /// <summary>The rules of delegation tokens; null if tokens are disabled.</summary>
    internal DelegationTokenRules? Tokens { get; }

    /// <inheritdoc cref="NetworkConfig"/>
    public NetworkConfig Network { get; }

    /// <inheritdoc cref="ConnectionLimits"/>
    internal ConnectionLimits Connections { get; }

    /// <inheritdoc cref="StorageConfig"/>
    public StorageConfig Storage { get; }

    /// <inheritdoc cref="TopicDefaultsConfig"/>
    public TopicDefaultsConfig Topics { get; }

    /// <inheritdoc cref="BrokersConfig"/>
    public BrokersConfig Brokers { get; }

    /// <summary>The defaults for all groups.</summary>
    public GroupCoordinatorConfig Groups { get; }

    /// <inheritdoc cref="TransactionCoordinatorConfig"/>
    public TransactionCoordinatorConfig Transactions { get; }

    /// <inheritdoc cref="ReplicationConfig"/>
    public ReplicationConfig Replication { get; }

    /// <inheritdoc cref="MetricsConfig"/>
    public MetricsConfig Metrics { get; }

    /// <inheritdoc cref="ConsoleConfig"/>
    public ConsoleConfig Console { get; }

    /// <inheritdoc cref="SeedConfig"/>
    public SeedConfig Seed { get; }

    /// <inheritdoc cref="RegistryConfig"/>
    public RegistryConfig Registry { get; }

    /// <summary>The ZooKeeper at which this broker finds its cluster; null if the settings name none, or configure KRaft.</summary>
    public ZooKeeperConfig? ZooKeeper => _static.UsesZooKeeper ? new ZooKeeperConfig(Read) : null;

    /// <summary>One warning for each name that matches no setting or no listener.</summary>
    public IReadOnlyList<string> Warnings => [.. _static.Warnings, .. ListenerPrefixes.FindUnused(_static, Listeners)];

    /// <summary>Names the ports that are open to all; null if there are none, or if a container's network limits access.</summary>
    public string? OpenPortsWarning => _static.IsContainer ? null : OpenPorts.Describe(this);

    /// <summary>The startup values by name, including this broker's own defaults.</summary>
    public IReadOnlyDictionary<string, string> Static => _static.Values;

    /// <summary>The dynamic defaults for all brokers.</summary>
    public IReadOnlyDictionary<string, string> DynamicDefaults { get; }

    /// <summary>The dynamic values for this broker.</summary>
    public IReadOnlyDictionary<string, string> DynamicOwn { get; }

    /// <summary>Whether one process runs the whole cluster.</summary>
    internal bool IsLocalCluster => _static.IsLocalCluster;

    /// <summary>min.insync.replicas of the startup settings, even if a dynamic value hides it; 0 if it is not set.</summary>
    internal int StartupMinInsyncReplicas => TopicSettings.ParseMinimum(Static.GetValueOrDefault(ConfigurationsImage.MinInsyncReplicasName)) ?? 0;

    /// <summary>The origin of each startup value.</summary>
    internal SettingOrigins Origins => _static.Origins;

    /// <summary>All settings by name.</summary>
    internal ConfigValues Values { get; }

    /// <summary>Reads and checks a broker's configuration.</summary>
    /// <exception cref="ConfigException">A value is invalid or contradicts another. The message is one line for the user.</exception>
    public static BrokerConfig Load(ConfigInputs inputs) => Load(inputs, StaticSettings.From(inputs));

    /// <summary>Reads what formatting needs. It skips the checks of SASL and TLS, whose settings may be added before the start.</summary>
    /// <exception cref="ConfigException">Another value is invalid.</exception>
    public static NodeLayout LoadLayout(ConfigInputs inputs)
    {
        BrokerConfig config = Load(inputs, StaticSettings.From(inputs) with { SkipsSecurity = true });
        return new NodeLayout(config.Node, config.Quorum, config.Listeners, config.Storage, config.Static);
    }

    private static BrokerConfig Load(ConfigInputs inputs, StaticSettings settings)
    {
        try
        {
            return new BrokerConfig(
                settings, Empty, Empty, (config, server) => OwnController.IsAt(server.Host, server.Port, config.Node, config.Listeners, inputs.Host.Names));
        }
        catch (ConfigException e)
        {
            throw new ConfigException(settings.Origins.AddTo(e.Message)) { Name = e.Name };
        }
    }

    /// <summary>The configuration with other dynamic values.</summary>
    /// <param name="defaults">The dynamic defaults for all brokers.</param>
    /// <param name="own">The dynamic values for this broker, which override the defaults.</param>
    /// <exception cref="ConfigException">A value is not valid, or contradicts another.</exception>
    public BrokerConfig WithDynamic(IReadOnlyDictionary<string, string> defaults, IReadOnlyDictionary<string, string> own) =>
        // Host names are resolved only at startup. DNS results may change, but the node's role in the quorum must not.
        new(_static, defaults, own, (_, _) => !Quorum.HasUnknownVoters);

    /// <summary>Whether a listener accepts logins with a SASL mechanism.</summary>
    public bool HasMechanism(string listener, string mechanism) => Security?.ByListener.GetValueOrDefault(listener)?.Sasl?.Enabled.Contains(mechanism) == true;

    /// <summary>The settings of a topic with the given overrides.</summary>
    public LogConfig OfTopic(IReadOnlyDictionary<string, string> own) => new(Values.ForTopic(own));

    /// <summary>Whether the user has set a value.</summary>
    public bool IsSet(string name) => Values.IsSet(name);

    /// <summary>The configuration for a discovered cluster.</summary>
    /// <exception cref="ConfigException">The settings are invalid for a broker in a cluster.</exception>
    internal BrokerConfig With(DiscoveredQuorum discovered) => new(_static.With(discovered), DynamicDefaults, DynamicOwn, (_, _) => false);

    /// <summary>The configuration with another static value.</summary>
    internal BrokerConfig With(string name, string value) => new(
        _static with { Values = new Dictionary<string, string>(_static.Values, StringComparer.Ordinal) { [name] = value } }, DynamicDefaults, DynamicOwn, (_, _) => !Quorum.HasUnknownVoters);

    private static Dictionary<string, string> Empty => [];

    private bool IsStatic(string name) => !DynamicDefaults.ContainsKey(name) && !DynamicOwn.ContainsKey(name);

    private bool IsFromEnvironment(string name) => IsStatic(name) && Origins.Find(name)?.StartsWith("environment", StringComparison.Ordinal) == true;

    /// <summary>
    /// A source also hides the synonyms in weaker sources: a dynamic log.retention.hours overrides log.retention.ms in
    /// server.properties.
    /// </summary>
    private Dictionary<string, string> Overlay()
    {
        Dictionary<string, string> values = new(_static.Values, StringComparer.Ordinal);
        foreach ((string name, string value) in DynamicDefaults.Concat(DynamicOwn))
        {
            foreach (string synonym in BrokerConfigs.SynonymsOf(name))
            {
                values.Remove(synonym);
            }

            values[name] = value;
        }

        return values;
    }
}
