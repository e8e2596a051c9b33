using Compat.Brokers.Clients;
using Compat.Web.Console.Clients;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>
/// A live member whose offsets stall while records wait. Libraries fetch and send heartbeats in their own threads, so only a commit
/// shows that the application works. A commit in any of its partitions counts, because a slow application takes them in turn.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Partition">The partition that has waited longest.</param>
/// <param name="Offset">Its first uncommitted record.</param>
/// <param name="SinceMs">Since when that has waited without any progress of the member.</param>
/// <param name="HasCommit">Whether the group has an offset there. If not, it may read without commits on purpose.</param>
internal sealed record Stall(Member Member, TopicPartition Partition, long Offset, long SinceMs, bool HasCommit)
{
    /// <summary>Twice the default commit interval of Kafka Streams.</summary>
    public const long MinMs = 60_000;

    private const long MaxMs = 30 * 60_000;

    /// <summary>How long an offset may stay unchanged: twice its usual interval, within limits.</summary>
    public static long PatienceMs(OffsetReport? stored, long minMs) => Math.Clamp(2L * (stored?.IntervalMs ?? 0), minMs, MaxMs);

    public static Stall? Find(GroupEvidence evidence, Member member)
    {
        OffsetReport? last = evidence.LastMoved(member.Report.Holds);
        bool lacksHistory = evidence.Group.IsShare || last is { MovedMs: < 0 };
        if (lacksHistory || member.Status is not (MemberStatus.Reading or MemberStatus.NotFetching))
        {
            return null;
        }

        long assignedMs = Math.Max(member.Report.JoinedMs, evidence.Report.RebalancesMs.LastOrDefault());
        long progressMs = Math.Max(assignedMs, last?.MovedMs ?? 0);
        long patienceMs = PatienceMs(last, MinMs);
        return GroupEvidence.Flatten(member.Report.Holds)
            .Where(partition => evidence.Group.Includes(partition.Topic) && !Frameworks.IsRetryTopic(partition.Topic))
            .Select(partition => FindWaiting(evidence, member, partition))
            .OfType<Stall>()
            .Select(stall => stall with { SinceMs = Math.Max(stall.SinceMs, progressMs) })
            .Where(stall => evidence.NowMs - stall.SinceMs >= patienceMs)
            .OrderByDescending(stall => stall.HasCommit)
            .ThenBy(stall => stall.SinceMs)
            .FirstOrDefault();
    }

    private static Stall? FindWaiting(GroupEvidence evidence, Member member, TopicPartition partition)
    {
        PositionReport? fetched = member.Activity?.Positions.GetValueOrDefault(MemberActivity.KeyOf(partition.Topic, partition.Partition));
        if (evidence.OffsetOf(partition) is not { } stored)
        {
            bool hasRecords = fetched is not null && fetched.Offset > fetched.FirstOffset;
            return hasRecords ? new Stall(member, partition, fetched!.FirstOffset, member.Activity!.DeliveredMs, HasCommit: false) : null;
        }

        if (evidence.Backlogs.After(stored) is not { Next: >= 0 } backlog)
        {
            return null;
        }

        long arrivedMs = backlog.ArrivedMs >= 0 ? backlog.ArrivedMs : evidence.NowMs;
        if (fetched?.Offset > backlog.Next && member.Activity!.DeliveredMs > 0)
        {
            arrivedMs = Math.Min(arrivedMs, member.Activity.DeliveredMs);
        }
        else if (Frameworks.IsStreams(member.Report.ClientId))
        {
            // Streams pauses its inputs while it restores its stores.
            return null;
        }

        return new Stall(member, partition, backlog.Next, arrivedMs, HasCommit: true);
    }
}
