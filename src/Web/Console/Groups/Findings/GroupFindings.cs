using Compat.Brokers.Clients;
using Compat.Coordination.Groups.Common;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>The troubles that a group's history shows, and their sentences.</summary>
internal sealed class GroupFindings
{
    private const int MaxHangingPartitions = 10;


    private readonly GroupEvidence _evidence;
    private readonly Func<string, bool> _maySkipIn;
    private readonly PollTimeout? _timeout;
    private readonly CrashLoop? _runsWithoutCommits;

    /// <summary>Applies the rules, and gives stalled members their status.</summary>
    /// <param name="evidence">The group.</param>
    /// <param name="maySkipIn">Whether the caller may move the group's offsets in a topic.</param>
    public GroupFindings(GroupEvidence evidence, Func<string, bool> maySkipIn)
    {
        _evidence = evidence;
        _maySkipIn = maySkipIn;
        CrashLoops = CrashLoop.FindAll(evidence);
        _timeout = PollTimeout.Find(evidence);
        bool neverCommits = !evidence.Report.Offsets.Exists(stored => stored.Offset >= 0);
        if (neverCommits && _timeout is null && CrashLoops.TrueForAll(loop => loop.EndsCleanly))
        {
            _runsWithoutCommits = CrashLoops.FirstOrDefault();
            CrashLoops.Clear();
        }

        Stalls = [.. evidence.Group.Members.SelectMany(member => Stall.FindAll(evidence, member))];
        StalledPartitions = Stalls
            .Where(stall => stall.IsTrouble && (stall.OthersAdvance || stall.Repeats > 0))
            .DistinctBy(stall => stall.Partition)
            .ToDictionary(stall => stall.Partition);
        foreach (Stall stall in Stalls.Where(stall => stall.HasCommit && !stall.OthersAdvance))
        {
            stall.Member.MarkStalled(evidence.NowMs - stall.SinceMs);
        }
    }

    public GroupEvidence Evidence => _evidence;

    public List<CrashLoop> CrashLoops { get; }

    public List<Stall> Stalls { get; }

    /// <summary>The stalls whose cause is in their own partition.</summary>
    public Dictionary<TopicPartition, Stall> StalledPartitions { get; }

    private GroupDetail Group => _evidence.Group;

    /// <summary>The findings, with the actions that a caller may take.</summary>
    public static GroupFindings For(Caller caller, GroupEvidence evidence) => new(
        evidence,
        topic => caller.CanChange && caller.MayGroup(AclOperation.Read, evidence.Group.Id) && caller.MayTopic(AclOperation.Read, topic));

    /// <summary>A problem of this group. The message follows the group's name.</summary>
    public Problem Create(string code, string message, string remedy, params LinkedName[] names)
    {
        string name = Words.Clip(Group.Id);
        string link = Problem.LinkTo("groups", Group.Id);
        return new Problem($"{name}: {message}", remedy, link) { Code = code, Id = link, Names = [new(name, link), .. names] };
    }

    /// <summary>The finding that explains most. A poll timeout can cause a crash loop, and both cause rebalances.</summary>
    public Problem? FindProblem()
    {
        if (_timeout is { } timeout)
        {
            return Describe(timeout);
        }

        if (CrashLoops is [var loop, ..])
        {
            return Describe(loop);
        }

        if (_runsWithoutCommits is { } runs)
        {
            return DescribeRunsWithoutCommits(runs);
        }

        if (RebalanceLoop.Find(_evidence) is { } rebalances)
        {
            return Describe(rebalances);
        }

        if (InSteadyOrder(StalledPartitions.Values).FirstOrDefault() is { } stalled)
        {
            return DescribePartition(stalled);
        }

        if (Stalls.MaxBy(stall => stall.HasCommit) is { } first)
        {
            return Describe(first);
        }

        return DevelopmentHints.FindExpiredSession(this) ?? DevelopmentHints.FindMissingClose(this);
    }

    /// <summary>The records that the group does not get past.</summary>
    public List<StuckRecord> ListStuckRecords()
    {
        if (CrashLoops.Count > 0)
        {
            return CrashLoops.ConvertAll(ToStuckRecord);
        }

        IEnumerable<Stall> hanging = Stalls.Where(stall => stall.HasCommit).DistinctBy(stall => stall.Partition).Take(MaxHangingPartitions);
        return [.. InSteadyOrder(StalledPartitions.Count > 0 ? StalledPartitions.Values : hanging).Select(ToStuckRecord)];
    }

