using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Web.Console.Api;
using Compat.Wire;
using Compat.Wire.Messages;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary><c>POST groups/G/offsets</c> and <c>DELETE groups/G</c>. Both need a group without members, as in Kafka.</summary>
internal static class GroupChanges
{
    private const int MaxShownPartitions = 1000;
    private const int LeaderTimeoutMs = 10_000;

    public static async Task MoveAsync(ConsoleCall call)
    {
        string id = call.Path("group");
        call.Caller.DemandGroup(AclOperation.Read, id);
        var move = new OffsetMove(call.Json);

        // A new group gets its first offsets this way, if the body names its topics.
        GroupReport report = call.Json.Items("topics").MoveNext()
            ? await GroupDetail.FindAsync(call, id) ?? new GroupReport { Id = id, Type = GroupView.Classic }
            : await GroupDetail.RequireAsync(call, AclOperation.Read);
        List<string> scope = [];
        List<Moved> rows = Select(call, report, scope);
        DemandNoMembers(call, report, "its offsets can be moved");

        List<TopicPartition> partitions = rows.ConvertAll(row => row.Id);
        Dictionary<TopicPartition, long> starts = await ListAsync(call, partitions, OffsetRequests.Earliest);
        Dictionary<TopicPartition, long> ends = await ListAsync(call, partitions, OffsetRequests.Latest);
        Dictionary<TopicPartition, long> times = move.TimeMs is { } timeMs ? await ListAsync(call, partitions, timeMs) : [];
        Dictionary<TopicPartition, long> offsets = [];
        (long again, long skipped) = (0, 0);
        foreach (Moved row in rows)
        {
            row.End = ends[row.Id];
            row.New = move.Resolve(row.Old, starts[row.Id], row.End, times.GetValueOrDefault(row.Id, -1), out string? note);
            row.Note = note;
            if (row.New >= 0)
            {
                offsets[row.Id] = row.New;
                long change = row.Old < 0 ? 0 : row.New - Math.Min(Math.Max(row.Old, starts[row.Id]), row.End);
                (again, skipped) = (again + Math.Max(0, -change), skipped + Math.Max(0, change));
            }
        }

        if (offsets.Count == 0)
        {
            throw ConsoleException.Conflict("The group has no offset to count from in these partitions. Choose another target.");
        }

        if (!call.DryRun)
        {
            await StoreAsync(call, report, rows.FindAll(row => row.New >= 0), offsets);
            GroupIndex.Invalidate(call);
        }

        string effect = (again > 0 ? $" It reads {Wording.Count(again, "record")} again." : "") + (skipped > 0 ? $" It skips {Wording.Count(skipped, "record")}." : "");
        await call.ReplyPlanAsync(
            $"{(report.State is "" ? "Create the group and move" : "Move")} {Words.Clip(id)} {move.Phrase} in {Wording.Count(offsets.Count, "partition")} of "
            + $"{Words.List([.. rows.Select(row => row.Id.Topic).Distinct()])}.{effect}",
            move.OptionsFor(report.Type) is { } target ? [.. CommandOf(call, report), "--reset-offsets", .. scope, .. target, "--execute"] : null,
            json =>
            {
                json.WriteNumber("partitionCount", rows.Count);
                json.WriteObjects("partitions", rows.Take(MaxShownPartitions), row => row.Write(json));
            });
    }

