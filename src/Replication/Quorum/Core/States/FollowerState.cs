using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The node follows the epoch's leader: it fetches, truncates records that the leader lacks, and learns the high watermark. A voter whose fetches time out starts a
/// PreVote. An observer asks other nodes for a newer leader.
/// </summary>
internal sealed class FollowerState(QuorumCore core, int epoch, QuorumNode leader, ReplicaKey votedFor) : EpochState(core, epoch, votedFor)
{
    private readonly Introduction _introduction = new(core);
    private long _fetchDeadlineMs = core.NowMs + core.Options.FetchTimeoutMs;
    private long? _heardAtMs;
    private long? _fetchedAtMs;
    private long? _currentAtMs;
    private SnapshotFetch? _snapshot;

    /// <inheritdoc/>
    public override int LeaderId => leader.Id;

    /// <inheritdoc/>
    public override QuorumNode? LeaderNode => leader;

    /// <inheritdoc/>
    public override int NamedLeaderId => Core.Rules.MayName(HasHeard) ? leader.Id : -1;

    /// <inheritdoc/>
    public override long? CurrentAtMs => _currentAtMs;

    /// <inheritdoc/>
    public override long DeadlineMs
    {
        get
        {
            long fetchMs = IsUnflushed ? long.MaxValue : ReadyAtMs(leader.Id);
            long discoveryMs = Core.Requests.IsInFlight(leader.Id, NowMs) ? long.MaxValue : NextAnyNodeReadyMs();
            return Math.Min(Core.StandsForElection && !IsUnflushed ? _fetchDeadlineMs : long.MaxValue, Math.Min(fetchMs, discoveryMs));
        }
    }

    /// <summary>Whether this node has had recent contact with the leader itself. Another node's report does not count.</summary>
    private bool HasHeard => _heardAtMs is { } heardAtMs && NowMs - heardAtMs < Core.Options.FetchTimeoutMs;

    /// <summary>True while a fetch would acknowledge unflushed records.</summary>
    private bool IsUnflushed => Core.Options.CanBeVoter && !Core.Rules.MayFetch(Core.Log);

    /// <summary>A node that hears a leader refuses PreVotes, and a vote is never granted in the epoch of a leader.</summary>
    public override bool Grants(VoteRequest request, bool isUpToDate) => request.IsPreVote && GrantsPreVote(HasHeard, isUpToDate);

    /// <inheritdoc/>
    public override void Poll()
    {
        // After a successful fetch this node knows the leader, and the voters that its log names.
        if (HasHeard && _snapshot is null && _introduction.Next() is { } request)
        {
            Core.TrySendAside(leader, request);
        }
        // The last voter goes on fetching from a leader that is removing itself. That leader and its observers would otherwise wait for a timeout.
        bool hasNobodyToFollow = Core.IsOnlyVoter && !HasHeard;
        if (Core.StandsForElection && (hasNobodyToFollow || (NowMs >= _fetchDeadlineMs && !IsUnflushed)))
        {
            Core.BecomeProspective();
        }
        else if (Core.Requests.IsReady(leader.Id, NowMs))
        {
            FetchFromLeader();
        }
        else if (!Core.Requests.IsInFlight(leader.Id, NowMs))
        {
            // The leader does not answer: another node may know a newer one.
            FetchFromAnyNode();
        }
    }

    /// <summary>Records contact with the leader.</summary>
    public void OnHeard() => _heardAtMs = NowMs;

    /// <summary>Restarts the fetch timeout after a flush, because no fetch could be sent during it.</summary>
    public void OnFlushed()
    {
        if (_heardAtMs is not null)
        {
            _fetchDeadlineMs = Math.Max(_fetchDeadlineMs, NowMs + Core.Options.FetchTimeoutMs);
        }
    }

    /// <summary>Handles the leader's resignation. Its first successor stands for election at once, and the others a little later.</summary>
    public void OnResigned(ImmutableArray<ReplicaKey> successors)
    {
        _heardAtMs = null;
        int place = 0;
        while (place < successors.Length && !successors[place].Covers(Core.Self))
        {
            place++;
        }
        _fetchDeadlineMs = NowMs + BackoffMs(place, successors.Length);
    }

    /// <inheritdoc/>
    public override bool OnAnswer(int from, QuorumReply answer) => answer switch
    {
        FetchLogReply fetched => OnFetched(from, fetched),
        FetchSnapshotReply piece => OnSnapshotPiece(from, piece),
        UpdateVoterReply or ChangeVotersReply => OnIntroduced(answer),
        _ => false,
    };