    /// <summary>What the broker can tell of the record that the consumer fails on, seen from one of the <see cref="CrashLoops"/>.</summary>
    public static string ExplainCause(CrashLoop loop) => loop.IsProven
        ? $"{Words.Place(loop.Partition, loop.Offset)} is the only record that waits for it."
        : "The broker cannot tell which record it fails on. That may be any uncommitted record, also a later one or one of another partition.";

    /// <summary>The sentence and the remedy for one of the <see cref="StalledPartitions"/>.</summary>
    public (string Message, string Remedy) Explain(Stall stall)
    {
        string others = stall.OthersAdvance ? ", while its other partitions advance" : "";
        string message = $"{stall.Member.Name} has been stuck at {Words.Place(stall.Partition, stall.Offset)} "
            + $"for {Since(stall.SinceMs)}{others}.";
        if (stall.Repeats == 0)
        {
            return (message, "Check whether the application has paused this partition, or its worker hangs. More consumers do not help.");
        }

        return ($"{message} It has fetched that record {stall.Repeats + 1} times.",
            "It probably fails on this record and retries without a limit. Read the consumer's log, then fix it or skip the record.");
    }

    /// <summary>Repeated records come first. Their counts overtake each other, so they do not decide the order.</summary>
    private static IEnumerable<Stall> InSteadyOrder(IEnumerable<Stall> stalls) => stalls
        .OrderByDescending(stall => stall.Repeats > 0)
        .ThenBy(stall => stall.Partition.Topic, StringComparer.Ordinal)
        .ThenBy(stall => stall.Partition.Partition);

    private StuckRecord ToStuckRecord(CrashLoop loop) => new(loop.Partition.Topic, loop.Partition.Partition, loop.Offset, SkipOf(loop));

    private StuckRecord ToStuckRecord(Stall stall) =>
        new(stall.Partition.Topic, stall.Partition.Partition, stall.Offset, SkipOf(stall));

    private ProblemAction? SkipOf(CrashLoop loop) => SkipOf(loop.Partition, loop.Offset);

    /// <summary>Only the group's next record can be skipped.</summary>
    private ProblemAction? SkipOf(Stall stall)
    {
        bool isNext = _evidence.Backlogs.After(_evidence.OffsetOf(stall.Partition))?.Next == stall.Offset;
        return isNext ? SkipOf(stall.Partition, stall.Offset) : null;
    }

    /// <summary>Null if the caller may not skip the record.</summary>
    private ProblemAction? SkipOf(TopicPartition partition, long offset)
    {
        string query = $"skip={offset}&topic={Uri.EscapeDataString(partition.Topic)}&partition={partition.Partition}";
        return _maySkipIn(partition.Topic) ? new("Skip the record…", $"{Problem.LinkTo("groups", Group.Id)}?{query}") : null;
    }

    /// <summary>Such as "worker stopped 5 times in the last 20 s".</summary>
    public string DescribeAttempts(CrashLoop loop) =>
        $"{NameOf(loop.Attempts[^1])} stopped {Times(loop.Attempts.Count)} in the last {Since(loop.Attempts[0].JoinedMs)}";

    public static string NameOf(DepartureReport departure) => departure.ClientId is "" ? "a consumer" : departure.ClientId;

    private string Times(int count)
    {
        bool isCut = Group.Report.Departures.Count == GroupHistory.MaxEvents || count == GroupHistory.MaxEvents;
        return isCut ? $"at least {count} times" : $"{count} times";
    }

    private string Since(long timeMs) => Words.Duration(Group.NowMs - timeMs);

    private LinkedName NameRecord(TopicPartition partition, long offset) => new(
        Words.Place(partition, offset),
        $"{Problem.LinkTo("topics", partition.Topic)}/{partition.Partition}/{offset}?group={Uri.EscapeDataString(Group.Id)}");

    private Problem Describe(CrashLoop loop)
    {
        List<LinkedName> records = CrashLoops.ConvertAll(each => NameRecord(each.Partition, each.Offset));
        string message = $"{DescribeAttempts(loop)} without committing {Words.List(records.ConvertAll(record => record.Text))}.";

        string remedy = $"{ExplainCause(loop)} Read the consumer's log, then fix the consumer or skip the record that it names.";
        bool commits = CrashLoops.Exists(each => each.HasCommit);
        if (!commits)
        {
            remedy += " A consumer that never commits looks the same.";
        }

        LinkedName[] named = [.. records.Where(record => message.Contains(record.Text, StringComparison.Ordinal))];
        return Create("crash-loop", message, remedy, named) with
        {
            Severity = commits ? Severity.Outage : Severity.Warning,
            Action = loop.IsProven ? SkipOf(loop) : null,
        };
    }

