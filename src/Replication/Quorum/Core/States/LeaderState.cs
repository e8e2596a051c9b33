using System.Collections.Immutable;
using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Replication.Quorum.Core;

/// <summary>
/// The node leads the epoch. It appends, serves fetches, tracks the replicas' flushed offsets, and resigns when it loses contact with a majority (check-quorum).
/// </summary>
internal sealed class LeaderState : EpochState
{
    private const int ObserverSessionMs = 300_000;

    private readonly ImmutableArray<int> _grantingVoters;
    private readonly Dictionary<int, ReplicaProgress> _voters = [];
    private readonly Dictionary<ReplicaKey, ReplicaProgress> _observers = [];
    private readonly HashSet<int> _heardVoters = [];
    private readonly ParkedFetches _parked = new();
    private long _checkQuorumDeadlineMs;
    private long _beginEpochAtMs;
    private VoterSet? _countedVoters;

    public LeaderState(QuorumCore core, int epoch, ImmutableArray<int> grantingVoters)
        : base(core, epoch, ReplicaKey.None)
    {
        _grantingVoters = grantingVoters;
        EpochStartOffset = core.Log.EndOffset;
        _beginEpochAtMs = NowMs;
        Changes = new VoterChanges(core, this);
        CountVoters();
    }

    /// <inheritdoc/>
    public override int LeaderId => Core.Self.Id;

    /// <inheritdoc/>
    public override QuorumNode? LeaderNode => Core.NodeOf(Core.Self.Id, Core.Options.Endpoints);

    /// <inheritdoc/>
    public override int NamedLeaderId => Core.Self.Id;

    /// <summary>The high watermark of this epoch; -1 until its first record is committed. Until then the leader reports none to others.</summary>
    public long HighWatermark { get; private set; } = -1;

    /// <summary>The offset of the first record of the epoch.</summary>
    public long EpochStartOffset { get; }

    /// <summary>Changes of the voters.</summary>
    public VoterChanges Changes { get; }

    /// <inheritdoc/>
    public override long DeadlineMs => Math.Min(
        Math.Min(_parked.DeadlineMs, Changes.DeadlineMs), IsAlone ? long.MaxValue : Math.Min(QuorumDeadlineMs, _beginEpochAtMs));

    /// <summary>The last time at which a majority followed this node, so that no other leader could have committed anything.</summary>
    public override long? CurrentAtMs
    {
        get
        {
            long? latest = null;
            foreach (ReplicaProgress voter in _voters.Values)
            {
                if (FollowedUntilMs(voter) is { } until && !(until <= latest) && HasMajorityAt(until))
                {
                    latest = until;
                }
            }
            return HighWatermark < 0 ? null : latest;
        }
    }

    // Voters persist their new leader before they fetch.
    private long QuorumDeadlineMs => _checkQuorumDeadlineMs + Core.ExtraWaitMs;

    // One and a half times the followers' timeout, because their fetches take time.
    private long CheckQuorumMs => Core.Options.FetchTimeoutMs * 3L / 2;

    // A leader that has removed itself is not alone: it waits for the remaining voter.
    private bool IsAlone => _voters.Count == 1 && _voters.ContainsKey(Core.Self.Id);

    /// <summary>Without a record of its own epoch the leader could commit nothing, so it begins with one.</summary>
    public override void Enter()
    {
        VoterSet voters = Core.Voters.With(Core.Options.AsVoter);
        bool includeVoters = voters.KRaftVersion > 0 && (!Core.VoterHistory.IsRecorded || !voters.HasSameVoters(Core.Voters));
        Core.AppendOwn(this, ControlRecords.StartOfEpoch(
            EpochStartOffset, Epoch, Core.Now.UnixMs, Core.Self.Id, voters, _grantingVoters, includeVoters));
    }

    /// <inheritdoc/>
    public override void Leave()
    {
        AnswerParked(_parked.TakeAll(), _ => Core.RefuseFetch(ErrorCode.NotLeaderOrFollower));
        Changes.End(ErrorCode.NotLeaderOrFollower);
    }

    /// <inheritdoc/>
    public override bool Grants(VoteRequest request, bool isUpToDate) => false;

    /// <summary>The next state after a resignation.</summary>
    public ResignedState Resigned() => new(Core, Epoch,
    [
        .. _voters.Values.Where(voter => voter.Key.Id != Core.Self.Id).OrderByDescending(voter => voter.EndOffset).ThenBy(voter => voter.Key.Id)
            .Select(voter => voter.Key),
    ]);