    /// <summary>A broken connection shows sooner than any timeout that the leader's process has ended.</summary>
    public override void OnFailure(int nodeId, RequestFailure failure)
    {
        if (nodeId == leader.Id && failure == RequestFailure.Broken)
        {
            _heardAtMs = null;
            _fetchDeadlineMs = Math.Min(_fetchDeadlineMs, NowMs + Core.RandomMs(Core.Options.ElectionJitterMs));
        }
    }

    /// <inheritdoc/>
    public override void OnFailureAside(int nodeId, RequestFailure failure)
    {
        if (failure == RequestFailure.Unsupported)
        {
            _introduction.OnUnsupported();
        }
    }

    /// <summary>The snapshot is installed, or has to be fetched again.</summary>
    public void OnSnapshotDone() => _snapshot = null;

    /// <summary>The leader no longer has the snapshot. The next fetch names its current one.</summary>
    public bool OnSnapshotLost()
    {
        _snapshot = null;
        OnProgress();
        return true;
    }

    private bool OnFetched(int from, FetchLogReply answer)
    {
        if (from != leader.Id && from >= 0)
        {
            return false;
        }
        bool isUseful = answer.Diverging is { } diverging ? Core.TruncateTo(diverging)
            : answer.SnapshotId is { } snapshot ? BeginSnapshot(snapshot)
            : Core.AppendFetched(answer.Records);
        if (isUseful)
        {
            OnProgress();
            Core.LearnCommitted(answer.HighWatermark);
            if (answer.Diverging is null && answer.SnapshotId is null)
            {
                Core.AdvanceHighWatermark(Math.Min(answer.HighWatermark, Core.Log.EndOffset));

                // This response may have been in flight during a pause. Its request was sent after the previous response, so that time is safe.
                _currentAtMs = answer.HighWatermark >= 0 && answer.HighWatermark <= Core.Log.EndOffset ? _fetchedAtMs : _currentAtMs;
            }
            _fetchedAtMs = NowMs;
        }
        return isUseful;
    }

    private bool BeginSnapshot(OffsetAndEpoch id)
    {
        if (!Core.Rules.MayReplaceLog(id, Core.Log.End, Core.HighWatermark))
        {
            return false;
        }
        _snapshot = new SnapshotFetch(id, 0);
        return true;
    }

    private bool OnSnapshotPiece(int from, FetchSnapshotReply piece)
    {
        if (from != leader.Id || _snapshot is not { } snapshot || piece.SnapshotId != snapshot.Id || piece.Position != snapshot.Position)
        {
            return false;
        }
        long position = snapshot.Position + piece.Bytes.Length;
        bool isLast = position >= piece.Size;
        if (piece.Bytes.IsEmpty && !isLast)
        {
            return false;
        }
        _snapshot = snapshot with { Position = position, IsComplete = isLast };
        Core.Emit(new StoreSnapshotPiece(snapshot.Id, snapshot.Position, piece.Bytes, isLast));
        OnProgress();
        return true;
    }

    private bool OnIntroduced(QuorumReply answer)
    {
        _introduction.OnAnswer(answer);
        return answer.Error == ErrorCode.None;
    }

    private void FetchFromLeader()
    {
        if (_snapshot is { } snapshot)
        {
            if (!snapshot.IsComplete)
            {
                Core.MaybeSend(leader, () => new FetchSnapshotRequest(
                    Epoch, Core.Self, snapshot.Id, snapshot.Position, Core.Options.FetchSnapshotMaxBytes));
            }
        }
        else if (!IsUnflushed)
        {
            Core.MaybeSend(leader, () => Core.NextFetch(Core.Options.FetchMaxWaitMs), Core.Options.FetchMaxWaitMs);
        }
    }

    private void OnProgress()
    {
        _heardAtMs = NowMs;
        _fetchDeadlineMs = NowMs + Core.Options.FetchTimeoutMs;
    }

    /// <summary>0 for the first successor, then doubling up to the maximum backoff, which also applies to unlisted nodes.</summary>
    private long BackoffMs(int place, int count)
    {
        int maxMs = Core.Options.ElectionBackoffMaxMs;
        return place == 0 && count > 0 ? 0
            : place >= count ? maxMs
            : Math.Min(maxMs, ((long)maxMs >> Math.Min(count - 1, 30)) << Math.Min(place - 1, 30));
    }

    /// <param name="Id">The snapshot's id.</param>
    /// <param name="Position">The bytes received so far.</param>
    /// <param name="IsComplete">Whether all bytes have arrived.</param>
    private sealed record SnapshotFetch(OffsetAndEpoch Id, long Position, bool IsComplete = false);
}
