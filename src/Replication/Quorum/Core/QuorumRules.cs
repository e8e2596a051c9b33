using Compat.Replication.Metadata;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The rules on which nothing acknowledged is lost, each in one place. They are virtual so that a test can break one of them
/// and has to notice: a rule without such a mutant is not known to be tested.
/// </summary>
internal class QuorumRules
{
    /// <summary>What a node remembers of elections is on the disk before a message that follows from it leaves.</summary>
    public virtual bool MustPersist(QuorumState? persisted, QuorumState next) => persisted != next;

    /// <summary>A node that led an epoch may have forgotten what it wrote in it, so after a restart it does not lead it again.</summary>
    public virtual bool MayLeadAgainAfterStart => false;

    /// <summary>In an epoch a node votes once, for a log that has all of its own, and not when the epoch has a leader.</summary>
    /// <param name="votedFor">Whom it voted for in the epoch.</param>
    /// <param name="leaderId">The epoch's leader, -1 if unknown.</param>
    /// <param name="candidate">The candidate.</param>
    /// <param name="isUpToDate">Whether the candidate has all of this node's log.</param>
    public virtual bool MayVote(ReplicaKey votedFor, int leaderId, ReplicaKey candidate, bool isUpToDate) =>
        votedFor.IsSome ? votedFor.Covers(candidate) : leaderId < 0 && isUpToDate;

    /// <summary>A node that hears a leader, or has more of the log, refuses a PreVote (KIP-996).</summary>
    public virtual bool MayPreVote(bool hearsLeader, bool isUpToDate) => isUpToDate && !hearsLeader;

    /// <summary>More than half.</summary>
    public virtual int Majority(int voters) => (voters / 2) + 1;

    /// <summary>A leader is named to others only if it was heard recently, or a dead one would be handed around.</summary>
    public virtual bool MayName(bool hearsLeader) => hearsLeader;

    /// <summary>A fetch acknowledges what is before its offset, so that has to be on the voter's disk.</summary>
    public virtual bool MayFetch(LogIndex log) => log.FlushedOffset == log.EndOffset;

    /// <summary>What the leader itself acknowledges.</summary>
    public virtual long AcknowledgedByLeader(LogIndex log) => log.FlushedOffset;

    /// <summary>A flush says something about a log only if its end is still in that log.</summary>
    public virtual bool IsFlushOf(LogIndex log, OffsetAndEpoch end) => end.Offset <= log.EndOffset && log.EpochBefore(end.Offset) == end.Epoch;

    /// <summary>
    /// Records of earlier epochs are committed only together with the first record of the leader's own epoch: only then can no node
    /// without them be elected (the Raft paper's figure 8).
    /// </summary>
    public virtual bool MayCommit(long offset, long epochStartOffset) => offset > epochStartOffset;

    /// <summary>What is committed is never cut.</summary>
    public virtual bool MayTruncate(long offset, long highWatermark) => offset >= highWatermark;

    /// <summary>Only a snapshot that goes beyond the log, and with it beyond what is committed, may take the log's place.</summary>
    public virtual bool MayReplaceLog(OffsetAndEpoch snapshot, OffsetAndEpoch logEnd, long highWatermark) =>
        snapshot.CompareTo(logEnd) > 0 && snapshot.Offset >= highWatermark;

    /// <summary>A leader that does not hear from a majority steps down: it could commit nothing, and others may have elected another.</summary>
    public virtual bool HasLostQuorum(long nowMs, long deadlineMs) => nowMs >= deadlineMs;

    /// <summary>
    /// The last voters of the log count at once, committed or not: those before may not be able to commit them any more, and
    /// majorities of sets that differ by one voter overlap.
    /// </summary>
    public virtual VoterSet EffectiveVoters(VoterHistory history, long highWatermark) => history.Last;

    /// <summary>What is cut off the log never was: the voters before it count again.</summary>
    public virtual void CutVoters(VoterHistory history, long offset) => history.TruncateTo(offset);

    /// <summary>A snapshot brings the voters of its end, because the records that made them are not in the log any more.</summary>
    public virtual VoterSet VotersOfSnapshot(VoterSet snapshot, VoterSet current) => snapshot.KRaftVersion > 0 ? snapshot : current;

    /// <summary>A voter is a node with its disk: with another disk it has forgotten what it acknowledged and whom it voted for.</summary>
    public virtual bool IsVoter(Voter voter, ReplicaKey replica) => voter.Key.Covers(replica);

    /// <summary>
    /// A leader changes the voters only once a record of its own epoch is committed. Before that the voters of its log may differ by more
    /// than one from those that a former leader has appended elsewhere, and majorities of the two need not overlap.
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
