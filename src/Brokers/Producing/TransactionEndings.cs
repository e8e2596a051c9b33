using Compat.Brokers.Cluster;
using Compat.Coordination;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Brokers.Producing;

/// <summary>Appends the markers that end transactions to partitions that this broker leads.</summary>
/// <param name="partitions">The partitions.</param>
/// <param name="coordinators">The owners of internal topics. A coordinator appends the marker in order with its own records.</param>
/// <param name="timeout">How long a marker may take to be committed.</param>
internal sealed class TransactionEndings(PartitionLookup partitions, Func<CoordinatorList> coordinators, TimeSpan timeout)
{
    /// <summary>Appends a marker; completes when it is committed.</summary>
    public async Task<ErrorCode> AppendAsync(TopicPartition topicPartition, TransactionEnd end, CancellationToken cancellation)
    {
        ErrorCode found = partitions.Find(topicPartition.Topic, topicPartition.Partition, out Partition? partition);
        if (partition is null)
        {
            return found;
        }

        if (coordinators().OwnerOf(topicPartition.Topic) is { } owner)
        {
            return await owner.EndTransactionAsync(topicPartition.Partition, end);
        }

        AppendResult result = partition.EndTransaction(end);
        return result.ErrorCode == ErrorCode.None
            ? await partition.WaitUntilCommittedAsync(result.LastOffset + 1, result.LeaderEpoch, timeout, cancellation)
            : result.ErrorCode;
    }
}
