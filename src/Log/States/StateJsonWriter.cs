using System.Buffers;
using System.Text.Json;

namespace Compat.Log.States;

/// <summary>Writes state.json.</summary>
internal static class StateJsonWriter
{
    public static void Write(SavedState state, IBufferWriter<byte> output)
    {
        using var json = new Utf8JsonWriter(output, new JsonWriterOptions { Indented = true });
        json.WriteStartObject();
        json.WriteNumber("format", SavedState.Format);
        WriteList(json, "topics", state.Topics, WriteTopic);
        WriteList(json, "groups", state.Groups, WriteGroup);
        WriteTexts(json, "clusterSettings", state.ClusterSettings!);
        WriteList(json, "acls", state.Acls, WriteAcl);
        WriteList(json, "quotas", state.Quotas, WriteQuota);
        WriteList(json, "credentials", state.Credentials, WriteCredential);
        json.WriteStartArray("committedProducers");
        foreach (long producer in state.CommittedProducers)
        {
            json.WriteNumberValue(producer);
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteTopic(Utf8JsonWriter json, SavedTopic topic)
    {
        json.WriteString("name", topic.Name);
        json.WriteNumber("replicationFactor", topic.ReplicationFactor);

        // These two settings contain node ids.
        var settings = new Dictionary<string, string>(topic.Settings);
        settings.Remove("leader.replication.throttled.replicas");
        settings.Remove("follower.replication.throttled.replicas");
        WriteTexts(json, "settings", settings!);
        WriteList(json, "partitions", topic.Partitions, WritePartition);
    }

    private static void WritePartition(Utf8JsonWriter json, SavedPartition partition)
    {
        json.WriteNumber("start", partition.Start);
        json.WriteNumber("end", partition.End);
        WriteList(json, "segments", partition.Segments, WriteSegment);
    }

    private static void WriteSegment(Utf8JsonWriter json, SavedSegment segment)
    {
        json.WriteNumber("baseOffset", segment.BaseOffset);
        json.WriteNumber("length", segment.Length);
    }

    private static void WriteGroup(Utf8JsonWriter json, SavedGroup group)
    {
        json.WriteString("id", group.Id);
        json.WriteString("type", group.IsShareGroup ? "share" : "consumer");
        WriteTexts(json, "settings", group.Settings!);
        WriteList(json, "positions", group.Positions, WritePosition);
    }

    private static void WritePosition(Utf8JsonWriter json, SavedPosition position)
    {
        json.WriteString("topic", position.Topic);
        json.WriteNumber("partition", position.Partition);
        json.WriteNumber("offset", position.Offset);
        json.WriteString("metadata", position.Metadata ?? "");
    }

    private static void WriteAcl(Utf8JsonWriter json, SavedAcl acl)
    {
        json.WriteNumber("resourceType", acl.ResourceType);
        json.WriteString("resourceName", acl.ResourceName);
        json.WriteNumber("patternType", acl.PatternType);
        json.WriteString("principal", acl.Principal);
        json.WriteString("host", acl.Host);
        json.WriteNumber("operation", acl.Operation);
        json.WriteNumber("permissionType", acl.PermissionType);
    }

    private static void WriteQuota(Utf8JsonWriter json, SavedQuota quota)
    {
        WriteTexts(json, "entity", quota.Entity);
        json.WriteString("key", quota.Key);
        json.WriteNumber("value", quota.Value);
    }

    private static void WriteCredential(Utf8JsonWriter json, SavedCredential credential)
    {
        json.WriteString("user", credential.User);
        json.WriteNumber("mechanism", credential.Mechanism);
        json.WriteNumber("iterations", credential.Iterations);
        json.WriteBase64String("salt", credential.Salt);
        json.WriteBase64String("storedKey", credential.StoredKey);
        json.WriteBase64String("serverKey", credential.ServerKey);
    }

    private static void WriteList<T>(Utf8JsonWriter json, string name, List<T> items, Action<Utf8JsonWriter, T> write)
        where T : class
    {
        json.WriteStartArray(name);
        for (int index = 0; index < items.Count; index++)
        {
            json.WriteStartObject();
            write(json, items[index]);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteTexts(Utf8JsonWriter json, string name, Dictionary<string, string?> texts)
    {
        json.WriteStartObject(name);
        foreach ((string key, string? text) in texts)
        {
            json.WriteString(key, text);
        }

        json.WriteEndObject();
    }
}
