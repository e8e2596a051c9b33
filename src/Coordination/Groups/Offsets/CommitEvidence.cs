using Compat.Coordination.Logs;
using Compat.Log;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>
/// Finds out whether logs have reached the offsets of a commit. Only that tells an offset whose records are lost later from one that was
/// deliberately set beyond the end. The client's leader epoch cannot, because many clients send none or a stale one.
/// </summary>
internal static class CommitEvidence
{
    /// <summary>The committed end of each partition's log, in request order; null where it is unknown.</summary>
    public static ValueTask<LogPosition?[]> FindEndsAsync(OffsetCommitRequest request, ClusterLogs logs)
    {
        var ends = new LogPosition?[request.Topics.Sum(static topic => topic.Partitions.Count)];
        Dictionary<int, TopicPartition>? remote = null;
        int index = 0;
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in request.Topics)
        {
            foreach (OffsetCommitRequest.OffsetCommitRequestPartition commit in topic.Partitions)
            {
                ends[index] = logs.Replicas.TryGet(topic.TopicId, commit.PartitionIndex, out Partition? replica) ? FindLocalEnd(replica, commit) : null;
                if (ends[index] is null && commit.CommittedOffset > 0)
                {
                    remote ??= [];
                    remote[index] = new TopicPartition(topic.Name, commit.PartitionIndex);
                }

                index++;
            }
        }

        return remote is null ? new(ends) : new(AddRemoteEndsAsync(ends, remote, logs));
    }

    /// <summary>The position that the log is known to have reached at or below a new offset; null if there is none.</summary>
    public static LogPosition? Reached(OffsetCommitRequest.OffsetCommitRequestPartition commit, bool isMember, LogPosition? end, CommittedOffset? previous)
    {
        long offset = commit.CommittedOffset;
        LogPosition? confirmed = end is { Epoch: >= 0 } known && offset > 0 && offset <= known.Offset ? known with { Offset = offset } : null;

        // A consumer that has read a later epoch no longer depends on the earlier one, even if the leader does not confirm its offset.
        if (previous?.Reached is not { } earlier || commit.CommittedLeaderEpoch > earlier.Epoch)
        {
            return confirmed;
        }

        // A repeated commit still refers to the same records.
        if (offset == earlier.Offset)
        {
            return earlier;
        }

        if (confirmed is not null)
        {
            return confirmed;
        }

        // A consumer that has outlived the loss commits its old position, which is now beyond the end. That must not undo a repair.
        long formerEnd = earlier.Offset + previous.LostCount;
        if (end?.Epoch > earlier.Epoch && (offset == formerEnd || (isMember && offset > formerEnd)))
        {
            return earlier with { Offset = formerEnd };
        }

        // Consumers keep committing after their leader has lost power. That must not erase what is known.
        bool continuesEarlier = offset == previous.Offset || (end is null && offset >= earlier.Offset);
        return continuesEarlier ? earlier : null;
    }

    private static LogPosition? FindLocalEnd(Partition replica, OffsetCommitRequest.OffsetCommitRequestPartition commit)
    {
        // The epoch is read last, so that it covers both offsets.
        PartitionLog log = replica.Log;
        long highWatermark = log.HighWatermark;
        long endOffset = log.LogEndOffset;
        int epoch = log.EpochForOffset(long.MaxValue);
        if (commit.CommittedOffset <= highWatermark || (replica.IsSureToLead && !replica.IsHighWatermarkStale))
        {
            return new LogPosition(epoch, highWatermark);
        }

        // A follower learns the high watermark after the consumer. Asking the leader is unnecessary if both name the current epoch.
        bool hasSameRecord = commit.CommittedOffset <= endOffset && commit.CommittedLeaderEpoch == epoch && replica.LeaderEpoch == epoch;
        return hasSameRecord ? new LogPosition(epoch, commit.CommittedOffset) : null;
    }

    private static async Task<LogPosition?[]> AddRemoteEndsAsync(LogPosition?[] ends, Dictionary<int, TopicPartition> remote, ClusterLogs logs)
    {
        Dictionary<TopicPartition, LogPosition> found = await logs.FindRemoteEndsAsync(remote.Values).ConfigureAwait(false);
        foreach ((int index, TopicPartition partition) in remote)
        {
            ends[index] = found.TryGetValue(partition, out LogPosition end) ? end : null;
        }

        return ends;
    }
}
