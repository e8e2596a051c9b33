using Compat.Coordination.Groups.Records;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>
/// Offsets whose records are lost. The proof is a leader epoch that ends below an offset which the log had reached in it. New records and
/// restarts do not change that proof.
/// </summary>
internal sealed partial class CommittedOffsets
{
    /// <summary>Whether a request asks only for offsets that need no comparison with a log.</summary>
    public bool AreCurrent(OffsetFetchRequest.OffsetFetchRequestGroup request, ClusterLogs logs)
    {
        if (request.Topics is null)
        {
            return false;
        }

        foreach (OffsetFetchRequest.OffsetFetchRequestTopics topic in request.Topics)
        {
            foreach (int partition in topic.PartitionIndexes)
            {
                var key = new OffsetKey(request.GroupId, topic.Name, partition);
                bool isInDoubt = _offsets.Find(key) is { Reached: { } reached } offset && !logs.LeadsIn(offset.TopicId, partition, reached.Epoch);
                if (isInDoubt || _transactions.Contains(key))
                {
                    return false;
                }
            }
        }

        return true;
    }

    /// <summary>The highest offset that depends on each leader epoch, including open transactions.</summary>
    /// <param name="request">The partitions to consider; null for those of all groups.</param>
    public Dictionary<PartitionEpoch, long> FindReached(OffsetFetchRequest.OffsetFetchRequestGroup? request)
    {
        Dictionary<PartitionEpoch, long> highest = [];
        foreach ((OffsetKey key, CommittedOffset offset) in request is null ? _offsets.All.Concat(_transactions.All) : RequestedBy(request))
        {
            if (offset.Reached is { } reached)
            {
                PartitionEpoch epoch = EpochOf(key, offset, reached);
                highest[epoch] = Math.Max(reached.Offset, highest.GetValueOrDefault(epoch));
            }
        }

        return highest;
    }

    /// <summary>Moves offsets back to the first lost record. A null group means all groups.</summary>
    public List<RepairedOffset> Repair(string? groupId, Dictionary<PartitionEpoch, long> epochEnds, Turn turn)
    {
        List<RepairedOffset> repaired = [];
        foreach ((OffsetKey key, CommittedOffset offset) in OffsetsOf(groupId).ToArray())
        {
            // A new record would override the offset of an open transaction, so that transaction has to end first.
            if (FindLoss(key, offset, epochEnds) is not { } loss || _transactions.Contains(key))
            {
                continue;
            }

            var value = new OffsetCommitValue
            {
                Offset = loss.Offset,
                Metadata = offset.Metadata,
                CommitTimestamp = offset.CommitTimestampMs,
                ExpireTimestamp = offset.ExpireTimestampMs,
                TopicId = offset.TopicId,
                ReachedEpoch = loss.Epoch,
                LostCount = offset.Reached!.Value.Offset - loss.Offset,
            };
            if (turn.TryAppend(new OffsetCommitRecord(new OffsetCommitKey { Group = key.Group, Topic = key.Topic, Partition = key.Partition }, value)))
            {
                repaired.Add(new RepairedOffset(key, offset.Offset, loss.Offset));
            }
        }

        return repaired;
    }

    /// <summary>An offset as OffsetFetch returns it, which is correct even before its repair is logged.</summary>
    private static CommittedOffset? Correct(OffsetKey key, CommittedOffset? offset, Dictionary<PartitionEpoch, long>? epochEnds)
    {
        if (epochEnds is null || offset?.Reached is not { } reached)
        {
            return offset;
        }

        if (FindLoss(key, offset, epochEnds) is { } loss)
        {
            return offset with { Offset = loss.Offset, LeaderEpoch = NoLeaderEpoch };
        }

        // With the epoch, the consumer makes the same check when the leader is back (KIP-320).
        bool isUnchecked = !epochEnds.ContainsKey(EpochOf(key, offset, reached));
        return isUnchecked && offset.LeaderEpoch == NoLeaderEpoch && reached.Offset == offset.Offset ? offset with { LeaderEpoch = reached.Epoch } : offset;
    }

    private static LogPosition? FindLoss(OffsetKey key, CommittedOffset offset, Dictionary<PartitionEpoch, long> epochEnds) =>
        offset.Reached is { } reached && epochEnds.TryGetValue(EpochOf(key, offset, reached), out long end) && end < reached.Offset
            ? reached with { Offset = end }
            : null;

    private static PartitionEpoch EpochOf(OffsetKey key, CommittedOffset offset, LogPosition reached) =>
        new(new TopicPartition(key.Topic, key.Partition), offset.TopicId, reached.Epoch);

    private IEnumerable<(OffsetKey Key, CommittedOffset Offset)> RequestedBy(OffsetFetchRequest.OffsetFetchRequestGroup request)
    {
        IEnumerable<OffsetKey> keys = request.Topics?.SelectMany(topic => topic.PartitionIndexes, (topic, partition) => new OffsetKey(request.GroupId, topic.Name, partition))
            ?? KeysOf(request.GroupId);
        foreach (OffsetKey key in keys)
        {
            if (_offsets.Find(key) is { } committed)
            {
                yield return (key, committed);
            }

            foreach (CommittedOffset pending in _transactions.Of(key))
            {
                yield return (key, pending);
            }
        }
    }

    private IEnumerable<(OffsetKey Key, CommittedOffset Offset)> OffsetsOf(string? groupId) => groupId is null ? _offsets.All : _offsets.OfGroup(groupId);
}

/// <summary>An offset that was moved back.</summary>
internal sealed record RepairedOffset(OffsetKey Key, long From, long To);
