using Compat.Log;
using Compat.Log.Damage;
using Compat.Log.Epochs;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Replication.Partitions;

/// <summary>
/// How a follower applies its leader's responses. Each method returns NOT_LEADER_OR_FOLLOWER if this broker no longer follows in
/// the response's leader epoch.
/// </summary>
public sealed partial class Partition
{
    private volatile bool _hasStoppedFollowing;
    private volatile int _reachedLeaderEpoch = NoLeaderEpoch;
    private volatile int _heldLeaderEpoch = NoLeaderEpoch;
    private volatile FormerEnd? _beforeEmptying;
    private volatile bool _wasInSync;
    private volatile bool _isKnownDamaged;
    private RepeatedTruncations? _truncations;

    /// <summary>Whether this process has led the partition, or has reached a leader. Until then, the log may be an older copy.</summary>
    internal bool WasInSync => _wasInSync;

    /// <summary>Whether the replica is being healed or serves with damage.</summary>
    internal bool IsKnownDamaged
    {
        get => _isKnownDamaged;
        set => _isKnownDamaged = value;
    }

    /// <summary>The offset of the truncation that the last response has demanded again; otherwise null.</summary>
    internal long? RefusedTruncation { get; private set; }

    /// <summary>Whether this follower has agreed with the current leader up to that leader's high watermark.</summary>
    internal bool HasReachedLeader => Follows(_reachedLeaderEpoch);

    /// <summary>
    /// Whether a fetch from before <see cref="Empty"/> claims records that the log does not have again yet. Such a fetch can still wait
    /// at the leader or in the network, until the leader epoch ends.
    /// </summary>
    internal bool HasClaimedMore => _beforeEmptying is { } former && Follows(former.LeaderEpoch) && Log.LogEndOffset < former.Offset;

    /// <summary>Whether an emptied log has all records again that its fetches have ever claimed from the current leader.</summary>
    internal bool HasRegainedEnd => _beforeEmptying is { } former && Follows(former.LeaderEpoch) && Log.LogEndOffset >= former.Offset;

    /// <summary>Whether no fetcher may serve this follower. That ends with the leader epoch.</summary>
    internal bool IsHeld
    {
        get => Follows(_heldLeaderEpoch);
        set => _heldLeaderEpoch = value ? LeaderEpoch : NoLeaderEpoch;
    }

    /// <summary>
    /// The latest flush or truncation that a fetcher has started. It is kept here because the partition can move to another fetcher, whose
    /// appends a late truncation would remove.
    /// </summary>
    internal Task FollowerDiskWork { get; set; } = Task.CompletedTask;

    /// <summary>
    /// Appends the leader's records unchanged, and adopts its high watermark and log start offset. OFFSET_OUT_OF_RANGE if the
    /// records begin below the local log end, CORRUPT_MESSAGE if they are corrupt. The caller performs a flush that is due.
    /// </summary>
    /// <param name="leaderEpoch">The leader epoch of the fetch.</param>
    /// <param name="data">The response, which has no error and no diverging epoch.</param>
    public ErrorCode AppendAsFollower(int leaderEpoch, FetchResponse.PartitionData data)
    {
        using (BeginWork())
        {
            if (!Follows(leaderEpoch))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            RefusedTruncation = null;
            if (data.Records.Size > 0 && Append(data.Records.Memory, leaderEpoch) is not ErrorCode.None and var code)
            {
                return code;
            }
        }
        return AdoptOffsets(leaderEpoch, data.HighWatermark, data.LogStartOffset);
    }

    /// <summary>
    /// Whether a log that has returned to its past must not copy yet. The records would remove the evidence, so the controller must know
    /// of the damage first.
    /// </summary>
    /// <param name="leaderConfirmedOffset">The offset below which the leader has every replica's confirmation.</param>
    internal bool AwaitsWithdrawal(long leaderConfirmedOffset)
    {
        if (Log.Cleaning.TryFollow(leaderConfirmedOffset) || Log.Damage.IsTolerated)
        {
            return false;
        }

        return !IsKnownDamaged || Registration.DirectoryOf(_environment.BrokerId) != DirectoryIds.Lost;
    }

