using Compat.Brokers.Clients;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>
/// Finds partitions that stall while their member commits others. A slow application takes its partitions in turn, so waiting alone proves
/// nothing. The member must fetch the same record again and again, or keep up with newer records elsewhere.
/// </summary>
internal static class PartitionStall
{
    /// <summary>A partition keeps up if its next record is no older than this, or than two commit intervals.</summary>
    private const long FreshMs = 10_000;

    /// <summary>Selects from the partitions that have waited too long.</summary>
    public static IEnumerable<Stall> Select(GroupEvidence evidence, Member member, List<Stall> overdue)
    {
        List<OffsetReport> moving = GroupEvidence.Flatten(member.Report.Holds)
            .Select(evidence.OffsetOf)
            .OfType<OffsetReport>()
            .Where(stored => evidence.NowMs - stored.MovedMs < Stall.MinMs)
            .ToList();
        bool keepsUp = moving.Count > 0 && moving.TrueForAll(stored => KeepsUp(evidence, stored));
        long deliveredMs = moving.Select(stored => DeliveryOf(member, stored)).DefaultIfEmpty().Max();

        // An application may read one of its topics without commits.
        HashSet<string> committedTopics = [.. moving.Select(stored => stored.Topic)];
        return overdue
            .Where(stall => stall.HasCommit || committedTopics.Contains(stall.Partition.Topic))
            .Where(stall => stall.Repeats > 0 || (keepsUp && deliveredMs - stall.SinceMs >= Stall.MinMs / 2))
            .Select(stall => stall with { OthersAdvance = true });
    }

    /// <summary>When the member last got new records of a partition. If its fetches are unknown, its commit stands for them.</summary>
    private static long DeliveryOf(Member member, OffsetReport stored)
    {
        PositionReport? fetched = Stall.PositionOf(member, new TopicPartition(stored.Topic, stored.Partition));
        return fetched is { AdvancedAt: > 0 } ? fetched.AdvancedAt : stored.MovedMs;
    }

    private static bool KeepsUp(GroupEvidence evidence, OffsetReport stored)
    {
        // After several departures, the backlog has only the latest time at which its record can have arrived.
        bool isAgeKnown = evidence.Report.Departures.Count < CrashLoop.MinAttempts;
        return evidence.Backlogs.After(stored) is { } backlog
            && (backlog.Records == 0 || (isAgeKnown && evidence.NowMs - backlog.ArrivedMs <= Stall.PatienceMs(stored, FreshMs)));
    }
}
