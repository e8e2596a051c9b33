using System.Collections.Immutable;
using Compat.Replication.Controller;

namespace Compat.Replication.Tests.Controller;

/// <summary>
/// Who leads, and when. Each replica is written as its states, and after a colon as its answer in the notation of <see cref="LogChoiceTests"/>.
/// Broker 1 has led last.
/// </summary>
public class SuccessionTests
{
    [Theory]
    [InlineData("all have answered", 0, "1 unclean", ": 1@0 30 30", ": 1@0 30 30")]
    [InlineData("the last leader waits for an absent replica", 2.9, "Grace", ": 1@0 30 30", "down")]
    [InlineData("but not for long", 3, "1 unclean", ": 1@0 30 30", "down")]
    [InlineData("it waits longer for a starting one", 29, "Grace", ": 1@0 30 30", "down starting")]
    [InlineData("and that ends too", 30, "1 unclean", ": 1@0 30 30", "down starting")]
    [InlineData("it does not wait for one that cannot answer", 0, "1 unclean", ": 1@0 30 30", "unable")]
    [InlineData("nor if it cannot answer itself", 0, "1 unclean", "unable", ": 1@0 40 40", "down")]
    [InlineData("a silent last leader is trusted", 3, "1 unclean", "", ": 1@0 40 40")]
    [InlineData("a damaged last leader waits for every replica", 999, "SilentReplica", ": 1@0 30 30 !", ": 1@0 30 30", "down")]
    [InlineData("even for one that cannot answer", 999, "SilentReplica", ": 1@0 30 30 !", "unable")]
    [InlineData("so do the others without the last leader", 999, "SilentReplica", "down", ": 1@0 30 30")]
    [InlineData("an accepted loss has the grace period", 0, "Grace", "down lossy", ": 1@0 20 20", ": 1@0 30 20")]
    [InlineData("and then takes the best log", 3, "3 unclean", "down lossy", ": 1@0 20 20", ": 1@0 30 20")]
    [InlineData("nobody has a log", 999, "NoLog", ": -1 -1 !", ": -1 -1 !")]
    [InlineData("an absent eligible replica is not passed over", 999, "WholeReplica", ": 1@0 30 30", "down eligible")]
    [InlineData("unless the loss is accepted", 3, "1 unclean", "lossy: 1@0 30 30", "down eligible")]
    [InlineData("nor is one without a heartbeat elected", 999, "WholeReplica", ": 1@0 30 30", "eligible unheard")]
    [InlineData("a crashed replica does not lead alone", 999, "SecondReplica", "down eligible", "eligible: 1@0 30 30")]
    [InlineData("nor beside one that was out of sync", 999, "SecondReplica", "down eligible", "eligible: 1@0 30 30", ": 1@0 20 20")]
    [InlineData("nor beside a damaged one", 999, "SecondReplica", "down eligible", "eligible: 1@0 30 30", "eligible: 1@0 30 30 !")]
    [InlineData("nor without answers", 999, "SecondReplica", "eligible", "eligible")]
    [InlineData("unless its topic allows unclean elections", 3, "2", "down eligible lossy", "eligible: 1@0 30 30")]
    [InlineData("or it has been in sync since", 3, "2", "down eligible", "eligible synced: 1@0 30 30")]
    [InlineData("or no other one is eligible", 3, "2", "down", "eligible: 1@0 30 30")]
    [InlineData("or the other one is damaged", 0, "2", "eligible: 1@0 30 30 !", "eligible: 1@0 30 30")]
    [InlineData("a majority waits a moment for the rest", 0, "Grace", "down eligible", "eligible: 1@0 20 20", "eligible: 1@0 30 30")]
    [InlineData("and then suffices", 3, "3", "down eligible", "eligible: 1@0 20 20", "eligible: 1@0 30 30")]
    [InlineData("a log that continues it wins", 0, "2 unclean", "eligible: 1@0 30 30", ": 1@0 31 30")]
    [InlineData("so does one that has deleted all of it", 0, "2", "eligible: 1@0 9 9", "eligible: 2@14 15 14")]
    [InlineData("a damaged one does not", 0, "1", "eligible: 1@0 30 30", ": 1@0 31 30 !")]
    [InlineData("unless it has committed more", 0, "2 unclean", "eligible: 1@0 30 30", ": 1@0 31 31 !")]
    [InlineData("a damaged eligible replica does not lead", 999, "Withdrawal", "eligible: 1@0 30 30 !", "down eligible")]
    public void A_leader_or_the_reason_to_wait(string rule, double seconds, string expected, params string[] replicas)
    {
        ImmutableArray<int> ids = [.. Enumerable.Range(1, replicas.Length)];
        var partition = new Vacancy(ids, Isr: [], With("eligible"), LastLeader: 1, Running: ids.RemoveRange(With("down")))
        {
            HasWholeReplica = !With("eligible").IsEmpty,
            AcceptsLoss = !With("lossy").IsEmpty,
            NeedsComparison = With("lossy").IsEmpty,
            Unheard = With("unheard"),
            Starting = With("starting"),
            Unable = With("unable"),
        };
        List<LogReport> reports = [.. With(":").Select(id => LogChoiceTests.Parse(id, replicas[id - 1].Split(": ")[1]))];
        reports.ForEach(report => report.Log.WasInSync = With("synced").Contains(report.BrokerId));

        Successor successor = Succession.Decide(partition, reports, TimeSpan.FromSeconds(seconds));

        string kind = successor.IsUnclean ? " unclean" : "";
        Assert.Equal((rule, expected), (rule, successor.Leader is { } leader ? $"{leader}{kind}" : $"{successor.Wait}"));

        ImmutableArray<int> With(string state) => [.. ids.Where(id => replicas[id - 1].Contains(state, StringComparison.Ordinal))];
    }

    [Theory]
    [InlineData("the leader has missed a deletion", 10L, "1@0 30 30", 0, "1@10 30 30", 10, true)]
    [InlineData("the other replica has no record left", 30L, "1@0 30 30", 0, "30 30", 30, true)]
    [InlineData("one that was out of sync proves it by its epochs", 10L, "1@0 30 30", 0, "1@10 20 20", 10, false)]
    [InlineData("and cannot without them", null, "1@0 30 30", 0, "20 20", 20, false)]
    [InlineData("unless it has the same end", 30L, "1@0 30 30", 0, "30 30", 30, false)]
    [InlineData("its offsets meant other records", null, "1@0 2@5 30 30", 0, "1@10 20 20", 10, true)]
    [InlineData("the leader has deleted more", null, "1@20 30 30", 20, "1@10 30 30", 10, true)]
    [InlineData("an earlier release cannot delete on request", null, "1@0 30 30", -1, "1@10 30 30", 10, true)]
    public void The_leader_starts_where_another_replica_does(
        string rule, long? expected, string leader, long leaderStart, string other, long deletedBelow, bool isOtherEligible)
    {
        var partition = new Vacancy([1, 2], Isr: [], isOtherEligible ? [1, 2] : [1], LastLeader: 1, Running: [1, 2]);
        List<LogReport> reports = [LogChoiceTests.Parse(1, leader), LogChoiceTests.Parse(2, other)];
        reports[0].Log.StartOffset = leaderStart;
        reports[1].Log.DeletedBelow = deletedBelow;

        Assert.Equal((rule, expected), (rule, Succession.FindMissedDeletion(partition, reports, leader: 1)));
    }
}
