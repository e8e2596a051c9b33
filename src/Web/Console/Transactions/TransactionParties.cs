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
        List<ConnectionReport> connections = (await ClusterClients.ReadAsync(call, new ClientQuery { WithPositions = true })).Connections;
        GroupIndex index = await reading;
        var activities = new MemberActivities(connections);

        // An earlier producer with the same id may still be connected.
        Dictionary<string, ConnectionReport> producers = [];
        foreach (ConnectionReport connection in connections)
        {
            if (connection.TransactionalId is { } id && !(producers.GetValueOrDefault(id)?.OpenedAt > connection.OpenedAt))
            {
                producers[id] = connection;
            }
        }

        Dictionary<string, List<string>> readers = [];
        foreach (OpenTransaction transaction in transactions)
        {
            transaction.Client = producers.GetValueOrDefault(transaction.Id)?.Client;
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
}
