using Compat.Coordination.Connections;
using Compat.Wire;

namespace Compat.Brokers.Clients;

/// <summary>What the coordinators learn of the connection.</summary>
internal sealed partial class ConnectionActivity : IClientConnection
{
    public string Client
    {
        get
        {
            ClientIdentity client = Identify();

            // Some libraries state their software on only one of their connections.
            return $"{client.Host} {client.ClientId}";
        }
    }

    public long OpenedAt => connection.OpenedAt;

    public IReadOnlyCollection<TopicPartition> Assigned { get; set; } = [];

    public string? TransactionalId => _transactionalId;

    /// <summary>What its answered requests show.</summary>
    public ConnectionUse DescribeUse()
    {
        lock (this)
        {
            IEnumerable<TopicPartition> fetched =
                from topic in _topics?.Values.AsEnumerable() ?? []
                from partition in topic.Positions?.Keys.AsEnumerable() ?? []
                select new TopicPartition(topic.Name, partition);
            return new ConnectionUse(this, _group is null || _memberId is null ? null : (_group, _memberId), [.. fetched]);
        }
    }
}
