namespace Compat.Replication.Quorum.Core;

/// <summary>
/// A voter that has lost records cannot tell whether a candidate has all that it once acknowledged. Its vote is doubtful until it has caught
/// up with a leader. An empty log looks the same at a first start, so the candidate decides by what its own log knows of the voter.
/// </summary>
internal sealed partial class QuorumCore
{
    // Until when each voter counts as empty. Its requests renew that.
    private readonly Dictionary<int, long> _emptyUntilMs = [];
    private long _recordsOfferedUntilMs = long.MinValue;
    private long _firstCommitted = long.MaxValue;
    private long _committedElsewhere;

    /// <summary>Whether this node may have lost records or votes, and has not caught up with a leader since.</summary>
    public bool MayLackRecords { get; private set; }

    /// <summary>Whether this node knows that its cluster is not new. It then helps no empty log to lead.</summary>
    public bool HasHadMetadata { get; init; }

    /// <summary>Whether this node's log shows that another node has had the record at an offset. Only an election with a shorter log asks.</summary>
    public Func<int, long, bool> HasReached { get; init; } = (_, _) => false;

    /// <summary>The candidate that has last got this node's doubtful vote, and so has metadata; null if none has.</summary>
    public int? CandidateWithRecords { get; private set; }

    /// <summary>Whether another node has asked for this node's vote. The quorum then knows this process's address as that of its id.</summary>
    public bool WasAskedToVote { get; private set; }

    /// <summary>Whether a voter has committed records beyond this node's log. Only a voter that has lost them without knowing it would elect this node.</summary>
    internal bool LacksCommittedRecords => Log.EndOffset < _committedElsewhere;

    /// <summary>Whether this process has started with a log that may lack records, as on a new disk.</summary>
    internal bool HasStartedWithLoss { get; private set; }

    /// <summary>Whether this node has found its id among the voters with another directory, so that it replaces that entry.</summary>
    internal bool ReplacesOwnEntry { get; set; }

    // How long a request tells the state of its sender's log. A voter that follows a former leader asks nobody else for one fetch timeout.
    private long EvidenceEndMs => NowMs + (2L * Options.FetchTimeoutMs);

    /// <summary>Notes the high watermark of a voter that has refused this node.</summary>
    internal void NoteCommittedElsewhere(long highWatermark) => _committedElsewhere = Math.Max(_committedElsewhere, highWatermark);

    /// <summary>Whether this node's vote for a log is doubtful. Among two voters, the other one has every committed record.</summary>
    internal bool HasDoubts(long candidateEndOffset) => Rules.IsDoubtful(MayLackRecords) && candidateEndOffset > 0 && Voters.Voters.Length is not (1 or 2);

    /// <summary>
    /// How a granted vote counts. A node that starts for the first time has an empty log too, and must vote. A node that was restored from an older
    /// copy has no doubts itself.
    /// </summary>
    /// <param name="voter">The voter.</param>
    /// <param name="hasDoubts">Whether it knows that it may have lost records.</param>
    /// <param name="endOffset">The end of its log if that is shorter than this node's; otherwise -1.</param>
    internal Ballot Weigh(int voter, bool hasDoubts, long endOffset)
    {
        bool hasLostRecords = hasDoubts ? HasReached(voter, 0) : Rules.IsDoubtful(endOffset >= 0 && HasReached(voter, endOffset));
        return hasLostRecords ? Ballot.Doubtful : Ballot.Granted;
    }

    /// <summary>
    /// Whether all voters but the candidate and this node are known to be empty, so that they all would agree. Apache Kafka reads no doubtful
    /// vote, and needs a plain one then. A voter set with directory ids is in the log, so this node's set may be out of date.
    /// </summary>
    private bool AreOthersEmpty(VoteRequest request) =>
        !request.Voter.IsWhole
        && Voters.NodeIds.Contains(request.Candidate.Id)
        && Voters.NodeIds.All(voter => voter == Self.Id || voter == request.Candidate.Id || NowMs < _emptyUntilMs.GetValueOrDefault(voter, long.MinValue));

    // A voter without a leader fetches from the others or asks for their votes, and either request has the end of its log.
    private void NoteLogEnd(int nodeId, long endOffset)
    {
        if (MayLackRecords && Voters.NodeIds.Contains(nodeId))
        {
            _emptyUntilMs[nodeId] = endOffset == 0 ? EvidenceEndMs : long.MinValue;
        }
    }

    private void NoteDoubtfulVote(int candidateId)
    {
        CandidateWithRecords = candidateId;
        _recordsOfferedUntilMs = EvidenceEndMs;
    }

    // A node on a new disk learns from a candidate that its cluster is not new. That expires, because at a first start the candidate may fail for good.
    private bool WouldBeginAgain(long candidateEndOffset) => candidateEndOffset == 0 && (HasHadMetadata || NowMs < _recordsOfferedUntilMs);

    // The leader forgot this node's earlier acknowledgements at its first fetch, so they have committed nothing beyond that response's high watermark.
    private void EndDoubtsIfCaughtUp()
    {
        if (MayLackRecords && Math.Min(HighWatermark, Log.FlushedOffset) >= _firstCommitted)
        {
            MayLackRecords = false;
            Persist(_state.Remembered);
        }
    }
}
