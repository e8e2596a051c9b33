using System.Diagnostics.CodeAnalysis;
using static Compat.Operations.States.StateFileException;

namespace Compat.Operations.States;

/// <summary>Checks the values of state.json. That includes nulls, which the serializer of .NET 8 accepts for any reference.</summary>
internal static class StateValidation
{
    // Leaves room for the offsets of new records.
    private const long MaxOffset = long.MaxValue / 2;

    public static StateFileException Invalid(string reason) => new($"state.json is invalid: {reason}.");

    public static void CheckFormat(long format)
    {
        CheckRange(format, "format", 1, long.MaxValue);
        if (format > SavedState.Format)
        {
            throw new StateFileException(
                $"The state has format {format}, and this release reads formats up to {SavedState.Format}. Use a newer release of Compat.");
        }
    }

    public static void Check(SavedState state)
    {
        Dictionary<string, SavedTopic> topics = [];
        foreach (SavedTopic topic in Items(state.Topics, "topics"))
        {
            CheckTopic(topic);
            if (!topics.TryAdd(topic.Name, topic))
            {
                throw Invalid($"the topic {topic.Name} appears twice");
            }
        }

        HashSet<string> groups = [];
        foreach (SavedGroup group in Items(state.Groups, "groups"))
        {
            CheckGroup(group, topics);
            if (!groups.Add(group.Id))
            {
                throw Invalid($"the group {Quote(group.Id)} appears twice");
            }
        }

        CheckSettings(state.ClusterSettings, "clusterSettings");
        CheckSettings(state.TopicDefaults ?? [], "topicDefaults");
        Items(state.Acls, "acls").ForEach(CheckAcl);
        Items(state.Quotas, "quotas").ForEach(CheckQuota);
        Items(state.Credentials, "credentials").ForEach(CheckCredential);
        CheckNotNull(state.CommittedProducers, "committedProducers");
    }

    private static void CheckTopic(SavedTopic topic)
    {
        CheckText(topic.Name, "name");
        if (!IsTopicName(topic.Name))
        {
            throw Invalid($"{Quote(topic.Name)} is not a name for a topic of a state");
        }

        CheckRange(topic.ReplicationFactor, "replicationFactor", 1, short.MaxValue);
        CheckSettings(topic.Settings, "settings");
        Items(topic.Partitions, "partitions").ForEach(CheckPartition);
        if (topic.Partitions.Count == 0)
        {
            throw Invalid($"the topic {topic.Name} has no partitions");
        }
    }

    private static bool IsTopicName(string name) =>
        name.Length is > 0 and < 250
        && name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-')
        && name is not ("." or ".." or "__consumer_offsets" or "__transaction_state" or "__share_group_state" or "__cluster_metadata");

    private static void CheckPartition(SavedPartition partition)
    {
        CheckRange(partition.Start, "start", 0, MaxOffset);
        CheckRange(partition.End, "end", partition.Start, MaxOffset);
        long minOffset = 0;
        foreach (SavedSegment segment in Items(partition.Segments, "segments"))
        {
            CheckRange(segment.BaseOffset, "baseOffset", minOffset, partition.End);
            CheckRange(segment.Length, "length", 0, int.MaxValue);
            minOffset = segment.BaseOffset + 1;
        }
    }

    private static void CheckGroup(SavedGroup group, Dictionary<string, SavedTopic> topics)
    {
        CheckText(group.Id, "id");
        CheckSettings(group.Settings, "settings");
        foreach (SavedPosition position in Items(group.Positions, "positions"))
        {
            CheckText(position.Topic, "topic");
            if (!topics.TryGetValue(position.Topic, out SavedTopic? topic))
            {
                throw Invalid($"the group {Quote(group.Id)} has a position in a topic that the state lacks");
            }

            CheckRange(position.Partition, "partition", 0, topic.Partitions.Count - 1);
            CheckText(position.Metadata, "metadata");
        }
    }

    private static void CheckAcl(SavedAcl acl)
    {
        CheckRange(acl.ResourceType, "resourceType", 2, 7);
        CheckText(acl.ResourceName, "resourceName");
        CheckRange(acl.PatternType, "patternType", 3, 4);
        CheckText(acl.Principal, "principal");
        CheckText(acl.Host, "host");
        CheckRange(acl.Operation, "operation", 2, 15);
        CheckRange(acl.PermissionType, "permissionType", 2, 3);
    }

    private static void CheckQuota(SavedQuota quota)
    {
        CheckText(quota.Key, "key");
        if (!double.IsFinite(quota.Value))
        {
            throw Invalid("a quota is too large");
        }

        CheckNotNull(quota.Entity, "entity");
        foreach ((string type, string? name) in quota.Entity)
        {
            CheckText(type, "entity");
            CheckText(name ?? "", "entity");
        }
    }

    private static void CheckCredential(SavedCredential credential)
    {
        CheckText(credential.User, "user");
        CheckRange(credential.Mechanism, "mechanism", 1, 2);
        CheckRange(credential.Iterations, "iterations", 1, int.MaxValue);
        CheckNotNull(credential.Salt, "salt");
        CheckNotNull(credential.StoredKey, "storedKey");
        CheckNotNull(credential.ServerKey, "serverKey");
    }

    private static void CheckSettings(Dictionary<string, string>? settings, string name)
    {
        CheckNotNull(settings, name);
        foreach ((string key, string value) in settings)
        {
            CheckText(key, name);
            CheckText(value, $"the value of {Quote(key)}");
        }
    }

    private static List<T> Items<T>(List<T>? items, string name)
        where T : class
    {
        CheckNotNull(items, name);
        if (items.Exists(item => item is null))
        {
            throw Invalid($"an item of {name} is null");
        }

        return items;
    }

    private static void CheckText(string? text, string name)
    {
        CheckNotNull(text, name);
        if (System.Text.Encoding.UTF8.GetByteCount(text) > short.MaxValue)
        {
            throw Invalid($"{name} has a text of more than {short.MaxValue} bytes");
        }
    }

    private static void CheckRange(long number, string name, long min, long max)
    {
        if (number < min || number > max)
        {
            throw Invalid($"{name} must be a whole number from {min} to {max}");
        }
    }

    private static void CheckNotNull([NotNull] object? value, string name)
    {
        if (value is null)
        {
            throw Invalid($"{name} is null");
        }
    }
}