    /// <summary>Flushes the log, and then adopts the leader's offsets among the flushed records. A role change does not wait for the flush.</summary>
    internal ErrorCode FlushAsFollower(int leaderEpoch, long highWatermark, long logStartOffset)
    {
        Log.TryFlush();
        return AdoptOffsets(leaderEpoch, highWatermark, logStartOffset);
    }

    /// <summary>Waits for a running truncation and rejects later ones, so that the log can be closed.</summary>
    internal void StopFollowing()
    {
        _hasStoppedFollowing = true;
        WaitForWork();
    }

    /// <summary>
    /// Whether the log is empty and starts within the first of the leader's batches, as after a record deletion. The append then truncates
    /// the log, so that it starts with that whole batch.
    /// </summary>
    internal bool StartsWithin(ReadOnlyMemory<byte> batches)
    {
        long end = Log.LogEndOffset;
        if (Log.LogStartOffset != end || batches.Length < RecordBatch.HeaderSize)
        {
            return false;
        }
        RecordBatchHeader first = RecordBatchHeader.Read(batches.Span);
        return first.BaseOffset < end && first.LastOffset >= end;
    }

    /// <summary>Whether the log must begin again at the leader's start, with the leader's producers.</summary>
    internal bool MustRestartAt(int leaderEpoch, long leaderStartOffset) =>
        leaderStartOffset > Log.LogEndOffset || HasUnverifiableEnd(leaderEpoch, leaderStartOffset);

    /// <summary>
    /// Whether the log ends with uncommitted records of an earlier epoch, all below the leader's start. The leader has deleted that epoch, so it
    /// cannot tell whether it ever had those records.
    /// </summary>
    internal bool HasUnverifiableEnd(int leaderEpoch, long leaderStartOffset)
    {
        long end = Log.LogEndOffset;
        return leaderStartOffset >= end && Log.HighWatermark < end && Log.LatestEpoch < leaderEpoch;
    }

    /// <summary>
    /// Truncates the records that the leader does not have. Its response has its highest epoch that is not above the follower's,
    /// and that epoch's end offset. The logs agree up to the lower of the two end offsets. If this log lacks that epoch, it
    /// truncates to the end of the next lower one, and the next fetch repeats the check (KIP-279).
    /// </summary>
    /// <param name="leaderEpoch">The leader epoch of the fetch.</param>
    /// <param name="diverging">The diverging epoch from the leader's response.</param>
    /// <returns>CORRUPT_MESSAGE, without a change, if this leader has demanded the same truncation before.</returns>
    /// <exception cref="IOException">The device fails.</exception>
    public ErrorCode TruncateToDivergence(int leaderEpoch, EpochEndOffset diverging)
    {
        using (BeginWork())
        {
            if (!Follows(leaderEpoch))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            EpochEndOffset own = Log.EndOffsetForEpoch(diverging.Epoch);
            long end = own.EndOffset;
            if (own.Epoch == diverging.Epoch)
            {
                end = Math.Min(own.EndOffset, diverging.EndOffset);
            }
            else if (own.Epoch < 0)
            {
                end = diverging.EndOffset;
            }

            _truncations ??= new RepeatedTruncations();
            var truncation = new RepeatedTruncations.Truncation(leaderEpoch, end, Log.LatestEpoch);
            bool removesRecords = end < Log.LogEndOffset;
            RefusedTruncation = removesRecords && _truncations.Has(truncation) ? end : null;
            if (RefusedTruncation is not null)
            {
                return ErrorCode.CorruptMessage;
            }

            bool cutsCompactedPart = end < Log.CleanedOffset;
            Log.Keeper.TruncateAndKeepCommitted(Math.Min(end, Log.LogEndOffset));
            _truncations.Add(truncation);
            if (cutsCompactedPart)
            {
                // The leader may have removed the markers that this log had compacted past. Their transactions would stay open here for good.
                Log.TruncateOpenTransactions();
            }
        }
        _waiters.Notify(this);
        return ErrorCode.None;
    }

