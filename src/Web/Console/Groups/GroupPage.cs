using System.Text.Json;
using Compat.Brokers.Views;
using Compat.Coordination.Groups;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary><c>GET groups/G</c>: who holds which partition, and how far behind.</summary>
internal static class GroupPage
{
    private const int MaxMembers = 1000;
    private const int MaxHolders = 5;
    private const int MaxTopics = 1000;

    public static async Task ReplyAsync(ConsoleCall call)
    {
        (int limit, int first, string? only) = (call.Limit(1000), (int)(call.Number("after", 0, int.MaxValue) ?? call.Number("offset", 0, int.MaxValue) ?? 0), call.Query("topic"));
        GroupReport report = await GroupDetail.RequireAsync(call, AclOperation.Describe);
        MemberActivities activities = await MemberActivities.ReadAsync(call, [report]);
        bool isComplete = true;
        bool MaySee(string topic) => call.Caller.MayTopic(AclOperation.Describe, topic) || (isComplete = false);
        var group = new GroupDetail(report, call.Image.Topics, MaySee, member => activities.Of(report, member), call.NowMs);
        List<GroupPartition> all = group.Partitions;
        HashSet<TopicPartition> ids = [];
        all.ForEach(partition => ids.Add(partition.Id));
        PartitionEnds ends = await call.Host.View.FindEndsAsync(ids, prefersLeaders: true);
        long? lag = null;
        all.ForEach(partition => lag = GroupEntry.Sum(lag, GroupDetail.LagOf(partition.Stored, ends)));

        // The history is the lag in all topics, so it is only for callers who may see them all.
        LagHistory history = GroupIndex.HistoryOf(call);
        if (isComplete && lag is { } known)
        {
            history.Add(group.Id, group.NowMs, known, isWatched: true);
        }

        string? rebalance = group.Rebalance;
        List<GroupPartition> partitions = only is null ? all : all.FindAll(partition => partition.Topic == only);
        await call.ReplyAsync(json =>
        {
            json.WriteString("id", group.Id);
            json.WriteString("type", report.Type);
            json.WriteString("state", report.State);
            json.WriteString("protocol", Words.Clip(report.Protocol));
            json.WriteString("assignor", report.Assignor is "" ? null : Words.Clip(report.Assignor));
            json.WriteNumber("epoch", report.Epoch);
            json.WriteKnown("coordinator", call.Host.View.CoordinatorOf(group.Id));
            json.WriteNumber("now", group.NowMs);
            json.WriteKnown("lag", lag);
            json.WriteString("rebalance", rebalance);
            json.WriteKnown("rebalanceEnds", rebalance is null ? null : group.RebalanceEndsMs);
            WriteNames(json, "topics", all.Select(partition => partition.Topic).Distinct());
            WriteNames(json, "missingTopics", report.Topics.Where(topic => !call.Image.Topics.ByName.ContainsKey(topic) && call.Caller.MayTopic(AclOperation.Describe, topic)));
            json.WriteBoolean("mayMove", call.Caller.CanChange && call.Caller.MayGroup(AclOperation.Read, group.Id));
            json.WriteBoolean("mayDelete", call.Caller.CanChange && call.Caller.MayGroup(AclOperation.Delete, group.Id));
            json.WriteNumber("memberCount", group.Members.Count);

            // A list that is cut keeps the members that need attention.
            List<Member> members = group.Members.Count <= MaxMembers ? group.Members
                : [.. group.Members.FindAll(member => member.Status != "reading"), .. group.Members.FindAll(member => member.Status == "reading")];
            json.WriteObjects("members", members.Take(MaxMembers), member => Write(json, member));
            json.WriteNumber("offset", first);
            json.WriteNumber("partitionCount", partitions.Count);
            json.WriteObjects("partitions", partitions.Skip(first).Take(limit), partition => Write(json, group, partition, ends, isRebalancing: rebalance is not null));
            json.WriteString("after", (long)first + limit < partitions.Count ? $"{first + limit}" : null);
            json.WriteStartArray("history");
            if (isComplete)
            {
                history.Write(json, group.Id);
            }

            json.WriteEndArray();
        });
    }

    private static void WriteNames(Utf8JsonWriter json, string name, IEnumerable<string> topics) => json.WriteTexts(name, topics.Take(MaxTopics).Select(Words.Clip));

    private static void Write(Utf8JsonWriter json, Member member)
    {
        MemberReport report = member.Report;
        json.WriteString("id", KeyOf(member));
        json.WriteString("instanceId", report.InstanceId is null ? null : Words.Clip(report.InstanceId));
        json.WriteString("clientId", Words.Clip(report.ClientId));
        json.WriteString("host", report.Host.TrimStart('/'));
        json.WriteKnown("port", member.Activity?.Port);
        json.WriteString("software", member.Activity?.Software);
        json.WriteString("client", member.Activity?.Link);
        json.WriteKnown("lastHeartbeat", report.HeardMs);
        json.WriteKnown("lastFetch", member.Activity?.FetchedMs);
        json.WriteKnown("sessionEnds", report.SessionEndsMs);
        json.WriteString("status", member.Status);
        json.WriteBoolean("waitsForRecords", member.Activity?.WaitsForRecords == true);
        json.WriteNumber("partitions", member.Partitions);
        json.WriteString("note", member.Note);
        json.WriteKnown("blockedUntil", member.BlockedUntilMs);
    }

    private static void Write(Utf8JsonWriter json, GroupDetail group, GroupPartition partition, PartitionEnds ends, bool isRebalancing)
    {
        json.WriteString("topic", partition.Topic);
        json.WriteNumber("partition", partition.Index);
        json.WriteKnown("offset", partition.Offset);
        json.WriteKnown("committed", partition.Stored?.CommitMs);
        json.WriteKnown("end", ends.EndOf(partition.Id));
        json.WriteKnown("lag", GroupDetail.LagOf(partition.Stored, ends));
        json.WriteNumber("holderCount", partition.Holders.Count);
        json.WriteTexts("holders", partition.Holders.Where(holder => !holder.IsLost).Concat(partition.Holders.Where(holder => holder.IsLost)).Take(MaxHolders).Select(KeyOf));

        // Any live member of a share group reads the partition, and the group also assigns it to members that join.
        Member? shown = partition.Holder;
        json.WriteString("next", partition.Next is { } next && !group.IsShare && next != shown ? KeyOf(next) : null);
        json.WriteString("status", shown?.Status ?? (isRebalancing && group.Subscribed.Contains(partition.Topic) ? "rebalancing" : "no-holder"));
        json.WriteKnown("blockedUntil", shown?.BlockedUntilMs);
        json.WriteString("missing", partition.Offset == GroupCoordinator.UnavailableOffset ? "Its share coordinator did not answer."
            : ends.EndOf(partition.Id) is null ? "Its leader did not answer." : null);
    }

    /// <summary>A classic member's id is its client id, which may be very long, followed by a unique part.</summary>
    private static string KeyOf(Member member) => member.Report.Id is { Length: > 400 } id ? Words.Clip(id) + id[^36..] : member.Report.Id;
}
