using System.Collections.Immutable;
using System.Globalization;
using Compat.Wire.Messages;

namespace Compat.Replication.Metadata;

/// <summary>The configuration changes of a series of records.</summary>
public sealed class ConfigurationsDelta(ConfigurationsImage before)
{
    private readonly Dictionary<ConfigResource, ImmutableSortedDictionary<string, string>.Builder> _changed = [];
    private readonly PersistentMap<string, bool>.Builder _defaultMinimums = before.TopicsWithDefaultMinimum.ToBuilder();
    private bool _isClusterMinimumExplicit = before.IsClusterMinimumExplicit;

    /// <summary>Resources with a value set or removed.</summary>
    public IReadOnlyCollection<ConfigResource> Changed => _changed.Keys;

    internal void Replay(ConfigRecord record)
    {
        var resource = new ConfigResource((ConfigResourceType)record.ResourceType, record.ResourceName);
        ImmutableSortedDictionary<string, string>.Builder values = Touch(resource);
        if (record.Name == ConfigurationsImage.MinInsyncReplicasName)
        {
            NoteOriginOfMinimum(resource, record);
        }
        if (record.Value is null || record.IsImplicit)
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
        bool hadDefaultMinimum = _defaultMinimums.Remove(resource.Name);
        if (hadDefaultMinimum || _changed.ContainsKey(resource) || before.ByResource.ContainsKey(resource))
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
        foreach (string topic in before.TopicsWithDefaultMinimum.KeysNotIn(after.TopicsWithDefaultMinimum))
        {
            Touch(ConfigResource.Topic(topic));
            _defaultMinimums.Remove(topic);
        }
        foreach (string topic in after.TopicsWithDefaultMinimum.KeysNotIn(before.TopicsWithDefaultMinimum))
        {
            Touch(ConfigResource.Topic(topic));
            _defaultMinimums.Set(topic, true);
        }
        _isClusterMinimumExplicit = after.IsClusterMinimumExplicit;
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
        return new ConfigurationsImage(map.ToImmutable())
        {
            DurableTopicCount = durableTopics,
            TopicsWithDefaultMinimum = _defaultMinimums.ToImmutable(),
            IsClusterMinimumExplicit = _isClusterMinimumExplicit,
        };
    }

    private void NoteOriginOfMinimum(ConfigResource resource, ConfigRecord record)
    {
        if (resource == ConfigResource.BrokerDefault)
        {
            _isClusterMinimumExplicit = record.IsExplicit;
        }
        else if (resource.Type == ConfigResourceType.Topic && record.IsImplicit)
        {
            _defaultMinimums.Set(resource.Name, true);
        }
        else if (resource.Type == ConfigResourceType.Topic)
        {
            _defaultMinimums.Remove(resource.Name);
        }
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
