using Compat.Coordination.Groups.Common;
using Compat.Web.Console.Clients;
using Compat.Wire;
using static Compat.Wire.Messages.CountBacklogsResponse;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>Members keep leaving a partition without committing its next record.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The record.</param>
/// <param name="Attempts">The members that held the partition while the record waited.</param>
/// <param name="HasCommit">Whether the group has an offset there. If not, it may read without commits on purpose.</param>
internal sealed record CrashLoop(TopicPartition Partition, long Offset, List<DepartureReport> Attempts, bool HasCommit)
{
    public const int MinAttempts = 3;

    /// <summary>On a busy topic, a failing consumer also commits other partitions in each run. So that only delays the finding.</summary>
    private const int MinAttemptsWithProgress = 10;

    private const long MinQuietMs = 120_000;

    /// <summary>Whether every member closed in order, as a job does that has finished.</summary>
    public bool EndsCleanly => Attempts.TrueForAll(run => run.Cause is DepartureCauses.Left or DepartureCauses.Closed);

    /// <summary>The loops in the topics that the caller may see, the longest first.</summary>
    public static List<CrashLoop> FindAll(GroupEvidence evidence)
    {
        // A share group has no commit times, and gives a record up by itself.
        if (evidence.Group.IsShare)
        {
            return [];
        }

        Dictionary<TopicPartition, List<DepartureReport>> holders = [];
        foreach (DepartureReport departure in evidence.Report.Departures)
        {
            foreach (TopicPartition partition in GroupEvidence.Flatten(departure.Held))
            {
                holders.TryAdd(partition, []);
                holders[partition].Add(departure);
            }
        }

        return holders.Keys
            .Where(partition => evidence.Group.Includes(partition.Topic) && !Frameworks.IsRetryTopic(partition.Topic))
            .Select(partition => Find(evidence, partition, holders[partition]))
            .OfType<CrashLoop>()
            .OrderByDescending(loop => loop.Attempts.Count)
            .ToList();
    }

    private static CrashLoop? Find(GroupEvidence evidence, TopicPartition partition, List<DepartureReport> holders)
    {
        OffsetReport? stored = evidence.OffsetOf(partition);
        Backlog? backlog = stored is null ? evidence.Backlogs.Of(partition) : evidence.Backlogs.After(stored);
        if (holders.Count < MinAttempts || backlog is not { Next: >= 0 })
        {
            return null;
        }

        // A member that left before the record arrived says nothing about it.
        long arrivedMs = evidence.Activities.FirstDeliveryMs(holders, partition, backlog.Next) ?? long.MaxValue;
        if (backlog.ArrivedMs >= 0)
        {
            arrivedMs = Math.Min(arrivedMs, backlog.ArrivedMs);
        }

        // Each attempt begins after the last progress. In a rolling restart, all members that leave were there before the first one left.
        List<DepartureReport> attempts = holders.FindAll(each => each.LeftMs >= arrivedMs && each.JoinedMs >= (stored?.MovedMs ?? 0));
        if (attempts.Count < MinAttempts || attempts[^1].JoinedMs < attempts[0].LeftMs)
        {
            return null;
        }

        if (attempts.Count < MinAttemptsWithProgress && attempts.Count(each => !MayBeHealthy(evidence, each)) < MinAttempts)
        {
            return null;
        }

        bool continues = evidence.Continues(attempts[^2].LeftMs, attempts[^1].LeftMs, MinQuietMs);
        return continues ? new CrashLoop(partition, backlog.Next, attempts, HasCommit: stored is not null) : null;
    }

    /// <summary>A short run may commit other partitions and close before it reaches this one.</summary>
    private static bool MayBeHealthy(GroupEvidence evidence, DepartureReport run) =>
        run.Cause is DepartureCauses.Left or DepartureCauses.Closed && evidence.LastMoved(run.Held)?.MovedMs > run.JoinedMs;
}
