using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The safety rules that protect acknowledged records, each in one place. They are virtual so that a test can break one and must detect that. A rule without such a
/// mutant is not known to be tested.
/// </summary>
internal class QuorumRules
{
    /// <summary>The election state is on disk before any message that depends on it is sent.</summary>
    public virtual bool MustPersist(QuorumState? persisted, QuorumState next) => persisted != next;

    /// <summary>A former leader may have lost records that it wrote in its epoch, so it does not lead that epoch again after a restart.</summary>
    public virtual bool MayLeadAgainAfterStart => false;

    /// <summary>A node votes once per epoch, only for an up-to-date candidate, and not if the epoch has a leader.</summary>
    /// <param name="votedFor">Its vote in the epoch.</param>
    /// <param name="leaderId">The epoch's leader, -1 if unknown.</param>
    /// <param name="candidate">The candidate.</param>
    /// <param name="isUpToDate">Whether the candidate has all of this node's log.</param>
    public virtual bool MayVote(ReplicaKey votedFor, int leaderId, ReplicaKey candidate, bool isUpToDate) =>
        votedFor.IsSome ? votedFor.Covers(candidate) : leaderId < 0 && isUpToDate;

    /// <summary>A node rejects a PreVote if it hears from a leader or has the longer log (KIP-996).</summary>
    public virtual bool MayPreVote(bool hearsLeader, bool isUpToDate) => isUpToDate && !hearsLeader;

    /// <summary>The vote of a node that may have lost records counts only if all voters agree, or if the candidate's log has never known it.</summary>
    public virtual bool IsDoubtful(bool mayLackRecords) => mayLackRecords;

    /// <summary>More than half.</summary>
    public virtual int Majority(int voters) => (voters / 2) + 1;

    /// <summary>A leader is named to others only after recent contact. Otherwise nodes would keep passing on a dead leader.</summary>
    public virtual bool MayName(bool hearsLeader) => hearsLeader;

    /// <summary>A fetch acknowledges all records before its offset, so the voter must have flushed them.</summary>
    public virtual bool MayFetch(LogIndex log) => log.FlushedOffset == log.EndOffset;

    /// <summary>The offset up to which the leader itself acknowledges.</summary>
    public virtual long AcknowledgedByLeader(LogIndex log) => log.FlushedOffset;

    /// <summary>A flush counts only if its last record is still in the log.</summary>
    public virtual bool IsFlushOf(LogIndex log, OffsetAndEpoch end) => end.Offset <= log.EndOffset && log.EpochBefore(end.Offset) == end.Epoch;

    /// <summary>
    /// Records of earlier epochs are committed only together with the first record of the leader's own epoch: only then can no node
    /// without them be elected (the Raft paper's figure 8).
    /// </summary>
    public virtual bool MayCommit(long offset, long epochStartOffset) => offset > epochStartOffset;

    /// <summary>Committed records are never truncated.</summary>
    public virtual bool MayTruncate(long offset, long highWatermark) => offset >= highWatermark;

    /// <summary>A snapshot may replace the log only if it is ahead of the log and reaches the high watermark.</summary>
    public virtual bool MayReplaceLog(OffsetAndEpoch snapshot, OffsetAndEpoch logEnd, long highWatermark) =>
        snapshot.CompareTo(logEnd) > 0 && snapshot.Offset >= highWatermark;

    /// <summary>A leader that does not hear from a majority resigns. It could commit nothing, and the others may have elected a successor.</summary>
    public virtual bool HasLostQuorum(long nowMs, long deadlineMs) => nowMs >= deadlineMs;

    /// <summary>
    /// The log's last voter set takes effect at once, committed or not. The previous set may be unable to commit it, and majorities of sets that differ by one voter
    /// overlap.
    /// </summary>
    public virtual VoterSet EffectiveVoters(VoterHistory history, long highWatermark) => history.Last;

    /// <summary>Truncating a voter change restores the previous voters.</summary>
    public virtual void CutVoters(VoterHistory history, long offset) => history.TruncateTo(offset);

    /// <summary>A snapshot supplies the voters at its end, because their records are no longer in the log.</summary>
    public virtual VoterSet VotersOfSnapshot(VoterSet snapshot, VoterSet current) => snapshot.KRaftVersion > 0 ? snapshot : current;

    /// <summary>A voter is a node with its directory. With a new disk it has lost its acknowledged records and its vote.</summary>
    public virtual bool IsVoter(Voter voter, ReplicaKey replica) => voter.Key.Covers(replica);

    /// <summary>
    /// A leader changes the voters only after a record of its own epoch is committed. Before that, its voters may differ by more than one from those that a previous
    /// leader appended elsewhere, and majorities of the two need not overlap.
    /// </summary>
    public virtual bool HasCommittedInEpoch(long highWatermark) => highWatermark >= 0;

    /// <summary>One change at a time: two that are both uncommitted could leave majorities that do not overlap.</summary>
    public virtual bool IsChangeCommitted(long changeOffset, long highWatermark) => changeOffset < highWatermark;

    /// <summary>A voter that lags would keep the new majority from committing until it has caught up.</summary>
    public virtual bool IsCaughtUp(long? caughtUpMs, long nowMs, long mostMs) => caughtUpMs is { } atMs && nowMs - atMs < mostMs;

    /// <summary>
    /// A removed voter stands for election until its removal is committed, without a vote of its own: it may be the only node that has the change, and
    /// it refuses its vote to candidates with a shorter log.
    /// </summary>
    public virtual bool MayStand(bool isVoter, bool mayVoteElsewhere) => isVoter || mayVoteElsewhere;

    /// <summary>A leader that is no longer a voter leads until that is committed, because no other node may be able to commit it.</summary>
    public virtual bool MustResign(bool isVoter, long changeOffset, long highWatermark) => !isVoter && changeOffset < highWatermark;
}
