using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>A quorum request, independent of wire versions. Its epoch is the sender's, except for a vote.</summary>
/// <param name="Epoch">The epoch it is about.</param>
internal abstract record QuorumRequest(int Epoch);

/// <summary>Asks for a vote (Vote, KIP-595), or whether there would be one (PreVote, KIP-996).</summary>
/// <param name="Epoch">The epoch to be led; for a PreVote the sender's current one.</param>
/// <param name="Candidate">The candidate.</param>
/// <param name="Voter">The addressed voter; <see cref="ReplicaKey.None"/> if the request names none.</param>
/// <param name="LogEnd">The end of the candidate's log.</param>
/// <param name="IsPreVote">True for a PreVote, which is not binding.</param>
internal sealed record VoteRequest(int Epoch, ReplicaKey Candidate, ReplicaKey Voter, OffsetAndEpoch LogEnd, bool IsPreVote) : QuorumRequest(Epoch);

/// <summary>Tells a voter the leader of an epoch (BeginQuorumEpoch).</summary>
internal sealed record BeginEpochRequest(int Epoch, int LeaderId, ReplicaKey Voter, ImmutableArray<BrokerEndpoint> LeaderEndpoints) : QuorumRequest(Epoch);

/// <summary>Tells a voter that the leader of an epoch steps down (EndQuorumEpoch).</summary>
/// <param name="Epoch">The epoch.</param>
/// <param name="LeaderId">Its leader.</param>
/// <param name="Successors">The voters, the most up-to-date one first.</param>
/// <param name="LeaderEndpoints">The leader's listeners for controllers.</param>
internal sealed record EndEpochRequest(
    int Epoch, int LeaderId, ImmutableArray<ReplicaKey> Successors, ImmutableArray<BrokerEndpoint> LeaderEndpoints) : QuorumRequest(Epoch);

/// <summary>Asks for the log from an offset on, and thereby acknowledges everything before it (Fetch).</summary>
/// <param name="Epoch">The epoch whose leader is asked.</param>
/// <param name="Replica">The replica that fetches.</param>
/// <param name="Offset">The end of its log.</param>
/// <param name="LastFetchedEpoch">The epoch of the last record of its log, 0 if it is empty.</param>
/// <param name="HighWatermark">Its high watermark, or -1 for none (KIP-1166); <see cref="long.MaxValue"/> if the request has no such field.</param>
/// <param name="MaxWaitMs">The longest wait for new records or a new high watermark.</param>
/// <param name="MaxBytes">The size limit of the response, which always allows one batch.</param>
internal sealed record FetchLogRequest(
    int Epoch, ReplicaKey Replica, long Offset, int LastFetchedEpoch, long HighWatermark, int MaxWaitMs, int MaxBytes) : QuorumRequest(Epoch);

/// <summary>Asks for a piece of a snapshot (FetchSnapshot, KIP-630).</summary>
internal sealed record FetchSnapshotRequest(int Epoch, ReplicaKey Replica, OffsetAndEpoch SnapshotId, long Position, int MaxBytes) : QuorumRequest(Epoch);

/// <summary>Reports a voter's endpoints and supported levels of kraft.version to the leader (UpdateRaftVoter, KIP-853).</summary>
internal sealed record UpdateVoterRequest(int Epoch, ReplicaKey Voter, ImmutableArray<BrokerEndpoint> Endpoints, VersionRange KRaftVersions) : QuorumRequest(Epoch);

/// <summary>Asks the leader to make an observer a voter (AddRaftVoter, KIP-853). An administrator does not know the epoch.</summary>
/// <param name="Voter">The observer.</param>
/// <param name="Endpoints">Its listeners for controllers.</param>
/// <param name="AnswersWhenCommitted">False to respond as soon as the change is in the leader's log.</param>
internal sealed record AddVoterRequest(ReplicaKey Voter, ImmutableArray<BrokerEndpoint> Endpoints, bool AnswersWhenCommitted) : QuorumRequest(-1);

/// <summary>Asks the leader to remove a voter (RemoveRaftVoter, KIP-853).</summary>
internal sealed record RemoveVoterRequest(ReplicaKey Voter) : QuorumRequest(-1);

/// <summary>Asks a future voter for its levels of kraft.version (ApiVersions), which also proves that it is reachable.</summary>
internal sealed record ProbeVoterRequest(int VoterId) : QuorumRequest(-1);

/// <summary>The response to a request.</summary>
/// <param name="Error">The error, or None.</param>
/// <param name="Leader">The responding node's epoch, and its leader if it has heard from that recently.</param>
/// <param name="LeaderEndpoint">Where that leader is reached, if known.</param>
internal abstract record QuorumReply(ErrorCode Error, LeaderAndEpoch Leader, QuorumNode? LeaderEndpoint);