    private Problem DescribeRunsWithoutCommits(CrashLoop runs)
    {
        LinkedName record = NameRecord(runs.Partition, runs.Offset);
        string message = $"{DescribeAttempts(runs)} and never committed. The first record is {record.Text}.";
        const string Remedy = "That is normal for a consumer that reads everything at each start. "
            + "One that fails before its first commit and then closes looks the same, so read its log.";
        return Create("no-commits", message, Remedy, record) with { Severity = Severity.Hint };
    }

    private Problem DescribePartition(Stall stall)
    {
        (string message, string remedy) = Explain(stall);
        if (StalledPartitions.Count > 1)
        {
            message += $" The group is also stuck in {Wording.Count(StalledPartitions.Count - 1, "other partition")}.";
        }

        // Only retries point to the record itself.
        return Create("stalled", message, remedy, NamesOf(stall)) with { Action = stall.Repeats > 0 ? SkipOf(stall) : null };
    }

    private LinkedName[] NamesOf(Stall stall)
    {
        LinkedName record = NameRecord(stall.Partition, stall.Offset);
        return stall.Member.Activity is { } client ? [new(stall.Member.Name, Problem.LinkTo("clients", client.Link)), record] : [record];
    }

    private Problem Describe(Stall stall)
    {
        LinkedName record = NameRecord(stall.Partition, stall.Offset);
        string message = $"{stall.Member.Name} has committed no progress for {Since(stall.SinceMs)}, although {record.Text} waits.";
        string lookAlike = stall.HasCommit ? "a pause or a long batch" : "a consumer that never commits";
        string remedy = "Its library sends heartbeats, but the application may hang. Take a thread dump, or restart it. "
            + $"The broker cannot tell a hang from {lookAlike}.";
        return Create("stalled", message, remedy, NamesOf(stall)) with { Severity = stall.HasCommit ? Severity.Warning : Severity.Hint };
    }

    private Problem Describe(PollTimeout timeout)
    {
        string setting = $"max.poll.interval.ms={timeout.Last.PollIntervalMs}";
        string ago = Since(timeout.Last.LeftMs);
        string name = NameOf(timeout.Last);
        string message = timeout.Last.Cause switch
        {
            DepartureCauses.Left => $"{name} left the group {ago} ago and is still connected. It has probably exceeded {setting}.",
            DepartureCauses.Expired =>
                $"{name} lost its session {ago} ago and is still connected. It has probably exceeded {setting}, or its process is paused.",
            _ => $"{name} exceeded {setting} and lost its partitions {ago} ago.",
        };
        if (timeout.Count > 1)
        {
            message += $" That has happened {Times(timeout.Count)}.";
        }

        const string Code = "poll-timeout";
        const string Remedy = "Check whether it hangs. Otherwise process fewer records between polls, or raise max.poll.interval.ms.";
        if (CrashLoops is not [{ IsProven: true } loop])
        {
            return Create(Code, message, Remedy);
        }

        LinkedName record = NameRecord(loop.Partition, loop.Offset);
        message += $" It does not get past {record.Text}.";
        return Create(Code, message, Remedy, record) with { Severity = Severity.Outage, Action = SkipOf(loop) };
    }

    private Problem Describe(RebalanceLoop loop)
    {
        const string Code = "rebalance-loop";
        string often = $"{Times(loop.Count)} in the last {Since(loop.SinceMs)}";
        if (loop.Last is null)
        {
            return Create(
                Code,
                $"it has rebalanced {often} with the same members.",
                "Check whether a consumer keeps changing its subscription, or topics that match its pattern come and go.");
        }

        string start = $"it keeps rebalancing, because it lost a member {often}. The last was {NameOf(loop.Last)}";
        if (loop.Last.Cause == DepartureCauses.Expired)
        {
            const string Remedy = "Check whether its process is killed or paused, or raise session.timeout.ms.";
            return Create(Code, $"{start}, whose heartbeats stopped.", Remedy);
        }

        return Create(Code, $"{start}.", "Check why it restarts. Keep consumers open, or give them a group.instance.id.");
    }
}
