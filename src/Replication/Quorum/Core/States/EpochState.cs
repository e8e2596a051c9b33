namespace Compat.Replication.Quorum.Core;

/// <summary>The state of a node in an epoch: what it does, and how it answers.</summary>
internal abstract class EpochState(QuorumCore core, int epoch, ReplicaKey votedFor)
{
    /// <summary>The epoch.</summary>
    public int Epoch { get; } = epoch;

    /// <summary>Whom this node has voted for in the epoch.</summary>
    public ReplicaKey VotedFor { get; } = votedFor;

    /// <summary>The leader of the epoch, alive or not, -1 while it is not known. A node that knows it votes for no other.</summary>
    public virtual int LeaderId => -1;

    /// <summary>Where that leader is reached, if known.</summary>
    public virtual QuorumNode? LeaderNode => null;

    /// <summary>The leader that answers name: only one that was heard of recently, else -1.</summary>
    public virtual int NamedLeaderId => -1;

    /// <summary>The leader that this node's own parts are told of.</summary>
    public virtual int ToldLeaderId => LeaderId;

    /// <summary>The last time at which this node is known to have had everything committed; null if there is none in this state.</summary>
    public virtual long? CurrentAtMs => null;

    /// <summary>What must outlive a crash.</summary>
    public QuorumState Remembered => new(LeaderId, Epoch, VotedFor.Id, VotedFor.DirectoryId);

    /// <summary>When <see cref="Poll"/> is due; <see cref="long.MaxValue"/> for never.</summary>
    public abstract long DeadlineMs { get; }

    /// <summary>When the next election is due, if that holds on in another epoch too; null for a fresh timeout.</summary>
    public virtual long? ElectionDeadlineToKeepMs => null;

    protected QuorumCore Core { get; } = core;

    protected long NowMs => Core.NowMs;

    /// <summary>Whether a vote or a PreVote is granted. By default only a PreVote is: the epoch has a leader, or this node's own vote.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isUpToDate">Whether the candidate has all of this node's log.</param>
    public virtual bool Grants(VoteRequest request, bool isUpToDate) => request.IsPreVote && GrantsPreVote(hearsLeader: false, isUpToDate);

    /// <summary>The same state with the vote given.</summary>
    public virtual EpochState WithVote(ReplicaKey candidate) => throw new InvalidOperationException($"{GetType().Name} gives no vote.");

    /// <summary>Speaks for the first time.</summary>
    public virtual void Enter()
    {
    }

    /// <summary>Ends what is open; the next state has already begun.</summary>
    public virtual void Leave()
    {
    }

    /// <summary>Does what is due.</summary>
    public abstract void Poll();

    /// <summary>An answer without error, of this epoch. True if it was worth something.</summary>
    public virtual bool OnAnswer(int from, QuorumAnswer answer) => false;

    /// <summary>A node did not answer.</summary>
    public virtual void OnFailure(int nodeId, RequestFailure failure)
    {
    }

    /// <summary>A node did not answer what was asked aside.</summary>
    public virtual void OnFailureAside(int nodeId, RequestFailure failure)
    {
    }

    protected bool GrantsPreVote(bool hearsLeader, bool isUpToDate) => Core.Rules.MayPreVote(hearsLeader, isUpToDate);

    /// <summary>How a node without a leader votes. A repeated request gets the same answer.</summary>
    protected bool GrantsAsFreeVoter(VoteRequest request, bool isUpToDate) => request.IsPreVote
        ? GrantsPreVote(hearsLeader: false, isUpToDate)
        : Core.Rules.MayVote(VotedFor, LeaderId, request.Candidate, isUpToDate);

    /// <summary>When the next request can be sent to a node; always later than now.</summary>
    protected long ReadyAtMs(int nodeId) => Math.Max(Core.Requests.BusyUntilMs(nodeId), NowMs + 1);

    /// <summary>A deadline, or the time before it at which one of some nodes can be asked again.</summary>
    protected long EarliestOf(long deadlineMs, IEnumerable<int> nodeIds)
    {
        foreach (int nodeId in nodeIds)
        {
            deadlineMs = Math.Min(deadlineMs, ReadyAtMs(nodeId));
        }
        return deadlineMs;
    }

    /// <summary>Asks one of the known addresses for the log, and thereby for the leader.</summary>
    protected void FetchFromAnyNode()
    {
        QuorumNode[] ready = [.. Others.Where(node => Core.Requests.IsReady(node.Id, NowMs))];
        if (ready.Length > 0 && !Others.Any(node => Core.Requests.IsUnderWay(node.Id, NowMs)))
        {
            // Only a leader holds a fetch back.
            Core.MaybeSend(ready[Core.RandomMs(ready.Length)], () => Core.NextFetch(Core.Options.FetchMaxWaitMs), Core.Options.FetchMaxWaitMs);
        }
    }

    /// <summary>When <see cref="FetchFromAnyNode"/> can ask again.</summary>
    protected long NextAnyNodeReadyMs()
    {
        long readyMs = long.MaxValue;
        foreach (QuorumNode node in Others)
        {
            long busyUntilMs = ReadyAtMs(node.Id);
            if (Core.Requests.IsUnderWay(node.Id, NowMs))
            {
                return busyUntilMs;
            }
            readyMs = Math.Min(readyMs, busyUntilMs);
        }
        return readyMs;
    }

    private IEnumerable<QuorumNode> Others => Core.Bootstrap.Where(node => node.Id != Core.Self.Id);
}
