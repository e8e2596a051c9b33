using System.Collections.Immutable;
using System.Globalization;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The configuration changes of a series of records.</summary>
public sealed class ConfigurationsDelta(ConfigurationsImage before)
{
    private readonly Dictionary<ConfigResource, ImmutableSortedDictionary<string, string>.Builder> _changed = [];

    /// <summary>Resources with a value set or removed.</summary>
    public IReadOnlyCollection<ConfigResource> Changed => _changed.Keys;

    internal void Replay(ConfigRecord record)
    {
        ImmutableSortedDictionary<string, string>.Builder values =
            Touch(new ConfigResource((ConfigResourceType)record.ResourceType, record.ResourceName));
        if (record.Value is null)
        {
            values.Remove(record.Name);
        }
        else
        {
            values[record.Name] = record.Value;
        }
    }

    /// <summary>Removes the configurations of a deleted topic.</summary>
    internal void Remove(ConfigResource resource)
    {
        if (_changed.ContainsKey(resource) || before.ByResource.ContainsKey(resource))
        {
            Touch(resource).Clear();
        }
    }

    internal void ReplayDifference(ConfigurationsImage after)
    {
        foreach (ConfigResource resource in before.ByResource.Keys)
        {
            Touch(resource).Clear();
        }
        foreach ((ConfigResource resource, ImmutableSortedDictionary<string, string> values) in after.ByResource)
        {
            Touch(resource).AddRange(values);
        }
    }

    internal ConfigurationsImage Apply()
    {
        PersistentMap<ConfigResource, ImmutableSortedDictionary<string, string>>.Builder map = before.ByResource.ToBuilder();
        int durableTopics = before.DurableTopicCount;
        foreach ((ConfigResource resource, ImmutableSortedDictionary<string, string>.Builder values) in _changed)
        {
            durableTopics -= IsDurableTopic(resource, before.Of(resource)) ? 1 : 0;
            durableTopics += IsDurableTopic(resource, values) ? 1 : 0;
            if (values.Count == 0)
            {
                map.Remove(resource);
            }
            else
            {
                map.Set(resource, values.ToImmutable());
            }
        }
        return new ConfigurationsImage(map.ToImmutable()) { DurableTopicCount = durableTopics };
    }

    private static bool IsDurableTopic(ConfigResource resource, IReadOnlyDictionary<string, string> values) =>
        resource.Type == ConfigResourceType.Topic
        && long.TryParse(values.GetValueOrDefault("flush.messages"), CultureInfo.InvariantCulture, out long messages)
        && messages == 1;

    private ImmutableSortedDictionary<string, string>.Builder Touch(ConfigResource resource)
    {
        if (!_changed.TryGetValue(resource, out ImmutableSortedDictionary<string, string>.Builder? values))
        {
            _changed[resource] = values = before.Of(resource).ToBuilder();
        }
        return values;
    }
}