    /// <summary>
    /// Moves the log into the leader's range after OFFSET_OUT_OF_RANGE. The fetch offset is above the leader's log end after an
    /// unclean election, or below its log start after a long outage.
    /// </summary>
    /// <param name="leaderEpoch">The leader epoch of the fetch.</param>
    /// <param name="leaderStartOffset">The leader's log start offset.</param>
    /// <param name="leaderEndOffset">The leader's log end offset.</param>
    /// <param name="producers">The producers that the leader reported after its start offset was read.</param>
    /// <exception cref="IOException">The device fails.</exception>
    public ErrorCode ResetToLeader(
        int leaderEpoch, long leaderStartOffset, long leaderEndOffset, IReadOnlyCollection<ProducerDescription>? producers = null)
    {
        using (BeginWork())
        {
            if (!Follows(leaderEpoch))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            if (leaderEndOffset < Log.LogEndOffset)
            {
                Log.Keeper.TruncateAndKeepCommitted(leaderEndOffset);
            }
            else if (MustRestartAt(leaderEpoch, leaderStartOffset))
            {
                Log.TruncateFullyAndStartAt(leaderStartOffset, producers: producers);
            }
            else if (FindLastBatchFromFuture(leaderEpoch) is { } damaged)
            {
                Log.Keeper.TruncateAndKeepCommitted(damaged);
            }
        }
        _waiters.Notify(this);
        return ErrorCode.None;
    }

    /// <summary>Deletes the records that another replica has deleted, before an election. They were committed, or that replica would have them.</summary>
    internal void AdoptStartOffset(long offset)
    {
        using (BeginWork())
        {
            if (Registration.Leader == PartitionRegistration.NoLeader && !_isDeleted)
            {
                Log.SkipTo(offset);
            }
        }
    }

    /// <summary>Removes all records of a follower that no fetcher serves at the moment.</summary>
    /// <exception cref="IOException">The device fails. If it is only full, the replica is unchanged.</exception>
    internal void Empty(OldRecords old)
    {
        WaitForWork();
        if (!HasClaimedMore)
        {
            _beforeEmptying = new FormerEnd(LeaderEpoch, Log.LogEndOffset);
        }
        Log.Keeper.StartCopy(old);
        _reachedLeaderEpoch = NoLeaderEpoch;
        _wasInSync = false;
        _truncations?.Clear();
        _waiters.Notify(this);
    }

    // The checksum does not cover a batch's epoch, and no later batch contradicts that of the last one. Several such batches mean older metadata instead.
    private long? FindLastBatchFromFuture(int leaderEpoch) =>
        Log.Epochs is [.., var last] && last.Epoch > leaderEpoch && Log.FindHeaderFrom(last.StartOffset)?.NextOffset == Log.LogEndOffset ? last.StartOffset : null;

    private ErrorCode Append(ReadOnlyMemory<byte> batches, int leaderEpoch)
    {
        ErrorCode code = Log.AppendAsFollower(batches, leaderEpoch, flush: false).ErrorCode;
        if (code != ErrorCode.OffsetOutOfRange || !StartsWithin(batches))
        {
            return code;
        }
        Log.TruncateFullyAndStartAt(new RecordBatch(batches).BaseOffset);
        return Log.AppendAsFollower(batches, leaderEpoch).ErrorCode;
    }

    private ErrorCode AdoptOffsets(int leaderEpoch, long highWatermark, long logStartOffset)
    {
        bool mayDelete = logStartOffset > Log.LogStartOffset;
        if (mayDelete && TopicPartition.Topic == TopicName.ShareGroupState)
        {
            // A power failure must not keep the deletion and lose the snapshots that replace the records.
            Log.TryFlush();
            mayDelete = Log.RecoveryPoint >= Log.LogEndOffset;
        }
        using (BeginWork())
        {
            if (!Follows(leaderEpoch))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            Log.AdvanceHighWatermark(Math.Min(highWatermark, Log.AcknowledgeableOffset));
            if (Log.LogEndOffset >= highWatermark)
            {
                _reachedLeaderEpoch = leaderEpoch;
                _wasInSync = true;
            }
            if (mayDelete)
            {
                Log.DeleteRecordsBefore(Math.Min(logStartOffset, Log.HighWatermark));
                Log.FreeDeletedRecords();
            }
        }
        _waiters.Notify(this);
        return ErrorCode.None;
    }

    private bool Follows(int leaderEpoch) =>
        _role is FollowerRole role && !_isDeleted && !_hasStoppedFollowing
        && role.Registration.LeaderEpoch == leaderEpoch && role.Registration.Leader != _environment.BrokerId;

    private sealed record FormerEnd(int LeaderEpoch, long Offset);
}
