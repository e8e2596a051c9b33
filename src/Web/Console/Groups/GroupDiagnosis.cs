using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Problems;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>The rules that find a group's most important problem. They use no clock and send no request.</summary>
internal sealed class GroupDiagnosis(GroupEntry entry, GroupFindings findings, TopicsImage topics)
{
    private GroupDetail Group => findings.Evidence.Group;

    /// <summary>The coordinator's history also covers the time before the console's first reading.</summary>
    private long StateAgeMs => Group.NowMs - Group.Report.RebalancesMs.LastOrDefault(entry.StateSinceMs);

    private bool IsSettled => StateAgeMs >= ClientTroubles.SlowRebalanceMs;

    /// <summary>A cheap count of the signs that a group has a problem.</summary>
    public static int Suspicion(GroupEntry candidate, long nowMs)
    {
        GroupReport report = candidate.Report;
        bool[] signs =
        [
            candidate.IsGrowing,
            candidate.Lag > 0,
            report.Members.Count > 0,
            report.Departures.Count >= CrashLoop.MinAttempts,
            report.State is not ("Stable" or "Empty"),
            candidate.Lag > 0 && report.Offsets.Exists(offset => nowMs - offset.MovedMs >= Stall.MinMs),
            report.Members.Exists(member => member.HeardMs >= 0 && nowMs - member.HeardMs > ClientTroubles.SlowRebalanceMs),
        ];
        return signs.Count(sign => sign);
    }

    public Problem? FindProblem()
    {
        Problem? finding = findings.FindProblem();
        return finding is { Severity: not Severity.Hint } ? finding : FindInPresentState() ?? finding;
    }

    private Problem? FindInPresentState()
    {
        if (FindBlockedPartitions() is { } blocked)
        {
            return blocked;
        }

        // The other rules need a finished assignment.
        if (Group.Rebalance is { } rebalance)
        {
            const string Remedy =
                "A consumer takes part in a rebalance only when its application polls. Check whether it is busy or stopped.";
            const string TopicRemedy = "Create its source topics, and check the partition counts of topics that it joins.";
            string remedy = Group.Report.State == "NotReady" ? TopicRemedy : Remedy;
            return IsSettled && !Group.Report.IsInitialDelay ? findings.Create("slow-rebalance", rebalance, remedy) : null;
        }

        long lag = entry.Topics
            .Where(reader => Group.Includes(reader.Topic) && !Frameworks.IsRetryTopic(reader.Topic))
            .Sum(reader => reader.Lag ?? 0);
        return FindMissingTopics() ?? FindUnassignedPartitions() ?? FindGrowingLag(lag) ?? FindPausedMember(lag);
    }

    private static string NamesOf(List<GroupPartition> partitions) =>
        Words.List(partitions.ConvertAll(partition => $"{partition.Topic} {partition.Index}"));

    private Problem? FindBlockedPartitions()
    {
        if (Group.Members.Find(member => member.IsLost) is not { } lost)
        {
            return null;
        }

        List<GroupPartition> blocked =
            Group.Partitions.FindAll(each => each.Holders.Contains(lost) && each.Holders.TrueForAll(holder => holder.IsLost));
        if (blocked.Count == 0)
        {
            return null;
        }

        string verb = blocked.Count == 1 ? "is" : "are";
        string left = Words.Duration(lost.BlockedUntilMs - Group.NowMs);
        Problem problem = findings.Create(
            "blocked",
            $"{NamesOf(blocked)} {verb} blocked for {left} by {lost.Name}, which is {lost.Status.ToString().ToLowerInvariant()}.",
            "Wait for its session to expire, or start a new member if this broker replaces disconnected ones (group.disconnected.member.timeout.ms). "
            + "Close consumers before their process ends.");
        if (lost.Status == MemberStatus.Away)
        {
            const string Remedy = "Start it again with the same group.instance.id, or wait for its session to expire.";
            return problem with { Remedy = Remedy, Severity = Severity.Hint };
        }

        if (lost is { Status: MemberStatus.Silent, Activity: not null })
        {
            return problem with { Remedy = "Its connection is open. Check whether its process is paused, or no longer polls." };
        }

        bool isClosedStreams = lost.Status == MemberStatus.Disconnected
            && Group.Report.Type == GroupView.Classic
            && Frameworks.IsStreams(lost.Report.ClientId);
        return isClosedStreams ? problem with { Remedy = Frameworks.StreamsRemedy, Severity = Severity.Hint } : problem;
    }

