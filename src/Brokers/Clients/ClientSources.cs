using Compat.Brokers.Cluster;
using Compat.Brokers.Configuration;
using Compat.Brokers.Faults;
using Compat.Brokers.Requests;
using Compat.Coordination.Groups;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Clients;

/// <summary>The state of the broker that explains what happens to its clients.</summary>
internal sealed class ClientSources(int nodeId, PartitionLookup partitions, GroupCoordinator groups, DynamicBrokerConfig config, TimeProvider time)
{
    public int NodeId => nodeId;
    public PartitionLookup Partitions => partitions;
    public GroupCoordinator Groups => groups;
    public BrokerConfig Config => config.Current;
    public TimeProvider Time => time;

    public string? TopicOf(Uuid id) => partitions.Image.Topics.TryGet(id, out TopicImage? topic) ? topic.Name : null;

    /// <summary>This broker's replica of a partition; null if it has none.</summary>
    public Partition? FindReplica(string? topic, int index) => topic is not null && partitions.FindReplica(topic, index, out Partition? replica) == ErrorCode.None ? replica : null;

    /// <summary>What a request names; null if it is not decoded.</summary>
    public RequestNames? NamesOf(RequestContext context)
    {
        try
        {
            return (context.Request ?? (context.Kind as FaultyRequest)?.Request) is IRequest request ? new RequestNames(request, context.ApiVersion, TopicOf) : null;
        }
        catch (InvalidOperationException)
        {
            // A handler on another thread is removing the denied topics from it.
            return null;
        }
    }
}
