using Compat.Log;
using Compat.Log.Damage;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using ReplicaLog = Compat.Wire.Messages.DescribeReplicasResponse.ReplicaLog;

namespace Compat.Replication.Recovery;

/// <summary>Answers DescribeReplicas.</summary>
internal sealed class ReplicaReporter(
    int brokerId, Func<long> brokerEpoch, Func<MetadataImage> image, PartitionRegistry partitions, LogManager logs, ReplicaLosses losses, LogChecks checks)
{
    /// <summary>The limit of partitions in one request.</summary>
    public const int MaxPerRequest = 1_000;

    // Two replicas without a common epoch among these are compared by their last one.
    private const int MaxEpochs = 64;

    public DescribeReplicasResponse Describe(DescribeReplicasRequest request) => request.Partitions.Count > MaxPerRequest
        ? new DescribeReplicasResponse { ErrorCode = ErrorCode.InvalidRequest }
        : new DescribeReplicasResponse
        {
            BrokerEpoch = brokerEpoch(),
            Replicas = request.Partitions.ConvertAll(asked => Describe(new ReplicaId(asked.Topic, asked.Partition), asked.StartOffset, request.Verify)),
        };

    private ReplicaLog Describe(ReplicaId id, long startOffset, bool verify)
    {
        if (!partitions.TryGet(id.TopicId, id.Partition, out Partition? partition))
        {
            return DescribeMissing(id);
        }

        PartitionLog log = partition.Log;
        if (log.IsFailed || log.IsClosed || logs.DirectoryOf(partition.TopicPartition) is not { } directory)
        {
            return new ReplicaLog { ErrorCode = ErrorCode.KafkaStorageError };
        }

        if (startOffset > log.LogStartOffset)
        {
            partition.AdoptStartOffset(startOffset);
        }

        // The epoch is read first, because the log can grow until the replica has applied it.
        int leaderEpoch = partition.SettledLeaderEpoch;
        long end = log.LogEndOffset;
        OffsetGaps? verdict = verify ? checks.TakeVerdict(id) : null;
        return new ReplicaLog
        {
            LeaderEpoch = leaderEpoch,
            Directory = directory.DirectoryId,
            EndOffset = end,
            HighWatermark = log.HighWatermark,
            Epochs =
            [
                .. log.Epochs.Where(entry => entry.StartOffset < end).TakeLast(MaxEpochs)
                    .Select(entry => new DescribeReplicasResponse.EpochStart { Epoch = entry.Epoch, StartOffset = entry.StartOffset }),
            ],
            StartOffset = log.LogStartOffset,
            DeletedBelow = log.StoredStart.DeletedBelow,
            WasInSync = partition.WasInSync,
            IsVerified = verdict is not null,
            Gaps = verdict?.Ranges.ConvertAll(gap => new DescribeReplicasResponse.OffsetGap { FromOffset = gap.From, ToOffset = gap.To }) ?? [],
            MayLackRecords = losses.MayLackRecords(id),
            IsTolerated = losses.IsToleranceConfirmed(id, leaderEpoch),
            IsDamaged = losses.StateOf(id) is ReplicaState.Damaged or ReplicaState.Tolerated,
        };
    }

    private ReplicaLog DescribeMissing(ReplicaId id)
    {
        if (!image().Topics.TryGet(id.TopicId, out TopicImage? topic) || topic.Partition(id.Partition) is not { } state)
        {
            return new ReplicaLog { ErrorCode = ErrorCode.UnknownTopicOrPartition };
        }

        return partitions.IsReplaced(state.DirectoryOf(brokerId))
            ? new ReplicaLog { LeaderEpoch = state.LeaderEpoch, EndOffset = LogReport.NoLog, MayLackRecords = true }
            : new ReplicaLog { ErrorCode = ErrorCode.KafkaStorageError };
    }
}
