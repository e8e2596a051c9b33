using Compat.Client.Admin;

namespace Compat.Brokers.Views;

/// <summary>The groups, transactions and clients of the whole cluster, each as the broker that owns it has reported it.</summary>
/// <param name="Groups">The groups of every type, ordered by id.</param>
/// <param name="Transactions">The transactional ids, ordered.</param>
/// <param name="Unanswered">The brokers whose part is missing or incomplete.</param>
public sealed record ClusterOverview(IReadOnlyList<GroupView> Groups, IReadOnlyList<TransactionView> Transactions, IReadOnlyList<UnansweredBroker> Unanswered)
{
    /// <summary>The clients that are members of groups. Kafka's protocol has no request that lists a broker's other connections.</summary>
    public IEnumerable<ClientView> Clients => Groups
        .SelectMany(group => group.Members.Select(member => (member, group.Id)))
        .GroupBy(each => (each.member.ClientId, each.member.Host), each => each.Id)
        .Select(client => new ClientView(client.Key.ClientId, client.Key.Host, [.. client.Distinct()]));
}

/// <summary>A transactional id and the state of its transaction.</summary>
public sealed record TransactionView(string Id, long ProducerId, string State, int Coordinator);

/// <summary>The members with one client id on one host, and their groups.</summary>
public sealed record ClientView(string ClientId, string Host, IReadOnlyList<string> Groups);

/// <summary>A broker that did not answer completely, with the first reason.</summary>
public sealed record UnansweredBroker(int Id, string Reason);
