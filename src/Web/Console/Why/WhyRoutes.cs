using System.Text.Json;
using Compat.Brokers.Clients;
using Compat.Brokers.Views;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Groups;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Why;

/// <summary>Collects the facts for <see cref="Reasons"/>. The partition's leader answers, because only it knows the replicas and the locks of share groups.</summary>
internal static class WhyRoutes
{
    private const int MaxGroups = 10;
    private const int MaxGroupIdLength = 10_000;

    /// <summary>The leader may wait for a group coordinator, a transaction coordinator and the clients of a broker that hangs.</summary>
    private const int LeaderTimeoutMs = 10_000;

    public static void Add(RouteTable routes) => routes.Get("topics/{topic}/records/{partition}/{offset}/why", ReplyAsync);

    private static async Task ReplyAsync(ConsoleCall call)
    {
        TopicImage topic = call.Topic(AclOperation.Read);
        (int index, long offset, string? asked) = ((int)call.PathNumber("partition", 0, int.MaxValue), call.PathNumber("offset"), call.Query("group"));
        if (asked is not null)
        {
            call.Caller.DemandGroup(AclOperation.Describe, asked.Length <= MaxGroupIdLength ? asked : throw ConsoleException.BadRequest($"group may have at most {MaxGroupIdLength} characters."));
        }

        int leader = topic.Partition(index)?.Leader
            ?? throw ConsoleException.Of(ErrorCode.UnknownTopicOrPartition, $"The topic {ConsoleException.Quote(topic.Name)} has the partitions 0 to {topic.Partitions.Length - 1}.");
        if (leader >= 0 && leader != call.Host.NodeId)
        {
            await call.ForwardAsync(leader, LeaderTimeoutMs);
            return;
        }

        if (!call.Host.Partitions.TryGet(topic.Id, index, out Partition? partition) || !partition.IsLeader)
        {
            throw ConsoleException.Of(ErrorCode.LeaderNotAvailable, $"Partition {index} has no leader, so no consumer can read it. Start the broker that has it.");
        }

        RecordFacts record = RecordLookup.Read(partition, offset);
        await DescribeAsync(call, record.Transaction);
        List<string> ids = asked is not null ? [asked] : (await GroupIndex.ReadAsync(call)).ReadersOf(call, topic.Name) is var readers
            ? [.. readers.Where(reader => reader.Members > 0).Concat(readers.Where(reader => reader.Members == 0)).Select(reader => reader.Group)] : [];
        List<GroupFacts> groups = ids.Count == 0 ? [] : await ReadGroupsAsync(call, [.. ids.Take(MaxGroups)], partition, offset);
        long nowMs = call.NowMs;
        await call.ReplyAsync(json =>
        {
            json.WriteString("topic", topic.Name);
            json.WriteNumber("partition", index);
            json.WriteNumber("offset", offset);
            json.WriteNumber("now", nowMs);
            Write(json, record, asked is null ? null : groups[0], nowMs);
            if (record.Transaction is { } transaction)
            {
                Write(json, transaction);
            }

            if (asked is null)
            {
                json.WriteNumber("groupCount", ids.Count);
                json.WriteObjects("groups", groups, group => Write(json, record, group, nowMs));
            }
        });
    }

    private static async Task DescribeAsync(ConsoleCall call, TransactionFacts? transaction)
    {
        if (transaction is not null && await call.Host.View.FindTransactionAsync(transaction.ProducerId) is { } found
            && call.Caller.May(AclOperation.Describe, AclResourceType.TransactionalId, found.TransactionalId))
        {
            (transaction.Id, transaction.State) = (found.TransactionalId, found.TransactionState);
            (transaction.StartedMs, transaction.EndsMs) = (found.TransactionStartTimeMs, found.TransactionStartTimeMs + found.TransactionTimeoutMs);
            List<ConnectionReport> connections = (await ClusterClients.ReadAsync(call, new ClientQuery())).Connections.FindAll(each => each.TransactionalId == found.TransactionalId);
            ClientIdentity? client = (connections.Find(each => each.ClosedAt == 0) ?? connections.LastOrDefault())?.Client;
            (transaction.Client, transaction.ClientLink) = (client?.Name, client?.Id);
            transaction.IsClientGone = client is not null && connections.TrueForAll(each => each.ClosedAt > 0);
        }
    }

    private static async Task<List<GroupFacts>> ReadGroupsAsync(ConsoleCall call, List<string> ids, Partition partition, long offset)
    {
        BrokerView view = call.Host.View;
        GroupReports reports = await view.ReadGroupsAsync(ids);
        MemberActivities activities = await MemberActivities.ReadAsync(call, reports.Groups);
        long nowMs = call.NowMs;
        List<GroupFacts> groups = [];
        foreach (string id in ids)
        {
            GroupReport? report = reports.Groups.Find(group => group.Id == id);
            int coordinator = view.CoordinatorOf(id);
            var facts = new GroupFacts(id)
            {
                Detail = report is null ? null : new GroupDetail(report, call.Image.Topics, topic => topic == partition.TopicPartition.Topic, member => activities.Of(report, member), nowMs),
                Unavailable = reports.Unanswered.Find(broker => coordinator < 0 || broker.Id == coordinator) is { } broker ? $"Broker {broker.Id} coordinates the group and did not answer: {broker.Reason}." : null,
            };
            groups.Add(facts);
            if (facts.Detail is { IsShare: true })
            {
                (facts.Share, facts.Delivery) = (view.ConfigOfGroup(id).Share, await view.FindDeliveryAsync(id, partition, offset));
            }
        }

        return groups;
    }

    private static void Write(Utf8JsonWriter json, RecordFacts record, GroupFacts? group, long nowMs)
    {
        Reason reason = Reasons.Find(record, group, nowMs);
        json.WriteString("group", group?.Id);
        json.WriteString("reason", reason.Code);
        json.WriteString("message", reason.Message);
        json.WriteString("remedy", reason.Remedy);
        json.WriteKnown("until", reason.UntilMs);
        json.WriteString("setting", reason.Setting);
        json.WriteString("link", reason.Link);
        json.WriteKnown("behind", reason.BehindOffset);
        json.WriteString("member", reason.Member?.Report.Id);
        json.WriteString("client", reason.Member?.Activity?.Link);
        if (group is { Share: { } share, Delivery.Count: > 0 })
        {
            json.WriteNumber("deliveries", group.Delivery.Count);
            json.WriteNumber("deliveryLimit", share.Delivery.DeliveryCount);
        }
    }

    private static void Write(Utf8JsonWriter json, TransactionFacts transaction)
    {
        json.WriteStartObject("transaction");
        json.WriteString("id", transaction.Id);
        json.WriteString("producerId", $"{transaction.ProducerId}");
        json.WriteNumber("firstOffset", transaction.FirstOffset);
        json.WriteString("state", transaction.State);
        json.WriteKnown("started", transaction.StartedMs);
        json.WriteKnown("ends", transaction.EndsMs);
        json.WriteString("clientId", transaction.Client);
        json.WriteString("client", transaction.ClientLink);
        json.WriteEndObject();
    }
}
