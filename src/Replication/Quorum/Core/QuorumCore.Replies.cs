using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum.Core;

/// <summary>Responses from other nodes.</summary>
internal sealed partial class QuorumCore
{
    /// <summary>Handles a response.</summary>
    /// <param name="from">The id of the node that was asked.</param>
    /// <param name="correlationId">The request's correlation id.</param>
    /// <param name="answer">The response.</param>
    /// <param name="now">The time.</param>
    public void Receive(int from, long correlationId, QuorumReply answer, Moment now)
    {
        Now = now;
        if (Requests.TryEnd(from, correlationId, out bool isAside))
        {
            EpochState before = _state;
            bool isProgress = Handle(from, answer);
            if (!isProgress && ReferenceEquals(before, _state))
            {
                // An immediate retry would get the same response.
                Requests.BackOff(from, NowMs, isAside);
            }
        }
        Poll();
    }

    /// <summary>Handles a request that got no response.</summary>
    public void Fail(int nodeId, long correlationId, RequestFailure failure, Moment now)
    {
        Now = now;
        if (Requests.TryEnd(nodeId, correlationId, out bool isAside))
        {
            Requests.BackOff(nodeId, NowMs, isAside);
            if (isAside)
            {
                _state.OnFailureAside(nodeId, failure);
            }
            else
            {
                _state.OnFailure(nodeId, failure);
            }
        }
        Poll();
    }

    /// <summary>Appends the batches fetched from this epoch's leader, as far as they continue the log.</summary>
    /// <returns>False if the response has records and none of them was appended.</returns>
    internal bool AppendFetched(ReadOnlyMemory<byte> records)
    {
        int length = 0;
        var batches = new List<RecordBatch>();
        long end = Log.EndOffset;
        int epoch = Log.LastEpoch;
        foreach (RecordBatch batch in MetadataBatchCodec.IntactBatches(records))
        {
            bool continues = batch.BaseOffset == end && batch.LastOffsetDelta >= 0
                && batch.PartitionLeaderEpoch >= epoch && batch.PartitionLeaderEpoch <= Epoch;
            if (!continues)
            {
                break;
            }
            (end, epoch) = (batch.NextOffset, batch.PartitionLeaderEpoch);
            length += batch.SizeInBytes;
            batches.Add(batch);
        }
        if (length > 0)
        {
            Emit(new AppendToLog(records[..length], Epoch));
            batches.ForEach(NoteBatch);
            if (Options.CanBeVoter)
            {
                Emit(new FlushLog());
            }
        }
        else if (!records.IsEmpty)
        {
            Emit(new ReportRejected(end));
        }
        return length > 0 || records.IsEmpty;
    }

    /// <summary>Truncates the log where it diverges from the leader's.</summary>
    /// <exception cref="MetadataException">The truncation would remove committed records.</exception>
    internal bool TruncateTo(OffsetAndEpoch leaderEnd)
    {
        long offset = Log.TruncationPoint(leaderEnd);
        if (!Rules.MayTruncate(offset, HighWatermark))
        {
            throw new MetadataException(
                $"The leader of epoch {Epoch} has a different log from offset {offset} on, but records up to {HighWatermark} are committed. A voter has lost its log. "
                + "To keep these records and lose the leader's, stop all nodes, move __cluster_metadata-0 out of the log directories of the others, and start them all. "
                + "To accept their loss, move it out of this node's log directory.");
        }
        if (offset >= Log.EndOffset)
        {
            return false;
        }
        Log.TruncateTo(offset);
        Rules.CutVoters(VoterHistory, offset);
        Emit(new TruncateLog(offset));

        // A running flush no longer counts if it ends with a removed record, and the next fetch waits for a flush.
        if (Options.CanBeVoter && Log.FlushedOffset < Log.EndOffset)
        {
            Emit(new FlushLog());
        }
        return true;
    }

    /// <summary>True if the response made progress. Otherwise the next request backs off.</summary>
    private bool Handle(int from, QuorumReply answer)
    {
        if (answer is ChangeVotersReply or ProbeVoterReply)
        {
            // They name neither epoch nor leader.
            return _state.OnAnswer(from, answer);
        }
        if (answer.Leader.Epoch < Epoch || answer.Error == ErrorCode.UnknownLeaderEpoch)
        {
            return false;
        }
        if (answer.Leader.Epoch > Epoch || answer.Error is ErrorCode.FencedLeaderEpoch or ErrorCode.NotLeaderOrFollower)
        {
            Follow(answer.Leader, answer.LeaderEndpoint);
            return false;
        }
        if (answer.Leader.HasLeader && _state.LeaderNode is null)
        {
            Follow(answer.Leader, answer.LeaderEndpoint);
        }
        return answer.Error switch
        {
            ErrorCode.None => _state.OnAnswer(from, answer),
            ErrorCode.UnsupportedVersion when answer is UpdateVoterReply => _state.OnAnswer(from, answer),
            ErrorCode.SnapshotNotFound or ErrorCode.PositionOutOfRange => (_state as FollowerState)?.OnSnapshotLost() ?? false,
            _ => false,
        };
    }
}