    public static async Task DeleteAsync(ConsoleCall call)
    {
        GroupReport report = await GroupDetail.RequireAsync(call, AclOperation.Delete);
        DemandNoMembers(call, report, "it can be deleted");
        if (!call.DryRun)
        {
            DeleteGroupsResponse response = await call.Client.SendAsync(Destination.Group(report.Id), new DeleteGroupsRequest { GroupsNames = [report.Id] }, call.Aborted);
            response.Results.ForEach(result => KafkaException.ThrowIfError(result.ErrorCode, "The group cannot be deleted", result.ErrorMessage));
            GroupIndex.Invalidate(call);
            GroupIndex.HistoryOf(call).Forget(report.Id);
        }

        List<OffsetReport> offsets = report.Offsets.FindAll(offset => call.Caller.MayTopic(AclOperation.Describe, offset.Topic));
        string topics = offsets.Count == 0 ? "" : $" with its offsets in {Wording.Count(offsets.Count, "partition")} of {Words.List([.. offsets.Select(offset => offset.Topic).Distinct()])}";
        await call.ReplyPlanAsync(
            $"Delete the group {Words.Clip(report.Id)}{topics}. A consumer that uses this id later starts where {(report.Type == GroupView.Share ? "share." : "")}auto.offset.reset says.",
            [.. CommandOf(call, report), "--delete"]);
    }

    private static string[] CommandOf(ConsoleCall call, GroupReport report) =>
        [$"kafka-{(report.Type == GroupView.Classic ? GroupView.Consumer : report.Type)}-groups", "--bootstrap-server", call.Bootstrap, "--group", report.Id];

    private static void DemandNoMembers(ConsoleCall call, GroupReport report, string purpose)
    {
        if (report.Members.Count == 0)
        {
            return;
        }

        long nowMs = call.NowMs;
        long lastMs = nowMs;
        report.Members.ForEach(member => lastMs = Math.Max(lastMs, member.SessionEndsMs));
        throw ConsoleException.Of(
            ErrorCode.NonEmptyGroup,
            $"The group has {Wording.Count(report.Members.Count, "member")}: {Words.List(report.Members.ConvertAll(member => $"{new Member(member, null, nowMs).Name} at {member.Host.TrimStart('/')}"))}. "
            + $"Its consumers must stop before {purpose}.{(lastMs > nowMs ? $" One that was killed leaves within {Words.Duration(lastMs - nowMs)}." : "")}");
    }

    /// <summary>The partitions of the body's topics, or those with an offset. Adds the tool's options for them to <paramref name="scope"/>.</summary>
    private static List<Moved> Select(ConsoleCall call, GroupReport report, List<string> scope)
    {
        Dictionary<TopicPartition, long> current = [];
        foreach (OffsetReport offset in report.Offsets.Where(offset => call.Image.Topics.ByName.ContainsKey(offset.Topic)))
        {
            current[new TopicPartition(offset.Topic, offset.Partition)] = offset.Offset;
        }

        HashSet<string> named = [];
        HashSet<int> indexes = [];
        foreach (JsonElement item in call.Json.Items("topics"))
        {
            named.Add(item.ValueKind == JsonValueKind.String ? item.GetString()! : throw ConsoleException.BadRequest("topics must be an array of names."));
        }

        foreach (JsonElement item in call.Json.Items("partitions"))
        {
            indexes.Add(named.Count == 1 ? (int)ConsoleCall.ParseNumber("A partition", item.ToString(), 0, int.MaxValue) : throw ConsoleException.BadRequest("partitions needs exactly one name in topics."));
        }

        List<Moved> rows = [];
        IEnumerable<string> topics = named.Count > 0 ? named
            : report.Offsets.Select(offset => offset.Topic).Distinct().Where(topic => call.Image.Topics.ByName.ContainsKey(topic) && call.Caller.MayTopic(AclOperation.Describe, topic));
        bool isStreams = report.Type == GroupView.Streams;
        foreach (string name in topics.Order(StringComparer.Ordinal))
        {
            // As the tool does, because repartition topics are purged, and what they held comes again from the inputs.
            if (isStreams && named.Count == 0 && name.StartsWith($"{report.Id}-", StringComparison.Ordinal)
                && (name.EndsWith("-repartition", StringComparison.Ordinal) || (name.EndsWith("-topic", StringComparison.Ordinal) && name.Contains("-subscription-", StringComparison.OrdinalIgnoreCase))))
            {
                continue;
            }

            int count = call.Topic(AclOperation.Read, name).Partitions.Length;
            int before = rows.Count;
            for (int index = 0; index < count; index++)
            {
                var partition = new TopicPartition(name, index);
                if (named.Count == 0 ? current.ContainsKey(partition) : indexes.Count == 0 || indexes.Contains(index))
                {
                    rows.Add(new Moved(partition, current.GetValueOrDefault(partition, -1)));
                }
            }

            if (rows.Count - before < indexes.Count)
            {
                throw ConsoleException.Of(ErrorCode.UnknownTopicOrPartition, $"The topic {ConsoleException.Quote(name)} has the partitions 0 to {count - 1}.");
            }

            scope.AddRange(named.Count == 0 ? [] : [isStreams ? "--input-topic" : "--topic", indexes.Count == 0 ? name : $"{name}:{string.Join(',', rows.ConvertAll(row => $"{row.Id.Partition}"))}"]);
        }

        scope.AddRange(named.Count > 0 ? [] : [isStreams ? "--all-input-topics" : "--all-topics"]);
        return rows.Count > 0 ? rows : throw ConsoleException.Conflict("""The group has no offsets yet. Name the topics to set them for, as in {"topics":["orders"]}.""");
    }