    /// <inheritdoc/>
    public override void Poll()
    {
        AnswerParked(_parked.TakeExpired(NowMs), parked => Answer(parked.Request));
        Changes.Expire();
        if (IsAlone)
        {
            return;
        }
        if (Core.Rules.MustResign(Core.IsVoter, Core.VoterHistory.LastOffset, HighWatermark) || Core.Rules.HasLostQuorum(NowMs, QuorumDeadlineMs))
        {
            Core.Become(Resigned());
            return;
        }
        if (NowMs >= _beginEpochAtMs)
        {
            SendBeginEpochToSilentVoters();
        }
    }

    /// <inheritdoc/>
    public override bool OnAnswer(int from, QuorumReply answer)
    {
        if (answer is ProbeVoterReply probed)
        {
            Changes.OnProbed(from, probed);
        }
        return answer is BeginEpochReply or ProbeVoterReply;
    }

    /// <inheritdoc/>
    public override void OnFailureAside(int nodeId, RequestFailure failure) => Changes.OnProbed(nodeId, new ProbeVoterReply(
        failure == RequestFailure.Unsupported ? ErrorCode.UnsupportedVersion : ErrorCode.BrokerNotAvailable, new VersionRange(0, 0)));

    /// <summary>The log has grown.</summary>
    public void OnAppended()
    {
        if (!ReferenceEquals(_countedVoters, Core.Voters))
        {
            CountVoters();
        }
        AnswerParked(_parked.TakeAll(), parked => Answer(parked.Request));
    }

    /// <summary>More of the log is on the disk, which is this node's own acknowledgement.</summary>
    public void OnFlushed()
    {
        CountOwnLog();
        MaybeCommit();
    }

    /// <summary>Handles a fetch. It returns the response, or parks the request until there is new data and returns null.</summary>
    public FetchLogReply? OnFetch(long token, FetchLogRequest request)
    {
        (FetchFit fit, _) = Core.Log.Validate(request.Offset, request.LastFetchedEpoch);
        if (fit == FetchFit.Valid && request.Replica.IsSome)
        {
            Progress(request.Replica).OnFetch(request.Offset, Core.Log.EndOffset, Core.Now);
            OnHeardFrom(request.Replica);
            MaybeCommit();
        }
        FetchLogReply answer = Answer(request);
        bool isNews = answer.ReadFrom is not null || answer.Diverging is not null || answer.SnapshotId is not null || request.HighWatermark < answer.HighWatermark;
        if (isNews || request.MaxWaitMs <= 0)
        {
            return answer;
        }
        _parked.Add(new ParkedFetch(token, request, NowMs + request.MaxWaitMs));
        return null;
    }

    /// <summary>Records contact with a replica. Contact with a majority of the voters keeps this node the leader.</summary>
    public void OnHeardFrom(ReplicaKey replica)
    {
        if (!_voters.TryGetValue(replica.Id, out ReplicaProgress? voter) || !IsVoter(replica) || replica.Id == Core.Self.Id)
        {
            return;
        }
        voter.OnHeard(Core.Now);
        _heardVoters.Add(replica.Id);
        int needed = Core.Rules.Majority(_voters.Count) - (_voters.ContainsKey(Core.Self.Id) ? 1 : 0);
        if (_heardVoters.Count >= needed)
        {
            _heardVoters.Clear();
            _checkQuorumDeadlineMs = NowMs + CheckQuorumMs;
        }
    }

    /// <summary>Voters and observers as DescribeQuorum shows them.</summary>
    public (IReadOnlyList<ReplicaProgress> Voters, IReadOnlyList<ReplicaProgress> Observers) Describe() =>
        ([.. _voters.Values], [.. _observers.Values.Where(observer => NowMs - (observer.LastFetchMs ?? 0) < ObserverSessionMs)]);

    /// <summary>True if an observer has recently reached the end of the log.</summary>
    public bool IsCaughtUp(ReplicaKey replica) =>
        Core.Rules.IsCaughtUp(_observers.GetValueOrDefault(replica)?.LastCaughtUpMs, NowMs, CheckQuorumMs);

