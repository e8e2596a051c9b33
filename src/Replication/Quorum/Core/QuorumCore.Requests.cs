using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>Requests from other nodes.</summary>
internal sealed partial class QuorumCore
{
    /// <summary>Handles a request. A <see cref="SendReply"/> with its token delivers the response, now or later.</summary>
    public void Receive(long token, QuorumRequest request, Moment now)
    {
        Now = now;
        QuorumReply? answer = request switch
        {
            VoteRequest vote => Vote(vote),
            BeginEpochRequest begin => BeginEpoch(begin),
            EndEpochRequest end => EndEpoch(end),
            FetchLogRequest fetch => Fetch(token, fetch),
            FetchSnapshotRequest fetch => FetchSnapshot(fetch),
            UpdateVoterRequest update => UpdateVoter(token, update),
            AddVoterRequest add => RefuseChange() ?? ((LeaderState)_state).Changes.Add(token, add),
            RemoveVoterRequest remove => RefuseChange() ?? ((LeaderState)_state).Changes.Remove(token, remove),
            _ => throw new ArgumentException($"{request.GetType().Name} is not a quorum request.", nameof(request)),
        };
        if (answer is not null)
        {
            Emit(new SendReply(token, answer));
        }
        Poll();
    }

    /// <summary>The epoch and leader for responses. The leader is named only if this node has heard from it recently.</summary>
    internal LeaderAndEpoch NamedLeader => new(_state.NamedLeaderId, Epoch);

    internal QuorumNode? NamedLeaderEndpoint => _state.NamedLeaderId >= 0 ? _state.LeaderNode : null;

    internal FetchLogReply RefuseFetch(ErrorCode error) => new(error, NamedLeader, NamedLeaderEndpoint);

    private VoteReply Vote(VoteRequest request)
    {
        int lastEpoch = request.LogEnd.Epoch;
        bool isIllegalEpoch = request.IsPreVote ? lastEpoch > request.Epoch : lastEpoch >= request.Epoch;
        if (request.LogEnd.Offset < 0 || lastEpoch < 0 || isIllegalEpoch)
        {
            return AnswerVote(ErrorCode.InvalidRequest, isGranted: false);
        }
        WasAskedToVote = true;
        NoteLogEnd(request.Candidate.Id, request.LogEnd.Offset);
        if (RefuseForEpoch(request.Candidate.Id, request.Epoch) is { } error)
        {
            return AnswerVote(error, isGranted: false);
        }
        if (request.Epoch > Epoch)
        {
            BecomeUnattached(request.Epoch, leaderId: -1);
        }
        if (!IsForThisNode(request.Voter))
        {
            return AnswerVote(ErrorCode.InvalidVoterKey, isGranted: false);
        }
        bool isGranted = !WouldBeginAgain(request.LogEnd.Offset) && _state.Grants(request, isUpToDate: request.LogEnd.CompareTo(Log.End) >= 0);
        if (isGranted && !request.IsPreVote && !_state.VotedFor.IsSome)
        {
            Become(_state.WithVote(request.Candidate));
        }
        bool isDoubtful = isGranted && HasDoubts(request.LogEnd.Offset);
        if (isDoubtful)
        {
            NoteDoubtfulVote(request.Candidate.Id);
        }
        return AnswerVote(ErrorCode.None, isGranted && (!isDoubtful || AreOthersEmpty(request))) with
        {
            IsDoubtful = isDoubtful,
            LogEndOffset = isGranted && Log.EndOffset < request.LogEnd.Offset ? Log.EndOffset : -1,
            HighWatermark = !isGranted && request.LogEnd.Offset < HighWatermark ? HighWatermark : -1,
        };
    }

    private BeginEpochReply BeginEpoch(BeginEpochRequest request)
    {
        ErrorCode error = RefuseForEpoch(request.LeaderId, request.Epoch) ?? RefuseForLeader(request.LeaderId, request.Epoch) ?? ErrorCode.None;
        if (error == ErrorCode.None)
        {
            Follow(new LeaderAndEpoch(request.LeaderId, request.Epoch), NodeOf(request.LeaderId, request.LeaderEndpoints));
            (_state as FollowerState)?.OnHeard();
            error = IsForThisNode(request.Voter) ? ErrorCode.None : ErrorCode.InvalidVoterKey;
        }
        return new BeginEpochReply(error, NamedLeader, NamedLeaderEndpoint);
    }

