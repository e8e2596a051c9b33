using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Groups;

/// <summary>What is wrong with groups, for the overview: at most one problem of each group.</summary>
internal static class GroupProblems
{
    /// <summary>Longer than the delay of a first rebalance and the interval between heartbeats.</summary>
    private const long SlowRebalanceMs = 6000;

    /// <summary>Of more active groups, those that look wrong in the index come first.</summary>
    private const int MaxExamined = 200;

    public static async Task<List<Problem>> FindAsync(ConsoleCall call)
    {
        GroupIndex index = await GroupIndex.ReadAsync(call);
        List<GroupEntry> groups = index.Groups.FindAll(group => (group.Report.Members.Count > 0 || group.IsGrowing) && call.Caller.MayGroup(AclOperation.Describe, group.Report.Id));
        if (groups.Count > MaxExamined)
        {
            bool IsSuspect(GroupEntry group) =>
                group.IsGrowing || group.Report.State != "Stable" || group.Report.Members.Exists(member => member.HeardMs >= 0 && index.ReadMs - member.HeardMs > SlowRebalanceMs);
            groups = [.. groups.Where(IsSuspect).Concat(groups.Where(group => !IsSuspect(group))).Take(MaxExamined)];
        }

        MemberActivities activities = await MemberActivities.ReadAsync(call, groups.ConvertAll(group => group.Report));

        // The index may be seconds old. Measured from now, every member would seem silent.
        return
        [
            .. groups.Select(group => Find(
                    group,
                    new GroupDetail(group.Report, call.Image.Topics, topic => call.Caller.MayTopic(AclOperation.Describe, topic), member => activities.Of(group.Report, member), index.ReadMs),
                    topic => call.Caller.MayTopic(AclOperation.Describe, topic),
                    topic => call.Image.Topics.ByName.ContainsKey(topic)))
                .OfType<Problem>().Take(Problem.Limit),
        ];
    }

    private static Problem? Find(GroupEntry entry, GroupDetail group, Func<string, bool> maySee, Func<string, bool> exists)
    {
        GroupReport report = group.Report;
        long? lag = new GroupRow(entry, entry.Topics.FindAll(reader => maySee(reader.Topic))).Lag;
        bool isSettled = group.NowMs - entry.StateSinceMs >= SlowRebalanceMs;
        if (group.Members.Find(member => member.IsLost) is { } lost && group.Partitions.FindAll(each => each.Holders.Contains(lost) && each.Holders.TrueForAll(holder => holder.IsLost)) is [_, ..] blocked)
        {
            return Of(
                $"{NamesOf(blocked)} {(blocked.Count == 1 ? "is" : "are")} blocked for {Words.Duration(lost.BlockedUntilMs - group.NowMs)} by {lost.Name}, which is {lost.Status}.",
                "Wait for its session to expire. Close consumers before their process ends, or lower the session timeout.");
        }

        if (group.Rebalance is { } rebalance)
        {
            return isSettled ? Of(rebalance, "A consumer takes part in a rebalance only when its application polls. Check whether it is busy or stopped.") : null;
        }

        if (lag > 0 && group.Members.Find(member => member.Status == "not-fetching") is { } stuck)
        {
            return Of($"{stuck.Name} sends heartbeats, but no fetch for {Words.Duration(group.NowMs - stuck.Activity!.FetchedMs)}.", "Check whether it is busy, paused or stopped in a debugger.");
        }

        if (report.Topics.FindAll(topic => !exists(topic) && maySee(topic)) is [_, ..] missing)
        {
            return Of($"it subscribes to {Words.List(missing.ConvertAll(Words.Clip))}, which {(missing.Count == 1 ? "does" : "do")} not exist.", "Create the topic, or correct its name in the consumer.");
        }

        if (isSettled && report.Type != GroupView.Streams && group.Partitions.FindAll(each => each.Holders.Count == 0 && group.Subscribed.Contains(each.Topic)) is [_, ..] unheld)
        {
            return Of($"nobody holds {NamesOf(unheld)}.", "Consumers find new partitions when they refresh their metadata. Restart one to rebalance now.");
        }

        return !entry.IsGrowing || !(lag > 0) ? null
            : report.Members.Count == 0 ? Of($"{Wording.Count(lag.Value, "record")} behind and growing, and it has no members.", "Start a consumer, or delete the group if it is no longer used.")
            : Of($"{Wording.Count(lag.Value, "record")} behind and growing.", "Check that its consumers commit. Add consumers, or make them faster.");

        Problem Of(string message, string remedy) => new($"{Words.Clip(group.Id)}: {message}", remedy, Problem.LinkTo("groups", group.Id));
    }

    private static string NamesOf(List<GroupPartition> partitions) => Words.List(partitions.ConvertAll(partition => $"{partition.Topic} {partition.Index}"));
}