    private Problem? FindPausedMember(long lag)
    {
        if (lag == 0 || Group.Members.Find(IsPaused) is not { } stuck)
        {
            return null;
        }

        Problem problem = findings.Create(
            "not-fetching",
            $"{stuck.Name} sends heartbeats, but no fetch for {Words.Duration(Group.NowMs - stuck.Activity!.FetchedMs)}.",
            "Check whether it is busy, paused or stopped in a debugger.");
        return problem with { Severity = Severity.Hint };
    }

    /// <summary>A slow consumer stops fetching while its buffer is full, but it still commits.</summary>
    private bool IsPaused(Member member)
    {
        if (member.Status != MemberStatus.NotFetching)
        {
            return false;
        }

        OffsetReport? last = findings.Evidence.LastMoved(member.Report.Holds);
        return last is null || Group.NowMs - last.MovedMs > Stall.PatienceMs(last, Member.NoFetchMs);
    }

    private Problem? FindMissingTopics()
    {
        List<string> missing = Group.Report.Topics.FindAll(topic => !topics.ByName.ContainsKey(topic) && Group.Includes(topic));
        if (StateAgeMs < ClientTroubles.CreationMs && Group.Members is [var first, ..])
        {
            missing.RemoveAll(topic => Frameworks.MayCreate(first.Report.ClientId, topic));
        }

        if (missing.Count == 0)
        {
            return null;
        }

        string verb = missing.Count == 1 ? "does" : "do";
        return findings.Create(
            "missing-topic",
            $"it subscribes to {Words.List(missing.ConvertAll(Words.Clip))}, which {verb} not exist.",
            "Create the topic, or correct its name in the consumer.");
    }

    private Problem? FindUnassignedPartitions()
    {
        if (!IsSettled || Group.Members.Count == 0 || Group.Report.Type == GroupView.Streams)
        {
            return null;
        }

        List<GroupPartition> unheld = Group.Partitions.FindAll(each => each.Holders.Count == 0 && Group.Subscribed.Contains(each.Topic));
        if (unheld.Count == 0)
        {
            return null;
        }

        return findings.Create(
            "unassigned",
            $"nobody holds {NamesOf(unheld)}.",
            "Consumers find new partitions when they refresh their metadata. Restart one to rebalance now.");
    }

    private Problem? FindGrowingLag(long lag)
    {
        if (!entry.IsGrowing || lag == 0)
        {
            return null;
        }

        const string Growing = "its lag keeps growing";
        if (Group.Members.Count == 0)
        {
            const string Remedy = "Start a consumer, or delete the group if it is no longer used.";
            return findings.Create("growing-lag", $"{Growing}, and it has no members.", Remedy);
        }

        if (Group.Report.Departures.Count(departure => Group.NowMs - departure.LeftMs < ClientTroubles.RecentMs) > 1)
        {
            return findings.Create("growing-lag", $"{Growing}, and its consumers keep stopping.", "Read their log.");
        }

        // The rates cover all topics, so they are only for callers who may see them all.
        if (entry.Trend is { IsFallingBehind: true } trend && Group.IncludesAllTopics)
        {
            return findings.Create(
                "growing-lag",
                $"{Growing}. It commits {trend.CommitRate:0.#} of the {trend.ArrivalRate:0.#} records that arrive each second.",
                "Make its consumers faster, or add consumers, up to one for each partition.");
        }

        return findings.Create("growing-lag", $"{Growing}.", "Check that its consumers commit. Add consumers, or make them faster.");
    }
}