    private EndEpochReply EndEpoch(EndEpochRequest request)
    {
        ErrorCode error = RefuseForEpoch(request.LeaderId, request.Epoch) ?? RefuseForLeader(request.LeaderId, request.Epoch) ?? ErrorCode.None;
        if (error == ErrorCode.None)
        {
            Follow(new LeaderAndEpoch(request.LeaderId, request.Epoch), NodeOf(request.LeaderId, request.LeaderEndpoints));
            (_state as FollowerState)?.OnResigned(request.Successors);
        }
        return new EndEpochReply(error, NamedLeader, NamedLeaderEndpoint);
    }

    private FetchLogReply? Fetch(long token, FetchLogRequest request)
    {
        if (request.Offset < 0 || request.LastFetchedEpoch < 0 || request.LastFetchedEpoch > request.Epoch || request.Replica.Id == Self.Id)
        {
            return RefuseFetch(ErrorCode.InvalidRequest);
        }
        NoteLogEnd(request.Replica.Id, request.Offset);
        return RefuseUnlessLeader(request.Epoch) is { } error ? RefuseFetch(error) : ((LeaderState)_state).OnFetch(token, request);
    }

    private FetchSnapshotReply FetchSnapshot(FetchSnapshotRequest request)
    {
        if (RefuseUnlessLeader(request.Epoch) is { } error)
        {
            return new FetchSnapshotReply(error, NamedLeader, NamedLeaderEndpoint);
        }
        ((LeaderState)_state).OnHeardFrom(request.Replica);
        // The driver checks that the snapshot exists when it reads it.
        return new FetchSnapshotReply(
            ErrorCode.None, NamedLeader, NamedLeaderEndpoint, request.SnapshotId, Position: request.Position, MaxBytes: request.MaxBytes);
    }

    private UpdateVoterReply? UpdateVoter(long token, UpdateVoterRequest request)
    {
        if (RefuseUnlessLeader(request.Epoch) is { } error)
        {
            return new UpdateVoterReply(error, NamedLeader, NamedLeaderEndpoint);
        }
        ((LeaderState)_state).OnHeardFrom(request.Voter);
        return ((LeaderState)_state).Changes.Update(token, request);
    }

    private ChangeVotersReply? RefuseChange() => RefuseUnlessLeader(Epoch) is { } error ? new ChangeVotersReply(error) : null;

    private VoteReply AnswerVote(ErrorCode error, bool isGranted) => new(error, NamedLeader, NamedLeaderEndpoint, isGranted);

    private ErrorCode? RefuseForEpoch(int senderId, int epoch) =>
        epoch < Epoch ? ErrorCode.FencedLeaderEpoch : senderId < 0 ? ErrorCode.InvalidRequest : null;

    /// <summary>An epoch has one leader: a contradicting message is ignored.</summary>
    private ErrorCode? RefuseForLeader(int leaderId, int epoch) =>
        leaderId == Self.Id || (epoch == Epoch && _state.LeaderId >= 0 && _state.LeaderId != leaderId) ? ErrorCode.InvalidRequest : null;

    private ErrorCode? RefuseUnlessLeader(int epoch) =>
        epoch < Epoch ? ErrorCode.FencedLeaderEpoch
        : epoch > Epoch ? ErrorCode.UnknownLeaderEpoch
        : _state is not LeaderState ? ErrorCode.NotLeaderOrFollower
        : null;

    private bool IsForThisNode(ReplicaKey voter) => !voter.IsSome || voter.Covers(Self);

    /// <summary>A node at the endpoints in its request, or else at those in the voter set.</summary>
    internal QuorumNode? NodeOf(int id, ImmutableArray<BrokerEndpoint> endpoints) => QuorumNode.At(id, endpoints, Options.ControllerListener) ?? NodeOf(id);
}
