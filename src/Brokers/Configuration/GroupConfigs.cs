using System.Runtime.CompilerServices;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Text.Settings;

namespace Compat.Brokers.Configuration;

/// <summary>The current settings of each group: its own values over the broker's.</summary>
/// <param name="broker">The broker's current settings.</param>
/// <param name="image">The current metadata.</param>
public sealed class GroupConfigs(Func<BrokerConfig> broker, Func<MetadataImage> image)
{
    // An entry lives as long as the group's values in the metadata. Nothing is cached by group id, because clients can use any number of ids.
    private readonly ConditionalWeakTable<IReadOnlyDictionary<string, string>, Cached> _cache = [];

    /// <summary>All group settings.</summary>
    public static ConfigCatalog Catalog => OnDemand.Catalog;

    /// <summary>The settings of a group. The result is the same object until a setting changes.</summary>
    public GroupCoordinatorConfig Of(string groupId)
    {
        BrokerConfig current = broker();
        IReadOnlyDictionary<string, string> own = image().Configs.Of(new ConfigResource(ConfigResourceType.Group, groupId));
        if (own.Count == 0)
        {
            return current.Groups;
        }

        if (!_cache.TryGetValue(own, out Cached? cached) || cached.Broker != current)
        {
            cached = new Cached(current, new GroupCoordinatorConfig(current.Values.ForGroup(own)));
            _cache.AddOrUpdate(own, cached);
        }

        return cached.Config;
    }

    private sealed class Cached(BrokerConfig broker, GroupCoordinatorConfig config)
    {
        public BrokerConfig Broker => broker;

        public GroupCoordinatorConfig Config => config;
    }

    // A class of its own, so that only requests for group settings build the catalog.
    private static class OnDemand
    {
        public static ConfigCatalog Catalog { get; } = new([.. BrokerConfigs.Declarations.Select(definition => definition.ForGroups()).OfType<ConfigDefinition>()]);
    }
}
