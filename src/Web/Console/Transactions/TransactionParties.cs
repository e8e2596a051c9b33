using Compat.Brokers.Clients;
using Compat.Client.Admin;
using Compat.Replication.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Clients;
using Compat.Web.Console.Groups;
using static Compat.Wire.Messages.ReportGroupsResponse;

namespace Compat.Web.Console.Transactions;

/// <summary>Finds the client of each transaction, and the groups that wait for it.</summary>
internal sealed class TransactionParties(GroupIndexReader groupIndex)
{
    /// <summary>The most groups that a partition names.</summary>
    private const int MaxGroups = 10;

    public async Task AddAsync(ConsoleCall call, List<OpenTransaction> transactions)
    {
        Task<GroupIndex> reading = groupIndex.ReadAsync(call);
        ClusterClients clients = await ClusterClients.ReadAsync(call, new ClientQuery { WithPositions = true });
        GroupIndex index = await reading;
        var activities = new MemberActivities(clients.Connections);
        ILookup<string?, ConnectionReport> producers = clients.Connections.ToLookup(connection => connection.TransactionalId);
        Dictionary<string, List<string>> readers = [];
        foreach (OpenTransaction transaction in transactions)
        {
            // An earlier producer with the same id may still be connected.
            transaction.Client = producers[transaction.Id].MaxBy(connection => connection.OpenedAt)?.Client;
            transaction.IsDisconnected = clients.Unanswered.Count == 0 && HasDisconnected(transaction, producers[transaction.Id]);
            foreach (HeldPartition held in transaction.Partitions)
            {
                string topic = held.Partition.Topic;
                held.Groups = readers.GetValueOrDefault(topic) ?? (readers[topic] = FindReaders(topic));
            }
        }

        List<string> FindReaders(string topic) =>
            [.. index.ReadersOf(call, topic).Where(reader => MayReadCommitted(reader.Entry.Report)).Take(MaxGroups).Select(reader => reader.Group)];

        bool MayReadCommitted(GroupReport group) => group.Type == GroupView.Share
            ? call.Image.Configs.Of(new ConfigResource(ConfigResourceType.Group, group.Id)).GetValueOrDefault("share.isolation.level") == "read_committed"
            : group.Members.Count == 0 || group.Members.Exists(member => activities.Of(group, member)?.IsReadCommitted != false);
    }

    /// <summary>Connections that closed before the transaction began say nothing about its producer, which may be hidden from the caller.</summary>
    private static bool HasDisconnected(OpenTransaction transaction, IEnumerable<ConnectionReport> connections)
    {
        List<ConnectionReport> own = [.. connections.Where(connection => connection.Client.Id == transaction.Client?.Id)];
        return own.TrueForAll(connection => connection.ClosedAt > 0) && own.Exists(connection => connection.ClosedAt >= transaction.StartedMs);
    }
}
