using Compat.Client.Admin;

namespace Compat.Brokers.Views;

/// <summary>The groups, transactions and clients of the whole cluster, each as the broker that owns it has reported it.</summary>
/// <param name="Groups">The groups of every type, ordered by id.</param>
/// <param name="Transactions">The transactional ids, ordered.</param>
/// <param name="Clients">The connections to the brokers, ordered by client id. Those between brokers are included.</param>
/// <param name="Unanswered">The brokers whose part is missing or incomplete.</param>
public sealed record ClusterOverview(
    IReadOnlyList<GroupView> Groups, IReadOnlyList<TransactionView> Transactions, IReadOnlyList<ClientView> Clients, IReadOnlyList<UnansweredBroker> Unanswered);

/// <summary>A transactional id and the state of its transaction.</summary>
public sealed record TransactionView(string Id, long ProducerId, string State, int Coordinator);

/// <summary>One connection to a broker. The client chose its id and software, so they are untrusted text.</summary>
public sealed record ClientView(string ClientId, string SoftwareName, string SoftwareVersion, string Host, int Port, string Principal, int Broker);

/// <summary>A broker that did not answer completely, with the first reason.</summary>
public sealed record UnansweredBroker(int Id, string Reason)
{
    /// <summary>Whether <see cref="GroupReports"/> still has some of its groups.</summary>
    public bool HasSomeGroups { get; init; }
}
