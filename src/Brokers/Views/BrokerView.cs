using Compat.Coordination.Groups;
using Compat.Coordination.Transactions;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;

namespace Compat.Brokers.Views;

/// <summary>What a node knows of its cluster, topics, partitions, groups and transactions.</summary>
internal sealed class BrokerView(int nodeId, MetadataLoader metadata, PartitionRegistry partitions, GroupCoordinator groups, TransactionCoordinator transactions)
{
    /// <summary>Takes a snapshot.</summary>
    public async ValueTask<ClusterState> ReadAsync() => new(nodeId, metadata.Image, partitions, await groups.SnapshotAsync(), await transactions.CountAsync());
}
