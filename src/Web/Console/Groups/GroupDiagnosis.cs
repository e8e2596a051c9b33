using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;

namespace Compat.Web.Console.Groups;

/// <summary>The rules that find a group's most important problem. They use no clock and send no request.</summary>
internal sealed class GroupDiagnosis(GroupEntry entry, GroupDetail group, TopicsImage topics, Func<string, bool> maySee)
{
    /// <summary>Longer than the delay of a first rebalance and the interval between heartbeats.</summary>
    private const long SlowRebalanceMs = 6000;

    private bool IsSettled => group.NowMs - entry.StateSinceMs >= SlowRebalanceMs;

    /// <summary>A cheap guess whether a group has a problem.</summary>
    public static bool IsSuspect(GroupEntry candidate, long nowMs) =>
        candidate.IsGrowing
        || candidate.Report.State != "Stable"
        || candidate.Report.Members.Exists(member => member.HeardMs >= 0 && nowMs - member.HeardMs > SlowRebalanceMs);

    public Problem? FindProblem()
    {
        if (FindBlockedPartitions() is { } blocked)
        {
            return blocked;
        }

        // The other rules need a finished assignment.
        if (group.Rebalance is { } rebalance)
        {
            const string Remedy =
                "A consumer takes part in a rebalance only when its application polls. Check whether it is busy or stopped.";
            return IsSettled ? Create(rebalance, Remedy) : null;
        }

        long lag = entry.Topics.Where(reader => maySee(reader.Topic)).Sum(reader => reader.Lag ?? 0);
        return FindStuckMember(lag) ?? FindMissingTopics() ?? FindUnassignedPartitions() ?? FindGrowingLag(lag);
    }

    private static string NamesOf(List<GroupPartition> partitions) =>
        Words.List(partitions.ConvertAll(partition => $"{partition.Topic} {partition.Index}"));

    private Problem? FindBlockedPartitions()
    {
        if (group.Members.Find(member => member.IsLost) is not { } lost)
        {
            return null;
        }

        List<GroupPartition> blocked =
            group.Partitions.FindAll(each => each.Holders.Contains(lost) && each.Holders.TrueForAll(holder => holder.IsLost));
        if (blocked.Count == 0)
        {
            return null;
        }

        string verb = blocked.Count == 1 ? "is" : "are";
        string left = Words.Duration(lost.BlockedUntilMs - group.NowMs);
        return Create(
            $"{NamesOf(blocked)} {verb} blocked for {left} by {lost.Name}, which is {lost.Status.ToString().ToLowerInvariant()}.",
            "Wait for its session to expire. Close consumers before their process ends, or lower the session timeout.");
    }

    private Problem? FindStuckMember(long lag)
    {
        if (lag == 0 || group.Members.Find(member => member.Status == MemberStatus.NotFetching) is not { } stuck)
        {
            return null;
        }

        return Create(
            $"{stuck.Name} sends heartbeats, but no fetch for {Words.Duration(group.NowMs - stuck.Activity!.FetchedMs)}.",
            "Check whether it is busy, paused or stopped in a debugger.");
    }

    private Problem? FindMissingTopics()
    {
        List<string> missing = group.Report.Topics.FindAll(topic => !topics.ByName.ContainsKey(topic) && maySee(topic));
        if (missing.Count == 0)
        {
            return null;
        }

        string verb = missing.Count == 1 ? "does" : "do";
        return Create(
            $"it subscribes to {Words.List(missing.ConvertAll(Words.Clip))}, which {verb} not exist.",
            "Create the topic, or correct its name in the consumer.");
    }

    private Problem? FindUnassignedPartitions()
    {
        if (!IsSettled || group.Report.Type == GroupView.Streams)
        {
            return null;
        }

        List<GroupPartition> unheld = group.Partitions.FindAll(each => each.Holders.Count == 0 && group.Subscribed.Contains(each.Topic));
        if (unheld.Count == 0)
        {
            return null;
        }

        return Create(
            $"nobody holds {NamesOf(unheld)}.",
            "Consumers find new partitions when they refresh their metadata. Restart one to rebalance now.");
    }

    private Problem? FindGrowingLag(long lag)
    {
        if (!entry.IsGrowing || lag == 0)
        {
            return null;
        }

        string behind = $"{Wording.Count(lag, "record")} behind and growing";
        return group.Members.Count == 0
            ? Create($"{behind}, and it has no members.", "Start a consumer, or delete the group if it is no longer used.")
            : Create($"{behind}.", "Check that its consumers commit. Add consumers, or make them faster.");
    }

    private Problem Create(string message, string remedy) =>
        new($"{Words.Clip(group.Id)}: {message}", remedy, Problem.LinkTo("groups", group.Id));
}
