using Compat.Brokers.Clients;
using Compat.Brokers.Views;
using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>A partition that a group reads or has an offset for.</summary>
internal sealed class GroupPartition(string topic, int index)
{
    public string Topic => topic;

    public int Index => index;

    public TopicPartition Id => new(topic, index);

    /// <summary>Null if the group has stored no offset.</summary>
    public OffsetReport? Stored { get; set; }

    /// <summary>The committed offset or the share group's start offset; negative if there is none.</summary>
    public long Offset => Stored?.Offset ?? -1;

    /// <summary>One member, or several in a share group.</summary>
    public List<Member> Holders { get; } = [];

    /// <summary>A live holder if there is one.</summary>
    public Member? Holder => Holders.Find(member => !member.IsLost) ?? Holders.FirstOrDefault();

    /// <summary>The member that gets it when the rebalance ends, if that is known.</summary>
    public Member? Next { get; set; }
}

/// <summary>A group at one moment, with its members by partition.</summary>
internal sealed class GroupDetail
{
    /// <summary>A broker without a quorum does not know who coordinates the groups, so a group without a report may exist.</summary>
    public const string WithoutQuorum = "This broker has lost the controller quorum, so it cannot tell which groups exist.";

    private readonly Dictionary<string, GroupPartition?[]> _topics = [];
    private readonly TopicsImage _image;
    private readonly Func<string, bool> _includes;
    private Dictionary<string, Member>? _membersById;

    /// <param name="report">What the coordinator reports.</param>
    /// <param name="image">The topics.</param>
    /// <param name="includes">Whether a topic is wanted, and the caller may see it.</param>
    /// <param name="activityOf">What the brokers saw of a member's client.</param>
    /// <param name="nowMs">The time.</param>
    public GroupDetail(GroupReport report, TopicsImage image, Func<string, bool> includes, Func<MemberReport, MemberActivity?> activityOf, long nowMs)
    {
        (Report, _image, _includes, NowMs) = (report, image, includes, nowMs);
        Subscribed = [.. report.Topics];
        Members = [.. report.Members.OrderBy(member => member.Id, StringComparer.Ordinal).Select(member => new Member(member, activityOf(member), nowMs))];

        // Between the runs of a failing consumer, only its former members tell what the group reads.
        IEnumerable<string> formerTopics = report.Departures.SelectMany(departure => departure.Held).Select(held => held.Topic).Distinct();
        IEnumerable<string> topics = report.Topics.Count > 0 ? report.Topics : formerTopics;

        // The next member reads all partitions of these topics, also those without an offset.
        IEnumerable<string> committedTopics = Members.Count == 0 ? report.Offsets.Select(offset => offset.Topic) : [];
        foreach (string topic in topics.Union(committedTopics))
        {
            for (int index = 0; index < PartitionsOf(topic).Length; index++)
            {
                _ = Add(topic, index);
            }
        }

        report.Offsets.ForEach(offset => Add(offset.Topic, offset.Partition)?.Stored = offset);
        foreach (Member member in Members)
        {
            member.Report.Holds.ForEach(topic => topic.Indexes.ForEach(index =>
            {
                if (Add(topic.Topic, index) is { } held)
                {
                    held.Holders.Add(member);
                    member.Partitions++;
                }
            }));
            member.Report.Target.ForEach(topic => topic.Indexes.ForEach(index => Add(topic.Topic, index)?.Next = member));
        }
    }

    public GroupReport Report { get; }

    public string Id => Report.Id;

    public long NowMs { get; }

    public bool IsShare => Report.Type == GroupView.Share;

    /// <summary>Whether the filter has left out none of the group's topics.</summary>
    public bool IncludesAllTopics => _topics.Keys.All(_includes);

    public HashSet<string> Subscribed { get; }

    public List<Member> Members { get; }

    /// <summary>The partitions by topic and index.</summary>
    public List<GroupPartition> Partitions => [.. _topics.Keys.Order(StringComparer.Ordinal).SelectMany(topic => _topics[topic].OfType<GroupPartition>())];

