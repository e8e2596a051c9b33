using Compat.Brokers.Configuration.Resources;
using Compat.Replication.Metadata;
using Compat.Text.Settings;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Configuration;

/// <summary>
/// The current settings of a running broker: its startup values and the cluster's dynamic values (KIP-226). It follows the metadata log, so a
/// change takes effect before its request is answered.
/// </summary>
/// <param name="initial">The startup settings.</param>
/// <param name="logger">Reports values in the metadata log that this broker cannot use.</param>
public sealed partial class DynamicBrokerConfig(BrokerConfig initial, ILogger<DynamicBrokerConfig> logger) : IMetadataPublisher
{
    private volatile BrokerConfig _current = initial;
    private volatile string[] _unreadDefaults = [];

    /// <summary>
    /// Raised after a change, with the configuration before and after it, in the order of the metadata log. A handler must neither block nor throw.
    /// </summary>
    public event Action<BrokerConfig, BrokerConfig>? Changed;

    /// <summary>The current configuration.</summary>
    public BrokerConfig Current => _current;

    /// <summary>The topic settings that decide which records are removed, and whose stored default this broker could not apply.</summary>
    internal IReadOnlyList<string> UnreadDefaults => _unreadDefaults;

    /// <inheritdoc/>
    public void OnMetadataUpdate(MetadataDelta delta, MetadataImage image)
    {
        BrokerConfig before = _current;
        ConfigResource own = ConfigResource.Broker(before.Node.NodeId);
        if (delta.Configs is { } changes && (changes.Changed.Contains(own) || changes.Changed.Contains(ConfigResource.BrokerDefault)))
        {
            _current = With(before, image.Configs.Of(ConfigResource.BrokerDefault), image.Configs.Of(own));
            _unreadDefaults =
            [
                .. FindUnread(image.Configs.Of(ConfigResource.BrokerDefault), _current.DynamicDefaults, "--entity-default"),
                .. FindUnread(image.Configs.Of(own), _current.DynamicOwn, $"--entity-name {own.Name}"),
            ];
            Changed?.Invoke(before, _current);
        }
    }

    // A valid value is not applied either if another one contradicts the rest.
    private List<string> FindUnread(IReadOnlyDictionary<string, string> stored, IReadOnlyDictionary<string, string> applied, string entity)
    {
        List<string> topicSettings = [];
        foreach ((string name, string value) in stored)
        {
            if (applied.GetValueOrDefault(name) != value && UnreadSettings.TopicSettingOf(name) is { } topicSetting)
            {
                LogCleanupSuspended(name, topicSetting, UnreadSettings.Correction($"--entity-type brokers {entity}", name));
                topicSettings.Add(topicSetting);
            }
        }

        return topicSettings;
    }

    private BrokerConfig With(BrokerConfig before, IReadOnlyDictionary<string, string> defaults, IReadOnlyDictionary<string, string> own)
    {
        IReadOnlyDictionary<string, string> usableDefaults = Usable(isDefault: true, defaults);
        IReadOnlyDictionary<string, string> usableOwn = Usable(isDefault: false, own);
        ReportOverridden(before, usableDefaults);
        try
        {
            return before.WithDynamic(usableDefaults, usableOwn);
        }
        catch (ConfigException e)
        {
            LogContradiction(e.Message);
            return before;
        }
    }

    /// <summary>
    /// A cluster-wide value hides a changed startup value, which would otherwise look like a fault. Every new cluster sets
    /// min.insync.replicas for all brokers (KIP-966).
    /// </summary>
    private void ReportOverridden(BrokerConfig before, IReadOnlyDictionary<string, string> defaults)
    {
        foreach ((string name, string value) in defaults)
        {
            if (before.Static.TryGetValue(name, out string? given) && given != value && before.DynamicDefaults.GetValueOrDefault(name) != value)
            {
                LogOverridden(name);
            }
        }
    }

    /// <summary>
    /// Omits values that another broker or Apache Kafka accepted but this one cannot use. A broker must start with any metadata
    /// log.
    /// </summary>
    private Dictionary<string, string> Usable(bool isDefault, IReadOnlyDictionary<string, string> values)
    {
        Dictionary<string, string> usable = new(StringComparer.Ordinal);
        foreach ((string name, string value) in values)
        {
            if (BrokerConfigChange.CheckAlone(isDefault, name, value) is { } problem)
            {
                LogUnusable(name, problem.Message);
            }
            else
            {
                usable[name] = value;
            }
        }

        return usable;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Dynamic configuration {Name} is ignored: {Problem}")]
    private partial void LogUnusable(string name, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Dynamic configuration {Name} cannot be applied. Retention and compaction remove no record of "
        + "a topic without its own {TopicSetting} until you correct the ignored values: {Command}")]
    private partial void LogCleanupSuspended(string name, string topicSetting, string command);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Name} has a cluster-wide dynamic value, which overrides this broker's startup value")]
    private partial void LogOverridden(string name);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Ignoring a change of the dynamic configuration: {Problem}")]
    private partial void LogContradiction(string problem);
}
