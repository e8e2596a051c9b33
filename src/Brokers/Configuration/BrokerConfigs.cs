using Compat.Brokers.Configuration.Listeners;
using Compat.Brokers.Transport;
using Compat.Coordination.Groups;
using Compat.Coordination.Shares;
using Compat.Coordination.Transactions;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Replication.Brokers;
using Compat.Replication.Controller;
using Compat.Replication.Following;
using Compat.Replication.Quorum;
using Compat.Security.Configuration;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The catalog of broker settings, collected from the types that declare them.</summary>
public static class BrokerConfigs
{
    /// <summary>All declarations of broker, topic and group settings.</summary>
    internal static IReadOnlyList<ConfigDefinition> Declarations { get; } = SettingReader.Collect(Declare);

    /// <summary>All broker settings.</summary>
    public static ConfigCatalog Catalog { get; } = BuildCatalog();

    /// <summary>
    /// The synonyms of a setting in other units, by precedence, for example <c>log.retention.ms</c>, <c>log.retention.minutes</c>
    /// and <c>log.retention.hours</c>. For other settings it is only the name itself.
    /// </summary>
    public static IReadOnlyList<string> SynonymsOf(string name)
    {
        // A fallback in the same unit works in one direction: log.flush.scheduler.interval.ms is the default of log.flush.interval.ms, but not the reverse.
        ConfigDefinition? topic = Declarations.FirstOrDefault(topic => topic.Synonyms is [var first, _, ..]
            && (first.Name == name || topic.Synonyms.Any(synonym => synonym.Name == name && synonym.UnitMs != 1)));
        return topic is null ? [name] : [.. topic.Synonyms.Select(synonym => synonym.Name)];
    }

    // Only the declarations matter here, so required members get placeholders.
    private static void Declare(SettingReader read)
    {
        _ = new NodeConfig(read);
        _ = new BrokersConfig(read);
        _ = new ListenerSettings(read);
        _ = new NetworkConfig(read);
        _ = new ConnectionLimits(read);
        _ = new ControllerOptions(read) { NodeId = 0, ClusterId = "" };
        _ = new StorageConfig(read);
        _ = new GroupCoordinatorConfig(read);
        _ = new TransactionCoordinatorConfig(read);
        _ = new ShareCoordinatorConfig(read);
        _ = new MetadataQuorumOptions(read) { NodeId = 0, LogDirectory = "", DirectoryId = default };
        _ = new SnapshotOptions(read);
        _ = new BrokerLifecycleOptions(read) { BrokerId = 0, ClusterId = "", IncarnationId = default, Endpoints = [], Directories = [] };
        _ = new ReplicaFetchOptions(read) { BrokerId = 0 };
        _ = new ReplicationConfig(read);
        _ = new AuthorizerConfig(read.Protective);
        _ = new TlsConfig(read.Protective);
        _ = new SaslConfig(read.Protective, read.Protective);
        _ = new SecurityConfig(read.Protective);
        _ = OAuthConfig.From(read.Protective, isServed: false);
        _ = new MetricsConfig(read);
        _ = new RegistryConfig(read);
        _ = new ConsoleConfig(read.Protective);
        _ = new SeedConfig(read);
        _ = new ZooKeeperConfig(read);
        UnusedSettings.Declare(read);
        TopicConfigs.DeclareUnused(read);
    }

    private static ConfigCatalog BuildCatalog()
    {
        List<ConfigDefinition> settings = [];
        foreach (ConfigDefinition declaration in Declarations)
        {
            declaration.AddBrokerSettings(settings);
        }

        return new ConfigCatalog(settings);
    }
}
