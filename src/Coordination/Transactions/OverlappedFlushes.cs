using Compat.Log;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Coordination.Transactions;

/// <summary>
/// Lets the only broker flush a transaction's partitions together with the coordinator's log: the records with the added partitions, and
/// the markers with the decision. A power failure can keep either half, and <see cref="TransactionState.LogEnds"/> lets the coordinator
/// tell which.
/// </summary>
/// <param name="nodeId">node.id of this broker.</param>
/// <param name="findReplica">Finds a replica of this broker in any role.</param>
/// <param name="metadata">The cluster's metadata.</param>
public sealed class OverlappedFlushes(int nodeId, Func<TopicPartition, Partition?> findReplica, MetadataLoader metadata)
{
    // Each partition adds eight bytes to the coordinator's record, and saves less the more there are.
    private const int MaxPartitions = 1_000;

    /// <summary>
    /// The log level for the abort of a transaction that its coordinator lacks. With overlapped flushes, that is the ordinary result of a power
    /// failure before a write's acknowledgement.
    /// </summary>
    internal static LogLevel LevelOfRepair(OverlappedFlushes? overlap, TopicPartition partition) =>
        overlap?.FindFlushedLog(partition) is null ? LogLevel.Warning : LogLevel.Information;

    /// <summary>Whether the transactions of a partition of the coordinator may overlap their flushes now.</summary>
    internal bool AppliesTo(int coordinatorPartition) => FindCoordinatorLog(coordinatorPartition) is not null;

    /// <summary>The present end of each partition; null if their flushes must follow those of the coordinator.</summary>
    internal Dictionary<TopicPartition, long>? FindEnds(IReadOnlyCollection<TopicPartition> partitions, int coordinatorPartition)
    {
        if (partitions.Count > MaxPartitions || FindCoordinatorLog(coordinatorPartition) is not { } coordinator)
        {
            return null;
        }

        Dictionary<TopicPartition, long> ends = new(partitions.Count);
        foreach (TopicPartition partition in partitions)
        {
            // Another directory could be offline at the next start, and hide the only marker.
            if (FindFlushedLog(partition) is not { } log || !ParentOf(log).SequenceEqual(ParentOf(coordinator)))
            {
                return null;
            }

            ends[partition] = log.LogEndOffset;
        }

        return ends;

        static ReadOnlySpan<char> ParentOf(PartitionLog log) => Path.GetDirectoryName(log.DirectoryPath.AsSpan());
    }

    /// <summary>Searches the partitions of an open transaction for a commit marker. False if one of them cannot be read now.</summary>
    /// <param name="open">The transaction.</param>
    /// <param name="markerEpoch">The producer epoch of a marker; null if there is none.</param>
    internal bool TryFindCommit(TransactionState open, out short? markerEpoch)
    {
        bool isComplete = true;
        foreach ((TopicPartition partition, long start) in open.LogEnds!)
        {
            isComplete &= TryFindCommit(open, partition, start, out markerEpoch);
            if (markerEpoch is not null)
            {
                return true;
            }
        }

        markerEpoch = null;
        return isComplete;
    }

    /// <summary>Whether a partition has an open transaction of the producer that began after the decision of an ending one.</summary>
    internal bool HasNextTransaction(TransactionState ending, TopicPartition partition) =>
        ending.LogEnds is { } ends
        && findReplica(partition)?.Log.FindProducer(ending.ProducerId)?.TransactionStartOffset >= ends[partition];

    /// <summary>Whether this broker should have a replica of a partition, but cannot use it now.</summary>
    internal bool IsUnavailable(TopicPartition partition) =>
        FindLog(partition) is null && metadata.Image.Topics.Partition(partition)?.Replicas.Contains(nodeId) == true;

    private bool TryFindCommit(TransactionState open, TopicPartition partition, long start, out short? markerEpoch)
    {
        markerEpoch = null;
        if (FindLog(partition) is not { } log)
        {
            return !IsUnavailable(partition);
        }

        if (log.LogEndOffset <= start || log.HasOpenTransaction(open.ProducerId))
        {
            return true;
        }

        try
        {
            markerEpoch = TransactionTraces.FindCommitEpoch(open, log.ReplayBatches(Math.Max(start, log.LogStartOffset)));
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private PartitionLog? FindCoordinatorLog(int partition) => FindFlushedLog(new TopicPartition(TopicName.TransactionState, partition));

    private PartitionLog? FindFlushedLog(TopicPartition partition) =>
        metadata.Image.Cluster.Brokers.Count == 1 && FindLog(partition) is { Config.FlushMessages: 1 } log ? log : null;

    private PartitionLog? FindLog(TopicPartition partition) => findReplica(partition) is { Log: { IsClosed: false, IsFailed: false } log } ? log : null;
}
