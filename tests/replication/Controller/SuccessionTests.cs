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
    [InlineData("a flushed replica waits for the others after an outage", 0, "Grace", "down eligible", "eligible: 1@0 30 30")]
    [InlineData("and then leads without them", 3, "2", "down eligible", "eligible: 1@0 30 30")]
    [InlineData("also without its own answer", 3, "2", "down eligible", "eligible")]
    [InlineData("a log that continues it wins", 0, "2 unclean", "eligible: 1@0 30 30", ": 1@0 31 30")]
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
            Unheard = With("unheard"),
            Starting = With("starting"),
            Unable = With("unable"),
        };
        List<LogReport> reports = [.. With(":").Select(id => LogChoiceTests.Parse(id, replicas[id - 1].Split(": ")[1]))];

        Successor successor = Succession.Decide(partition, reports, TimeSpan.FromSeconds(seconds));

        string kind = successor.IsUnclean ? " unclean" : "";
        Assert.Equal((rule, expected), (rule, successor.Leader is { } leader ? $"{leader}{kind}" : $"{successor.Wait}"));

        ImmutableArray<int> With(string state) => [.. ids.Where(id => replicas[id - 1].Contains(state, StringComparison.Ordinal))];
    }
}