    /// <summary>Updates the tracked voters. The check-quorum timeout restarts, so new voters have time to fetch.</summary>
    private void CountVoters()
    {
        _countedVoters = Core.Voters;
        _checkQuorumDeadlineMs = NowMs + CheckQuorumMs;
        _heardVoters.Clear();
        Dictionary<int, ReplicaProgress> before = new(_voters);
        _voters.Clear();
        foreach (Voter voter in Core.Voters.Voters)
        {
            _voters[voter.NodeId] = before.TryGetValue(voter.NodeId, out ReplicaProgress? known) && known.Key == voter.Key ? known
                : _observers.Remove(voter.Key, out ReplicaProgress? observer) ? observer
                : new ReplicaProgress(voter.Key);
        }
        CountOwnLog();
    }

    private long? FollowedUntilMs(ReplicaProgress voter) => voter.Key.Id == Core.Self.Id ? NowMs : voter.FollowedUntilMs;

    private bool HasMajorityAt(long timeMs)
    {
        int following = 0;
        foreach (ReplicaProgress voter in _voters.Values)
        {
            following += FollowedUntilMs(voter) >= timeMs ? 1 : 0;
        }
        return following >= Core.Rules.Majority(_voters.Count);
    }

    private void CountOwnLog()
    {
        if (_voters.TryGetValue(Core.Self.Id, out ReplicaProgress? self))
        {
            self.EndOffset = Core.Rules.AcknowledgedByLeader(Core.Log);
        }
    }

    private bool IsVoter(ReplicaKey replica) => _countedVoters!.Find(replica.Id) is { } voter && Core.Rules.IsVoter(voter, replica);

    private ReplicaProgress Progress(ReplicaKey replica)
    {
        if (IsVoter(replica))
        {
            return _voters[replica.Id];
        }
        if (!_observers.TryGetValue(replica, out ReplicaProgress? observer))
        {
            foreach (ReplicaKey gone in _observers.Where(each => NowMs - (each.Value.LastFetchMs ?? 0) >= ObserverSessionMs).Select(each => each.Key).ToList())
            {
                _observers.Remove(gone);
            }
            observer = _observers[replica] = new ReplicaProgress(replica);
        }
        return observer;
    }

    /// <summary>Advances the high watermark to the offset that a majority has flushed.</summary>
    private void MaybeCommit()
    {
        long[] ends = [.. _voters.Values.Select(voter => voter.EndOffset)];
        Array.Sort(ends);
        long offset = ends[^Core.Rules.Majority(ends.Length)];
        if (offset <= HighWatermark || !Core.Rules.MayCommit(offset, EpochStartOffset))
        {
            return;
        }
        HighWatermark = offset;
        Core.LearnCommitted(offset);
        Core.AdvanceHighWatermark(offset);
        Changes.OnCommitted(offset);
        AnswerParked(_parked.TakeAll(), parked => Answer(parked.Request));
    }

    private FetchLogReply Answer(FetchLogRequest request)
    {
        (FetchFit fit, OffsetAndEpoch point) = Core.Log.Validate(request.Offset, request.LastFetchedEpoch);
        var answer = new FetchLogReply(
            ErrorCode.None, Core.NamedLeader, Core.NamedLeaderEndpoint, HighWatermark, Core.Log.StartOffset, MaxBytes: request.MaxBytes);
        return fit switch
        {
            FetchFit.Diverging => answer with { Diverging = point },
            FetchFit.NeedsSnapshot => answer with { SnapshotId = point },
            _ => answer with { ReadFrom = request.Offset < Core.Log.EndOffset ? request.Offset : null },
        };
    }

    private void AnswerParked(List<ParkedFetch> fetches, Func<ParkedFetch, FetchLogReply> answer)
    {
        foreach (ParkedFetch fetch in fetches)
        {
            Core.Emit(new SendReply(fetch.Token, answer(fetch)));
        }
    }

    private void SendBeginEpochToSilentVoters()
    {
        int everyMs = Core.Options.FetchTimeoutMs / 2;
        foreach (ReplicaProgress voter in _voters.Values)
        {
            bool isSilent = voter.LastFetchMs is not { } lastMs || NowMs - lastMs >= everyMs;
            if (isSilent && voter.Key.Id != Core.Self.Id && Core.NodeOf(voter.Key.Id) is { } node)
            {
                Core.MaybeSend(node, () => new BeginEpochRequest(Epoch, Core.Self.Id, voter.Key, Core.Options.Endpoints));
            }
        }
        _beginEpochAtMs = NowMs + everyMs;
    }
}
