using System.Text.Json;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A group in a list, with the topics that the caller may describe.</summary>
internal sealed class GroupRow
{
    public GroupRow(GroupEntry entry, List<TopicReader> topics)
    {
        (Entry, Topics) = (entry, topics);
        foreach (TopicReader reader in topics)
        {
            Lag = GroupEntry.Sum(Lag, reader.Lag);
        }
    }

    public GroupEntry Entry { get; }

    public GroupReport Report => Entry.Report;

    public List<TopicReader> Topics { get; }

    public long? Lag { get; }

    public bool IsGrowing => Entry.IsGrowing && Lag > 0;
}

/// <summary><c>GET groups</c>.</summary>
internal static class GroupList
{
    private const int MaxTopicsPerRow = 10;
    private const int MaxBytes = 1_000_000;

    /// <summary>The groups that the caller may describe, by id. With a topic, only its readers and their lag in it.</summary>
    public static List<GroupRow> RowsOf(ConsoleCall call, GroupIndex index, string? topic = null, string? part = null)
    {
        Dictionary<string, bool> visible = [];
        bool MaySee(TopicReader reader) => visible.TryGetValue(reader.Topic, out bool may) ? may : visible[reader.Topic] = call.Caller.MayTopic(AclOperation.Describe, reader.Topic);
        bool Matches(GroupEntry group) => part is null || group.Report.Id.Contains(part, StringComparison.OrdinalIgnoreCase);
        return topic is not null
            ? index.ReadersOf(call, topic).FindAll(reader => Matches(reader.Entry)).ConvertAll(reader => new GroupRow(reader.Entry, [reader]))
            : index.Groups.FindAll(group => Matches(group) && call.Caller.MayGroup(AclOperation.Describe, group.Report.Id))
                .ConvertAll(group => new GroupRow(group, group.Topics.TrueForAll(MaySee) ? group.Topics : group.Topics.FindAll(MaySee)));
    }

    /// <summary>Sorts by id, type, state, members, lag or changed. A leading minus reverses the order.</summary>
    public static List<GroupRow> Sort(List<GroupRow> rows, string sort)
    {
        int sign = sort.StartsWith('-') ? -1 : 1;
        Comparison<GroupRow> compare = (sign < 0 ? sort[1..] : sort) switch
        {
            "id" or "name" => (left, right) => string.CompareOrdinal(left.Report.Id, right.Report.Id),
            "type" => (left, right) => string.CompareOrdinal(left.Report.Type, right.Report.Type),
            "state" => (left, right) => string.CompareOrdinal(left.Report.State, right.Report.State),
            "members" => (left, right) => left.Report.Members.Count.CompareTo(right.Report.Members.Count),
            "lag" => (left, right) => (left.Lag ?? -1).CompareTo(right.Lag ?? -1),
            "changed" => (left, right) => left.Entry.ChangedMs.CompareTo(right.Entry.ChangedMs),
            _ => throw ConsoleException.BadRequest($"sort must be id, type, state, members, lag or changed, with an optional minus, not {ConsoleException.Quote(sort)}."),
        };
        return sort == "id" ? rows : [.. rows.Order(Comparer<GroupRow>.Create((left, right) => sign * compare(left, right)))];
    }

    public static async Task ReplyAsync(ConsoleCall call)
    {
        string? topic = call.Query("topic");
        if (topic is not null)
        {
            call.Caller.DemandTopic(AclOperation.Describe, topic);
        }

        (int limit, int first, bool withOffsets) = (call.Limit(100), (int)(call.Number("after", 0, int.MaxValue) ?? call.Number("offset", 0, int.MaxValue) ?? 0), call.Flag("offsets"));
        GroupIndex index = await GroupIndex.ReadAsync(call);
        List<GroupRow> rows = Sort(RowsOf(call, index, topic, call.Query("q")), call.Query("sort") ?? "id");
        await call.ReplyAsync(json =>
        {
            int next = first;
            json.WriteStartArray("groups");
            for (; next < rows.Count && next - first < limit && json.BytesCommitted + json.BytesPending < MaxBytes; next++)
            {
                Write(json, rows[next], withOffsets);
            }

            json.WriteEndArray();
            json.WriteNumber("offset", first);
            json.WriteNumber("total", rows.Count);
            json.WriteString("after", next < rows.Count ? $"{next}" : null);
            json.WriteTexts("unanswered", index.Unanswered.Select(broker => $"The groups of broker {broker.Id} are missing: {broker.Reason}."));
        });
    }

    /// <summary>Writes a row as an object.</summary>
    public static void Write(Utf8JsonWriter json, GroupRow row, bool withOffsets = false)
    {
        json.WriteStartObject();
        json.WriteString("id", row.Report.Id);
        json.WriteString("type", row.Report.Type);
        json.WriteString("state", row.Report.State);
        json.WriteNumber("members", row.Report.Members.Count);
        json.WriteKnown("lag", row.Lag);
        json.WriteBoolean("growing", row.IsGrowing);
        json.WriteKnown("changed", row.Entry.ChangedMs > 0 ? row.Entry.ChangedMs : null);
        json.WriteNumber("topicCount", row.Topics.Count);
        json.WriteObjects("topics", row.Topics.Take(MaxTopicsPerRow), reader =>
        {
            json.WriteString("name", Words.Clip(reader.Topic));
            json.WriteKnown("lag", reader.Lag);
            if (withOffsets)
            {
                json.WriteObjects("offsets", reader.Offsets, offset =>
                {
                    json.WriteNumber("partition", offset.Partition);
                    json.WriteNumber("offset", offset.Offset);
                });
            }
        });
        json.WriteEndObject();
    }
}