    /// <summary>When the rebalance stops waiting; -1 if it has no deadline.</summary>
    public long RebalanceEndsMs
    {
        get
        {
            long last = Report.JoinEndsMs;
            if (!Report.IsInitialDelay && Members.FindAll(member => member.Duty is not null) is { Count: > 0 } awaited)
            {
                last = -1;
                awaited.ForEach(member => last = Math.Max(last, member.IsLost ? member.BlockedUntilMs : member.Report.StepEndsMs));
            }

            return last;
        }
    }

    /// <summary>What a rebalance waits for; null if there is none.</summary>
    public string? Rebalance
    {
        get
        {
            if (Report.State is "Stable" or "Empty" or "Dead")
            {
                return null;
            }

            string limit = RebalanceEndsMs is >= 0 and long endsMs ? $", for at most {Words.Duration(endsMs - NowMs)} more" : "";
            if (Report.IsInitialDelay)
            {
                return $"The first rebalance waits for further members{limit} (group.initial.rebalance.delay.ms).";
            }

            if (Report.State == "NotReady")
            {
                return "The group waits until its source topics and internal topics exist with matching partition counts.";
            }

            // The longest wait is for a member that is gone, and then for one that does more than send a heartbeat.
            Member? first = Members.Find(member => member is { Duty: not null, IsLost: true })
                ?? Members.Find(member => member is { Duty: not null, Report.StepEndsMs: >= 0 })
                ?? Members.Find(member => member.Duty is not null);
            return first is not null ? $"The rebalance waits for {Words.List(Members.FindAll(member => member.Duty == first.Duty).ConvertAll(member => member.Name))} to {first.Duty}{limit}."
                : Report.PendingMembers > 0 ? $"The rebalance waits for {Wording.Count(Report.PendingMembers, "new member")} to join{limit}."
                : "The rebalance waits for the next heartbeats.";
        }
    }

    /// <summary>The report of the group in the path. Throws status 403, 404 or 503.</summary>
    public static async Task<GroupReport> RequireAsync(ConsoleCall call, AclOperation operation)
    {
        string id = call.Path("group");
        call.Caller.DemandGroup(operation, id);
        return await FindAsync(call, id) ?? throw ConsoleException.Of(ErrorCode.GroupIdNotFound, $"There is no group {ConsoleException.Quote(id)}.");
    }

    /// <summary>A group's report; null if it does not exist. Throws status 503 if its coordinator does not answer.</summary>
    public static async Task<GroupReport?> FindAsync(ConsoleCall call, string id)
    {
        GroupReports reports = await call.Host.View.ReadGroupsAsync([id]);
        if (reports.Groups is [var report, ..])
        {
            return report;
        }

        if (reports.Unanswered is [var broker, ..])
        {
            string message = $"Broker {broker.Id} coordinates the group and did not answer: {broker.Reason}.";
            throw ConsoleException.Of(ErrorCode.CoordinatorNotAvailable, message);
        }

        return call.Host.IsIsolated ? throw ConsoleException.Of(ErrorCode.CoordinatorNotAvailable, WithoutQuorum) : null;
    }

    public bool Includes(string topic) => _includes(topic);

    public Member? FindMember(string? id)
    {
        _membersById ??= Members.ToDictionary(member => member.Report.Id);
        return _membersById.GetValueOrDefault(id ?? "");
    }

    public GroupPartition? Find(string topic, int index) => _topics.GetValueOrDefault(topic) is { } partitions && (uint)index < partitions.Length ? partitions[index] : null;

    /// <summary>Whether the group subscribes to a topic, or has an offset or a holder in it.</summary>
    public bool Reads(string topic) => Subscribed.Contains(topic) || _topics.GetValueOrDefault(topic)?.Any(partition => partition is not null) == true;

    private GroupPartition?[] PartitionsOf(string topic) => _topics.GetValueOrDefault(topic)
        ?? (_topics[topic] = _includes(topic) && _image.TryGet(topic, out TopicImage? known) ? new GroupPartition?[known.Partitions.Length] : []);

    // The leader of a classic group may assign partitions that do not exist.
    private GroupPartition? Add(string topic, int index) =>
        PartitionsOf(topic) is var partitions && (uint)index < partitions.Length ? partitions[index] ??= new GroupPartition(topic, index) : null;
}