    private static async Task<Dictionary<TopicPartition, long>> ListAsync(ConsoleCall call, List<TopicPartition> partitions, long timestamp)
    {
        foreach (TopicPartition partition in partitions)
        {
            if (call.Image.Topics.Partition(partition) is { Leader: < 0 })
            {
                throw ConsoleException.Of(ErrorCode.LeaderNotAvailable, $"{partition} has no leader, so its offsets are unknown. Start its broker, or leave the topic out.");
            }
        }

        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(LeaderTimeoutMs), call.Host.Time);
        try
        {
            return await call.Client.RequireOffsetsAsync(partitions, timestamp, cancellation: deadline.Token);
        }
        catch (OperationCanceledException)
        {
            throw ConsoleException.Unavailable($"The leader of a partition did not answer within {Words.Duration(LeaderTimeoutMs)}. No offset was changed.");
        }
    }

    private static async Task StoreAsync(ConsoleCall call, GroupReport report, List<Moved> rows, Dictionary<TopicPartition, long> offsets)
    {
        try
        {
            if (report.Type != GroupView.Share)
            {
                await call.Client.CommitOffsetsAsync(report.Id, offsets, cancellation: call.Aborted);
                return;
            }

            AlterShareGroupOffsetsRequest request = OffsetRequests.AlterShareOffsets(report.Id, rows.ConvertAll(row => new OffsetView(row.Id, row.New, Lag: null)));
            AlterShareGroupOffsetsResponse response = await call.Client.SendAsync(Destination.Group(report.Id), request, call.Aborted);
            KafkaException.ThrowIfError(response.ErrorCode, "The offsets cannot be moved", response.ErrorMessage);
            response.Responses.ForEach(topic => topic.Partitions.ForEach(each => KafkaException.ThrowIfError(each.ErrorCode, $"{topic.TopicName}-{each.PartitionIndex}", each.ErrorMessage)));
        }
        catch (KafkaException e) when (e.Error is ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup)
        {
            throw ConsoleException.Of(ErrorCode.NonEmptyGroup, "A consumer has just joined the group. Its consumers must stop before its offsets can be moved.");
        }
    }

    private sealed class Moved(TopicPartition id, long old)
    {
        public TopicPartition Id => id;

        public long Old => old;

        public long New { get; set; }

        public long End { get; set; }

        public string? Note { get; set; }

        public void Write(Utf8JsonWriter json)
        {
            json.WriteString("topic", id.Topic);
            json.WriteNumber("partition", id.Partition);
            json.WriteKnown("old", old);
            json.WriteKnown("new", New);
            json.WriteKnown("lag", New < 0 ? null : End - New);
            json.WriteString("note", Note);
        }
    }
}
