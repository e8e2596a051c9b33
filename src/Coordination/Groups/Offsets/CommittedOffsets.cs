using Compat.Coordination.Groups.Common;
using Compat.Coordination.Groups.Records;
using Compat.Coordination.Logs;
using Compat.Coordination.Runtime;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Coordination.Groups.Offsets;

/// <summary>
/// The offsets of all groups of a shard. A transaction's offsets are kept separately until it ends. The commit with the higher record offset then wins, as in compaction.
/// </summary>
internal sealed partial class CommittedOffsets(int maxMetadataLength, long retentionMs, GroupCoordinatorMetrics metrics)
{
    private readonly OffsetTable _offsets = new();
    private readonly OpenTransactionOffsets _transactions = new();

    /// <summary>The offsets that are committed and not part of an open transaction.</summary>
    public IEnumerable<(OffsetKey Key, CommittedOffset Offset)> All => _offsets.All;

    /// <summary>The number of commits that have changed a partition's offset.</summary>
    public long Moves { get; private set; }

    /// <summary>Adds a group's offsets to its report.</summary>
    public void AddTo(ReportGroupsResponse.GroupReport report)
    {
        foreach ((OffsetKey key, CommittedOffset offset) in _offsets.OfGroup(report.Id))
        {
            report.Offsets.Add(new()
            {
                Topic = key.Topic,
                Partition = key.Partition,
                Offset = Math.Max(NoOffset, offset.Offset),
                CommitMs = offset.CommitTimestampMs,
                MovedMs = offset.Rhythm.MovedMs,
                IntervalMs = offset.Rhythm.IntervalMs,
            });
        }
    }

    /// <summary>Applies an offset commit or its tombstone.</summary>
    public void Apply(OffsetCommitRecord record, RecordPosition position)
    {
        var key = new OffsetKey(record.Key.Group, record.Key.Topic, record.Key.Partition);
        if (record.Value is not { } value)
        {
            _offsets.Remove(key);
            _transactions.Remove(key);
            return;
        }

        var offset = new CommittedOffset(
            value.Offset, value.LeaderEpoch, value.Metadata, value.CommitTimestamp, value.ExpireTimestamp, value.TopicId, position.Offset)
        {
            Reached = value.ReachedEpoch == LogPosition.NoEpoch ? null : new LogPosition(value.ReachedEpoch, value.Offset - value.UnconfirmedCount),
            LostCount = value.LostCount,
        };
        if (position.ProducerId == RecordBatch.NoProducerId)
        {
            _offsets.Set(key, offset);
        }
        else
        {
            _transactions.Add(position.ProducerId, key, offset);
        }
    }

    /// <summary>Ends a transaction, and applies or discards its offsets.</summary>
    public void ApplyTransactionEnd(long producerId, bool committed)
    {
        foreach ((OffsetKey key, CommittedOffset offset) in _transactions.Take(producerId))
        {
            if (committed && !(_offsets.Find(key)?.RecordOffset >= offset.RecordOffset))
            {
                _offsets.Set(key, offset);
            }
        }
    }

    /// <summary>Commits the offsets of a request whose sender has been validated.</summary>
    public OffsetCommitResponse Commit(OffsetCommitRequest request, LogPosition?[]? logEnds, Turn turn)
    {
        long expires = request.RetentionTimeMs < 0 ? OffsetCommitRecord.NoExpiry : turn.NowMs + request.RetentionTimeMs;
        var response = new OffsetCommitResponse();
        int committed = 0;
        int index = 0;
        foreach (OffsetCommitRequest.OffsetCommitRequestTopic topic in request.Topics)
        {
            var answer = new OffsetCommitResponse.OffsetCommitResponseTopic { Name = topic.Name, TopicId = topic.TopicId };
            response.Topics.Add(answer);
            foreach (OffsetCommitRequest.OffsetCommitRequestPartition partition in topic.Partitions)
            {
                ErrorCode error = Commit(request, topic, partition, logEnds?[index], expires, turn);
                index++;
                committed += error == ErrorCode.None ? 1 : 0;
                answer.Partitions.Add(new() { PartitionIndex = partition.PartitionIndex, ErrorCode = error });
            }
        }

        metrics.CountCommits(committed);
        return response;
    }

    private ErrorCode Commit(
        OffsetCommitRequest request,
        OffsetCommitRequest.OffsetCommitRequestTopic topic,
        OffsetCommitRequest.OffsetCommitRequestPartition partition,
        LogPosition? logEnd,
        long expires,
        Turn turn)
    {
        string metadata = partition.CommittedMetadata ?? "";
        if (metadata.Length > maxMetadataLength)
        {
            return ErrorCode.OffsetMetadataTooLarge;
        }

        string groupId = request.GroupId;
        bool isMember = request.GenerationIdOrMemberEpoch >= 0;
        CommittedOffset? previous = _offsets.Find(new OffsetKey(groupId, topic.Name, partition.PartitionIndex));
        Moves += previous?.Offset == partition.CommittedOffset ? 0 : 1;
        LogPosition? reached = CommitEvidence.Reached(partition, isMember, logEnd, IsOf(previous, topic.TopicId) ? previous : null);
        var key = new OffsetCommitKey { Group = groupId, Topic = topic.Name, Partition = partition.PartitionIndex };
        var value = new OffsetCommitValue
        {
            Offset = partition.CommittedOffset,
            LeaderEpoch = partition.CommittedLeaderEpoch,
            Metadata = metadata,
            CommitTimestamp = turn.NowMs,
            ExpireTimestamp = expires,
            TopicId = topic.TopicId,
            ReachedEpoch = reached?.Epoch ?? LogPosition.NoEpoch,
            UnconfirmedCount = (partition.CommittedOffset - reached?.Offset) ?? 0,
        };
        return turn.TryAppend(new OffsetCommitRecord(key, value)) ? ErrorCode.None : ErrorCode.UnknownServerError;
    }
}
