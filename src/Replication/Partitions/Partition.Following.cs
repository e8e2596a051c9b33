using Compat.Log;
using Compat.Log.Epochs;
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
    /// <summary>
    /// Appends the leader's records unchanged, and adopts its high watermark and log start offset. OFFSET_OUT_OF_RANGE if the
    /// records begin below the local log end, CORRUPT_MESSAGE if they are corrupt.
    /// </summary>
    /// <param name="leaderEpoch">The leader epoch of the fetch.</param>
    /// <param name="data">The response, which has no error and no diverging epoch.</param>
    /// <param name="unflushed">Collects the log if the caller has to flush it before the next fetch; null to flush it here.</param>
    public ErrorCode AppendAsFollower(int leaderEpoch, FetchResponse.PartitionData data, List<PartitionLog>? unflushed = null)
    {
        using (BeginWork())
        {
            if (!Follows(leaderEpoch))
            {
                return ErrorCode.NotLeaderOrFollower;
            }
            // A high watermark among the new records can be adopted only after their flush.
            bool flushesLater = unflushed is not null && data.HighWatermark <= Log.LogEndOffset;
            if (flushesLater)
            {
                Log.AdvanceHighWatermark(data.HighWatermark);
            }
            if (data.Records.Size > 0 && Append(data.Records.Memory, leaderEpoch, !flushesLater) is not ErrorCode.None and var code)
            {
                return code;
            }
            if (Log.LogEndOffset > Log.AcknowledgeableOffset)
            {
                unflushed?.Add(Log);
            }
            if (data.HighWatermark > Log.HighWatermark)
            {
                Log.AdvanceHighWatermark(data.HighWatermark);
            }
            if (data.LogStartOffset > Log.LogStartOffset)
            {
                Log.DeleteRecordsBefore(Math.Min(data.LogStartOffset, Log.HighWatermark));
            }
        }
        _waiters.Notify(this);
        return ErrorCode.None;
    }

    /// <summary>
    /// Truncates the records that the leader does not have. Its response has its highest epoch that is not above the follower's,
    /// and that epoch's end offset. The logs agree up to the lower of the two end offsets. If this log lacks that epoch, it
    /// truncates to the end of the next lower one, and the next fetch repeats the check (KIP-279).
    /// </summary>
    /// <param name="leaderEpoch">The leader epoch of the fetch.</param>
    /// <param name="diverging">The diverging epoch from the leader's response.</param>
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

            Log.TruncateTo(Math.Min(end, Log.LogEndOffset));
            return ErrorCode.None;
        }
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
                Log.TruncateTo(leaderEndOffset);
            }
            else if (leaderStartOffset > Log.LogEndOffset)
            {
                Log.TruncateFullyAndStartAt(leaderStartOffset, producers: producers);
            }
            return ErrorCode.None;
        }
    }

    private ErrorCode Append(ReadOnlyMemory<byte> batches, int leaderEpoch, bool flush)
    {
        ErrorCode code = Log.AppendAsFollower(batches, leaderEpoch, flush).ErrorCode;
        if (code != ErrorCode.OffsetOutOfRange || Log.LogStartOffset != Log.LogEndOffset)
        {
            return code;
        }
        // After a record deletion, the leader's log may start within a batch. An empty log then starts with that whole batch.
        var first = new RecordBatch(batches);
        if (first.BaseOffset >= Log.LogEndOffset || first.LastOffset < Log.LogEndOffset)
        {
            return code;
        }
        Log.TruncateFullyAndStartAt(first.BaseOffset);
        return Log.AppendAsFollower(batches, leaderEpoch).ErrorCode;
    }

    private bool Follows(int leaderEpoch) =>
        _role is FollowerRole role && !_isDeleted && role.Registration.LeaderEpoch == leaderEpoch && role.Registration.Leader != _environment.BrokerId;
}
