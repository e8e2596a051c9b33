using System.Text.Json;
using static Compat.Log.States.StateFileException;

namespace Compat.Log.States;

/// <summary>Reads and checks state.json. It ignores unknown members, so a later release may add some without a new format number.</summary>
internal static class StateJsonReader
{
    // Leaves room for the offsets of new records.
    private const long MaxOffset = long.MaxValue / 2;

    public static SavedState Read(ReadOnlyMemory<byte> text)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text.Span is [0xEF, 0xBB, 0xBF, ..] ? text[3..] : text);
            return ReadState(document.RootElement);
        }
        catch (JsonException e)
        {
            throw new StateFileException($"state.json is not valid JSON on line {e.LineNumber + 1}.");
        }
        catch (InvalidOperationException)
        {
            throw new StateFileException("state.json has a string that is not valid Unicode.");
        }
    }

    private static SavedState ReadState(JsonElement root)
    {
        long format = Number(root, "format", 1, long.MaxValue);
        if (format > SavedState.Format)
        {
            throw new StateFileException($"The state has format {format}, and this release reads formats up to {SavedState.Format}. Use a newer release of Compat.");
        }

        var state = new SavedState();
        Dictionary<string, SavedTopic> topics = [];
        foreach (JsonElement item in Items(root, "topics"))
        {
            SavedTopic topic = ReadTopic(item);
            state.Topics.Add(topics.TryAdd(topic.Name, topic) ? topic : throw Invalid($"the topic {topic.Name} appears twice"));
        }

        HashSet<string> groups = [];
        foreach (JsonElement item in Items(root, "groups"))
        {
            SavedGroup group = ReadGroup(item, topics);
            state.Groups.Add(groups.Add(group.Id) ? group : throw Invalid($"the group {Quote(group.Id)} appears twice"));
        }

        ReadTexts(root, "clusterSettings", state.ClusterSettings!);
        foreach (JsonElement item in Items(root, "acls"))
        {
            state.Acls.Add(new SavedAcl(
                Code(item, "resourceType", 2, 7), Text(item, "resourceName"), Code(item, "patternType", 3, 4), Text(item, "principal"), Text(item, "host"),
                Code(item, "operation", 2, 15), Code(item, "permissionType", 2, 3)));
        }

        foreach (JsonElement item in Items(root, "quotas"))
        {
            var quota = new SavedQuota(
                Text(item, "key"),
                Member(item, "value", JsonValueKind.Number).TryGetDouble(out double value) && double.IsFinite(value) ? value : throw Invalid("a quota is too large"));
            ReadTexts(item, "entity", quota.Entity, allowsNull: true);
            state.Quotas.Add(quota);
        }

        foreach (JsonElement item in Items(root, "credentials"))
        {
            state.Credentials.Add(new SavedCredential(
                Text(item, "user"), Code(item, "mechanism", 1, 2), (int)Number(item, "iterations", 1, int.MaxValue), Bytes(item, "salt"), Bytes(item, "storedKey"), Bytes(item, "serverKey")));
        }

        foreach (JsonElement item in Items(root, "committedProducers"))
        {
            state.CommittedProducers.Add(item.ValueKind == JsonValueKind.Number && item.TryGetInt64(out long id) ? id : throw Invalid("committedProducers must have whole numbers"));
        }

        return state;
    }

    private static SavedTopic ReadTopic(JsonElement json)
    {
        var topic = new SavedTopic(Text(json, "name"), (int)Number(json, "replicationFactor", 1, short.MaxValue));
        if (!IsTopicName(topic.Name))
        {
            throw Invalid($"{Quote(topic.Name)} is not a name for a topic of a state");
        }

        ReadTexts(json, "settings", topic.Settings!);
        foreach (JsonElement item in Items(json, "partitions"))
        {
            var partition = new SavedPartition { Start = Number(item, "start", 0, MaxOffset) };
            partition.End = Number(item, "end", partition.Start, MaxOffset);
            foreach (JsonElement segment in Items(item, "segments"))
            {
                long min = partition.Segments is [.., var last] ? last.BaseOffset + 1 : 0;
                partition.Segments.Add(new SavedSegment(Number(segment, "baseOffset", min, partition.End), Number(segment, "length", 0, int.MaxValue)));
            }

            topic.Partitions.Add(partition);
        }

        return topic.Partitions.Count > 0 ? topic : throw Invalid($"the topic {topic.Name} has no partitions");
    }

    private static bool IsTopicName(string name)
    {
        foreach (char letter in name)
        {
            if (!char.IsAsciiLetterOrDigit(letter) && letter is not ('.' or '_' or '-'))
            {
                return false;
            }
        }

        return name is { Length: > 0 and < 250 } and not ("." or ".." or "__consumer_offsets" or "__transaction_state" or "__share_group_state" or "__cluster_metadata");
    }

    private static SavedGroup ReadGroup(JsonElement json, Dictionary<string, SavedTopic> topics)
    {
        var group = new SavedGroup(Text(json, "id"), Text(json, "type") switch { "share" => true, "consumer" => false, _ => throw Invalid("a group's type must be consumer or share") });
        ReadTexts(json, "settings", group.Settings!);
        foreach (JsonElement item in Items(json, "positions"))
        {
            SavedTopic topic = topics.GetValueOrDefault(Text(item, "topic")) ?? throw Invalid($"the group {Quote(group.Id)} has a position in a topic that the state lacks");
            group.Positions.Add(new SavedPosition(
                topic.Name, (int)Number(item, "partition", 0, topic.Partitions.Count - 1), Number(item, "offset", long.MinValue, long.MaxValue), Text(item, "metadata")));
        }

        return group;
    }

    private static void ReadTexts(JsonElement parent, string name, Dictionary<string, string?> texts, bool allowsNull = false)
    {
        foreach (JsonProperty member in Member(parent, name, JsonValueKind.Object).EnumerateObject())
        {
            texts[Short(member.Name, name)] = member.Value.ValueKind == JsonValueKind.String ? Short(member.Value.GetString()!, name)
                : member.Value.ValueKind == JsonValueKind.Null && allowsNull ? null
                : throw Invalid($"the value of {Quote(member.Name)} must be a string");
        }
    }

    private static JsonElement.ArrayEnumerator Items(JsonElement parent, string name) => Member(parent, name, JsonValueKind.Array).EnumerateArray();

    private static string Text(JsonElement parent, string name) => Short(Member(parent, name, JsonValueKind.String).GetString()!, name);

    private static string Short(string text, string name) =>
        System.Text.Encoding.UTF8.GetByteCount(text) <= short.MaxValue ? text : throw Invalid($"{name} has a text of more than {short.MaxValue} bytes");

    private static byte[] Bytes(JsonElement parent, string name) =>
        Member(parent, name, JsonValueKind.String).TryGetBytesFromBase64(out byte[]? bytes) ? bytes : throw Invalid($"{name} must be base 64");

    private static sbyte Code(JsonElement parent, string name, sbyte min, sbyte max) => (sbyte)Number(parent, name, min, max);

    private static long Number(JsonElement parent, string name, long min, long max) =>
        Member(parent, name, JsonValueKind.Number).TryGetInt64(out long number) && number >= min && number <= max
            ? number
            : throw Invalid($"{name} must be a whole number from {min} to {max}");

    private static JsonElement Member(JsonElement parent, string name, JsonValueKind kind) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out JsonElement member) && member.ValueKind == kind
            ? member
            : throw Invalid($"{name} is missing or has the wrong type");

    private static StateFileException Invalid(string reason) => new($"state.json is invalid: {reason}.");
}
