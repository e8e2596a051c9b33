using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;

namespace Compat.Replication.Quorum;

/// <summary>The role of a node in the metadata quorum.</summary>
/// <param name="State">The state by Kafka's name, such as <c>leader</c>; a node without a vote that follows is an <c>observer</c>.</param>
/// <param name="VotedFor">The node that it has voted for in this epoch, -1 for none.</param>
/// <param name="LogEndOffset">The end of its metadata log.</param>
public readonly record struct QuorumStanding(string State, int VotedFor, long LogEndOffset);

/// <summary>This node's state, for metrics and health checks.</summary>
public sealed partial class KRaftQuorum
{
    // Longer than the pause between two rounds of PreVotes.
    private const int LeaderReportLifetimeMs = 4_000;

    private long _confirmations;
    private long _ownIdReportedUntilMs = long.MinValue;
    private volatile bool _isOnlyVoter;

    /// <summary>Whether this node is the only voter. It takes no lock.</summary>
    internal bool IsOnlyVoter => _isOnlyVoter;

    /// <summary>
    /// Whether other nodes report a leader with this node's id, which is then another process. Apache Kafka's voters also name a leader that
    /// has ended, but they ask its successor at that address for its vote.
    /// </summary>
    public bool HasLeaderWithSameId
    {
        get
        {
            lock (_gate)
            {
                return !_core.IsLeader && !_core.WasAskedToVote && Now.ElapsedMs < _ownIdReportedUntilMs;
            }
        }
    }

    /// <summary>Whether this controller has lost its metadata, and has fetched none since.</summary>
    internal bool HasLostMetadata
    {
        get
        {
            lock (_gate)
            {
                return _core.HasHadMetadata && _core.Log.EndOffset == 0;
            }
        }
    }

    /// <summary>A controller that has metadata and asks for this node's vote, while this node may lack records; null if none is known.</summary>
    internal int? CandidateWithMetadata
    {
        get
        {
            lock (_gate)
            {
                return _core.CandidateWithRecords;
            }
        }
    }

    /// <summary>This node's contact with the quorum.</summary>
    public QuorumContact Contact
    {
        get
        {
            lock (_gate)
            {
                bool canBeOutvoted = !_core.IsVoter || _core.Voters.Voters.Length > 2;
                return new QuorumContact(_confirmations, _core.IsOnlyVoter, canBeOutvoted, _isSuspended);
            }
        }
    }

    /// <summary>This node's current role.</summary>
    public QuorumStanding Standing
    {
        get
        {
            lock (_gate)
            {
                string state = _core.State switch
                {
                    LeaderState => "leader",
                    CandidateState => "candidate",
                    ProspectiveState => "prospective",
                    ResignedState => "resigned",
                    FollowerState => _core.IsVoter ? "follower" : "observer",
                    _ => "unattached",
                };
                return new QuorumStanding(state, _core.State.VotedFor.Id, _core.Log.EndOffset);
            }
        }
    }

    private void NoteReportedLeader(LeaderAndEpoch leader)
    {
        if (!leader.HasLeader)
        {
            return;
        }
        bool isAnotherProcess = leader.IsLeader(NodeId) && _core.State is not (LeaderState or ResignedState);
        _ownIdReportedUntilMs = isAnotherProcess ? Now.ElapsedMs + LeaderReportLifetimeMs : long.MinValue;
    }

    private void PublishCurrentUntil()
    {
        long untilMs = _core.CurrentUntilMs;
        if (untilMs > _currentUntilMs)
        {
            _confirmations++;
        }
        Volatile.Write(ref _currentUntilMs, untilMs);
    }
}