/// <summary>Grants or refuses a vote.</summary>
internal sealed record VoteReply(ErrorCode Error, LeaderAndEpoch Leader, QuorumNode? LeaderEndpoint, bool IsGranted) : QuorumReply(Error, Leader, LeaderEndpoint)
{
    /// <summary>The voter would grant, but it may have lost records that the candidate lacks. Other programs see a refusal.</summary>
    public bool IsDoubtful { get; init; }

    /// <summary>The end of the voter's log if it grants and that log is shorter than the candidate's; otherwise -1.</summary>
    public long LogEndOffset { get; init; } = -1;

    /// <summary>The voter's high watermark if it refuses and the candidate's log ends below that; otherwise -1.</summary>
    public long HighWatermark { get; init; } = -1;
}

/// <summary>Acknowledges a leader.</summary>
internal sealed record BeginEpochReply(ErrorCode Error, LeaderAndEpoch Leader, QuorumNode? LeaderEndpoint) : QuorumReply(Error, Leader, LeaderEndpoint);

/// <summary>Acknowledges a resignation.</summary>
internal sealed record EndEpochReply(ErrorCode Error, LeaderAndEpoch Leader, QuorumNode? LeaderEndpoint) : QuorumReply(Error, Leader, LeaderEndpoint);

/// <summary>Reports whether the leader has recorded a voter's update.</summary>
internal sealed record UpdateVoterReply(ErrorCode Error, LeaderAndEpoch Leader, QuorumNode? LeaderEndpoint) : QuorumReply(Error, Leader, LeaderEndpoint);

/// <summary>The result of a change of the voters.</summary>
/// <param name="Error">The error, or None.</param>
/// <param name="Message">The error message; null for the default one.</param>
internal sealed record ChangeVotersReply(ErrorCode Error, string? Message = null) : QuorumReply(Error, LeaderAndEpoch.None, null);

/// <summary>The levels of kraft.version that a node supports; only 0 if it does not know the feature.</summary>
internal sealed record ProbeVoterReply(ErrorCode Error, VersionRange KRaftVersions) : QuorumReply(Error, LeaderAndEpoch.None, null);

/// <summary>A part of the log, the point at which the fetcher must truncate, or the snapshot that it must fetch first.</summary>
/// <param name="Error">The error, or None.</param>
/// <param name="Leader">The leader.</param>
/// <param name="LeaderEndpoint">Where it is reached.</param>
/// <param name="HighWatermark">The high watermark; -1 if it is unknown.</param>
/// <param name="LogStartOffset">Where the log begins.</param>
/// <param name="Diverging">The end of the fetcher's last epoch in this log, if the two logs diverge after it.</param>
/// <param name="SnapshotId">The snapshot to fetch.</param>
/// <param name="ReadFrom">The offset from which the driver must read records for the response; null for none.</param>
/// <param name="MaxBytes">How many bytes of them.</param>
/// <param name="Records">Whole batches as they arrived.</param>
internal sealed record FetchLogReply(
    ErrorCode Error,
    LeaderAndEpoch Leader,
    QuorumNode? LeaderEndpoint,
    long HighWatermark = -1,
    long LogStartOffset = -1,
    OffsetAndEpoch? Diverging = null,
    OffsetAndEpoch? SnapshotId = null,
    long? ReadFrom = null,
    int MaxBytes = 0,
    ReadOnlyMemory<byte> Records = default) : QuorumReply(Error, Leader, LeaderEndpoint);

/// <summary>A piece of a snapshot.</summary>
/// <param name="Error">The error, or None.</param>
/// <param name="Leader">The leader.</param>
/// <param name="LeaderEndpoint">Where it is reached.</param>
/// <param name="SnapshotId">Which snapshot.</param>
/// <param name="Size">Its whole size in bytes.</param>
/// <param name="Position">Where the piece begins.</param>
/// <param name="MaxBytes">How many bytes the driver must read for the response.</param>
/// <param name="Bytes">The piece as it arrived.</param>
internal sealed record FetchSnapshotReply(
    ErrorCode Error,
    LeaderAndEpoch Leader,
    QuorumNode? LeaderEndpoint,
    OffsetAndEpoch SnapshotId = default,
    long Size = 0,
    long Position = 0,
    int MaxBytes = 0,
    ReadOnlyMemory<byte> Bytes = default) : QuorumReply(Error, Leader, LeaderEndpoint);
