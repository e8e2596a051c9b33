using Compat.Brokers.Clients;
using Compat.Web.Console.Clients;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>
/// A live member whose offsets stall while records wait. Libraries fetch and send heartbeats in their own threads, so only a commit
/// shows that the application works. If it commits other partitions, <see cref="PartitionStall"/> decides.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The record that the member repeats, or else the first uncommitted one.</param>
/// <param name="SinceMs">Since when that has waited.</param>
/// <param name="HasCommit">Whether the group has an offset there. If not, it may read without commits on purpose.</param>
internal sealed record Stall(Member Member, TopicPartition Partition, long Offset, long SinceMs, bool HasCommit)
{
    /// <summary>Twice the default commit interval of Kafka Streams.</summary>
    public const long MinMs = 60_000;

    private const long MaxMs = 30 * 60_000;

    /// <summary>Libraries also fetch a record again after a pause or a rebalance.</summary>
    private const int MinRepeats = 3;

    /// <summary>Whether the member commits other partitions meanwhile.</summary>
    public bool OthersAdvance { get; init; }

    /// <summary>How often the member has gone back to the record; 0 unless that suggests retries.</summary>
    public long Repeats { get; init; }

    /// <summary>False if the member may read without commits on purpose.</summary>
    public bool IsTrouble => HasCommit || OthersAdvance;

    /// <summary>How long an offset may stay unchanged: twice its usual interval, within limits.</summary>
    public static long PatienceMs(OffsetReport? stored, long minMs) => Math.Clamp(2L * (stored?.IntervalMs ?? 0), minMs, MaxMs);

    public static PositionReport? PositionOf(Member member, TopicPartition partition) =>
        member.Activity?.Positions.GetValueOrDefault(MemberActivity.KeyOf(partition.Topic, partition.Partition));

    /// <summary>The member's stalled partitions, the most telling first.</summary>
    public static List<Stall> FindAll(GroupEvidence evidence, Member member)
    {
        OffsetReport? last = evidence.LastMoved(member.Report.Holds);
        bool lacksHistory = evidence.Group.IsShare || last is { MovedMs: < 0 };
        if (lacksHistory || member.Status is not (MemberStatus.Reading or MemberStatus.NotFetching))
        {
            return [];
        }

        long assignedMs = Math.Max(member.Report.JoinedMs, evidence.Report.RebalancesMs.LastOrDefault());
        long progressMs = Math.Max(assignedMs, last?.MovedMs ?? 0);
        long patienceMs = PatienceMs(last, MinMs);
        List<Stall> overdue = GroupEvidence.Flatten(member.Report.Holds)
            .Where(partition => evidence.Group.Includes(partition.Topic) && !Frameworks.IsRetryTopic(partition.Topic))
            .Select(partition => FindWaiting(evidence, member, partition))
            .OfType<Stall>()
            .Select(stall => WithRepeats(stall) with { SinceMs = Math.Max(stall.SinceMs, assignedMs) })
            .Where(stall => evidence.NowMs - stall.SinceMs >= patienceMs)
            .OrderByDescending(stall => stall.Repeats)
            .ThenByDescending(stall => stall.HasCommit)
            .ThenBy(stall => stall.SinceMs)
            .ToList();
        if (evidence.NowMs - progressMs < patienceMs)
        {
            return [.. PartitionStall.Select(evidence, member, overdue)];
        }

        // A member that never commits is healthy for as long as it gets new records of any partition.
        long deliveredMs = member.Activity?.DeliveredMs ?? 0;
        overdue.RemoveAll(stall => !stall.IsTrouble && evidence.NowMs - deliveredMs < patienceMs);
        return overdue.ConvertAll(stall => stall with { SinceMs = Math.Max(stall.SinceMs, progressMs) });
    }

    private static Stall WithRepeats(Stall stall)
    {
        PositionReport? fetched = PositionOf(stall.Member, stall.Partition);
        bool retries = fetched is { Repeats: >= MinRepeats } && fetched.RepeatedOffset >= stall.Offset;
        return retries ? stall with { Offset = fetched!.RepeatedOffset, Repeats = fetched.Repeats } : stall;
    }

    private static Stall? FindWaiting(GroupEvidence evidence, Member member, TopicPartition partition)
    {
        PositionReport? fetched = PositionOf(member, partition);
        long deliveredMs = fetched is { AdvancedAt: > 0 } ? fetched.AdvancedAt : member.Activity?.DeliveredMs ?? 0;
        if (evidence.OffsetOf(partition) is not { } stored)
        {
            bool hasRecords = fetched is not null && fetched.Offset > fetched.FirstOffset;
            return hasRecords ? new Stall(member, partition, fetched!.FirstOffset, deliveredMs, HasCommit: false) : null;
        }

        if (evidence.Backlogs.After(stored) is not { Next: >= 0 } backlog)
        {
            return null;
        }

        long arrivedMs = backlog.ArrivedMs >= 0 ? backlog.ArrivedMs : evidence.NowMs;
        if (fetched?.Offset > backlog.Next && deliveredMs > 0)
        {
            arrivedMs = Math.Min(arrivedMs, deliveredMs);
        }
        else if (Frameworks.IsStreams(member.Report.ClientId))
        {
            // Streams pauses its inputs while it restores its stores.
            return null;
        }

        return new Stall(member, partition, backlog.Next, Math.Max(arrivedMs, stored.MovedMs), HasCommit: true);
    }
}
