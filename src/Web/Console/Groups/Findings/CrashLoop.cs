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

    /// <summary>
    /// Whether its record is the only one that the members can have failed on. Commits prove nothing more: a consumer takes its partitions
    /// in any order, and may handle further records before it commits.
    /// </summary>
    public bool IsProven { get; private init; }

    /// <summary>The loops in the topics that the caller may see, in the order of their names.</summary>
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

        List<CrashLoop> loops = holders.Keys
            .Where(partition => evidence.Group.Includes(partition.Topic) && !Frameworks.IsRetryTopic(partition.Topic))
            .Select(partition => Find(evidence, partition, holders[partition]))
            .OfType<CrashLoop>()
            .ToList();
        if (loops is [var only])
        {
            return [only with { IsProven = HasOneWaitingRecord(evidence, only) }];
        }

        return loops
            .OrderBy(loop => loop.Partition.Topic, StringComparer.Ordinal)
            .ThenBy(loop => loop.Partition.Partition)
            .ToList();
    }

    private static bool HasOneWaitingRecord(GroupEvidence evidence, CrashLoop loop)
    {
        List<TopicPartition> held = [.. loop.Attempts.SelectMany(run => GroupEvidence.Flatten(run.Held)).Distinct()];
        bool isComplete = held.Count < GroupHistory.MaxPartitions && held.TrueForAll(partition => evidence.Group.Includes(partition.Topic));

        // A run that has committed another record may have failed on its way there.
        return isComplete && !loop.Attempts[^1].HasProgressed
            && held.TrueForAll(partition => BacklogOf(evidence, partition)?.Records == (partition == loop.Partition ? 1 : 0));
    }

    private static Backlog? BacklogOf(GroupEvidence evidence, TopicPartition partition) =>
        evidence.OffsetOf(partition) is { } stored ? evidence.Backlogs.After(stored) : evidence.Backlogs.Of(partition);

    private static CrashLoop? Find(GroupEvidence evidence, TopicPartition partition, List<DepartureReport> holders)
    {
        OffsetReport? stored = evidence.OffsetOf(partition);
        Backlog? backlog = BacklogOf(evidence, partition);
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

        bool wasReached = stored?.MovedMs >= holders[0].JoinedMs;
        int telling = attempts.Count(run => !MayHaveEndedElsewhere(run, wasReached));

        // The partitions that only waited must not take the blame after a skip or a reset.
        bool isReset = evidence.Report.ResetMs >= attempts[^1].LeftMs;
        if ((attempts.Count < MinAttemptsWithProgress && telling < MinAttempts) || isReset)
        {
            return null;
        }

        bool continues = evidence.Continues(attempts[^2].LeftMs, attempts[^1].LeftMs, MinQuietMs);
        return continues ? new CrashLoop(partition, backlog.Next, attempts, HasCommit: stored is not null) : null;
    }

    /// <summary>A run that commits other partitions may close before it reaches this one, or fail before any run has reached it.</summary>
    private static bool MayHaveEndedElsewhere(DepartureReport run, bool wasReached)
    {
        bool hasClosed = run.Cause is DepartureCauses.Left or DepartureCauses.Closed;
        return (hasClosed || !wasReached) && run.HasProgressed;
    }
}
