using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Partitions;

/// <content>
/// A broker that is stopped or paused can miss that it was removed from a partition and added again. The other replicas kept no
/// tombstones for it in between, so it must complete that removal before it copies a compacted log.
/// </content>
public sealed partial class PartitionRegistry
{
    /// <summary>The partition, or its empty replacement; null if that cannot be created.</summary>
    private Partition? ReplaceIfLeftOver(Partition partition, PartitionRegistration registration)
    {
        if (!IsLeftOver(partition, registration))
        {
            return partition;
        }
        LogLeftOver(partition.TopicPartition);
        Remove(partition);
        return Add(partition.TopicPartition, partition.TopicId, registration, partition.Log.Config);
    }

    private bool IsLeftOver(Partition partition, PartitionRegistration registration)
    {
        int self = options.BrokerId;
        if (!partition.Log.Config.CleanupCompact || registration.AddedInEpoch(self) is not { } epoch)
        {
            return false;
        }
        bool mayLead = registration.Isr.Contains(self) || registration.EligibleLeaderReplicas.Contains(self) || registration.LastKnownElr.Contains(self);
        return !mayLead && partition.Log.PredatesAssignment(epoch);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The log of {Partition} is older than the reassignment that adds it here, and is copied again")]
    private partial void LogLeftOver(TopicPartition partition);
}
