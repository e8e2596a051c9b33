using Compat.Brokers.Views;
using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Broker;

/// <summary>The overview's problems of whole nodes: a lost quorum, fenced brokers, and brokers that do not report.</summary>
internal static class BrokerProblems
{
    public const string QuorumId = "quorum";

    /// <summary>The address of a broker's page, which is also the id of its problem.</summary>
    public static string LinkTo(int brokerId) => $"broker/{brokerId}";

    /// <summary>The brokers that do not answer while no controller can fence them; none while there is a quorum.</summary>
    public static async Task<List<UnansweredBroker>> FindUnreachableAsync(ConsoleCall call)
    {
        if (!call.Host.IsIsolated)
        {
            return [];
        }

        UnansweredBroker?[] brokers =
            await Task.WhenAll(call.Image.Cluster.Brokers.Keys.Select(id => call.Host.PingAsync(id, call.Aborted)));
        return [.. brokers.OfType<UnansweredBroker>()];
    }

    public static List<Problem> Find(ConsoleCall call, List<UnansweredBroker> unanswered)
    {
        bool seesCluster = call.Caller.MayCluster(AclOperation.Describe);
        List<Problem> problems = [];
        if (call.Host.IsIsolated)
        {
            // No topic can get a new leader, so the quorum is also the cause of what clients and groups suffer from a topic.
            IEnumerable<string> topics = call.Image.Topics.ByName.Keys.Select(topic => Problem.LinkTo("topics", topic));
            problems.Add(DescribeLostQuorum(call.Host.NodeId, seesCluster ? call.Host.VoterIds : []) with { Aliases = topics });
        }

        foreach (BrokerRegistration broker in call.Image.Cluster.Brokers.Values.OrderBy(broker => broker.Id))
        {
            if (broker.Fenced && seesCluster)
            {
                problems.Add(DescribeFenced(broker.Id));
            }
            else if (unanswered.Find(each => each.Id == broker.Id) is { } silent)
            {
                problems.Add(DescribeSilent(silent));
            }
        }

        return problems;
    }

    private static Problem DescribeLostQuorum(int self, IReadOnlyList<int> voters)
    {
        string majority = voters.Count switch
        {
            0 => "a majority of the controllers",
            1 => $"controller {voters[0]}",
            _ => $"at least {(voters.Count / 2) + 1} of the controllers {string.Join(", ", voters)}",
        };
        return new Problem(
            $"Broker {self} has lost the controller quorum. It cannot tell whether the controllers are down or it is cut off from them.",
            $"Run {majority}, and check the network. Without a quorum, no leader is elected and no topic can change.",
            "broker")
        {
            Severity = Severity.Outage,
            Code = "no-quorum",
            Id = QuorumId,
            Names = [NameOf(self)],
        };
    }

    private static Problem DescribeFenced(int id) => new(
        $"Broker {id} is down or does not reach the controller.",
        $"Start it, and read its log. If it is gone for good, run {ClusterHealth.RemoveCommand(id)}.",
        "broker")
    {
        Severity = Severity.Outage,
        Code = "broker-down",
        Id = LinkTo(id),
        Names = [NameOf(id)],
    };

    private static Problem DescribeSilent(UnansweredBroker broker) => new(
        $"Broker {broker.Id} did not report, so problems and totals may be missing: {broker.Reason}.",
        "If this lasts, read its log and check the network between the brokers.",
        "broker")
    {
        // A coordinator that is loading its groups does not report either.
        Severity = Severity.Hint,
        Code = "broker-silent",
        Id = LinkTo(broker.Id),
        Cause = QuorumId,
        Names = [NameOf(broker.Id)],
    };

    private static LinkedName NameOf(int id) => new($"Broker {id}", LinkTo(id));
}
