namespace Compat.Replication.Quorum.Core;

/// <summary>A node's state in an epoch, which determines its actions and responses.</summary>
internal abstract class EpochState(QuorumCore core, int epoch, ReplicaKey votedFor)
{
    /// <summary>The epoch.</summary>
    public int Epoch { get; } = epoch;

    /// <summary>This node's vote in the epoch.</summary>
    public ReplicaKey VotedFor { get; } = votedFor;

    /// <summary>The leader of the epoch, alive or not, -1 while it is not known. A node that knows it votes for no other.</summary>
    public virtual int LeaderId => -1;

    /// <summary>Where that leader is reached, if known.</summary>
    public virtual QuorumNode? LeaderNode => null;

    /// <summary>The leader to name in responses; -1 without recent contact.</summary>
    public virtual int NamedLeaderId => -1;

    /// <summary>The leader that is reported to this node's own components.</summary>
    public virtual int LocalLeaderId => LeaderId;

    /// <summary>The last time at which this node is known to have had all committed records; null if there is none in this state.</summary>
    public virtual long? CurrentAtMs => null;

    /// <summary>The state that must survive a crash.</summary>
    public QuorumState Remembered => new(LeaderId, Epoch, VotedFor.Id, VotedFor.DirectoryId) { MayLackRecords = Core.MayLackRecords };

    /// <summary>When <see cref="Poll"/> is due; <see cref="long.MaxValue"/> for never.</summary>
    public abstract long DeadlineMs { get; }

    /// <summary>The election deadline to carry over into another epoch; null for a fresh timeout.</summary>
    public virtual long? ElectionDeadlineToKeepMs => null;

    protected QuorumCore Core { get; } = core;

    protected long NowMs => Core.NowMs;

    /// <summary>Whether a vote or a PreVote is granted. By default only a PreVote is: the epoch has a leader, or this node's own vote.</summary>
    /// <param name="request">The request.</param>
    /// <param name="isUpToDate">Whether the candidate has all of this node's log.</param>
    public virtual bool Grants(VoteRequest request, bool isUpToDate) => request.IsPreVote && GrantsPreVote(hearsLeader: false, isUpToDate);

    /// <summary>The same state with the vote given.</summary>
    public virtual EpochState WithVote(ReplicaKey candidate) => throw new InvalidOperationException($"{GetType().Name} gives no vote.");

    /// <summary>Sends the state's first messages.</summary>
    public virtual void Enter()
    {
    }

    /// <summary>Ends pending work. The next state is already current.</summary>
    public virtual void Leave()
    {
    }

    /// <summary>Runs the actions that are due.</summary>
    public abstract void Poll();

    /// <summary>Handles a successful response of this epoch. True if it made progress.</summary>
    public virtual bool OnAnswer(int from, QuorumReply answer) => false;

    /// <summary>Handles a request that got no response.</summary>
    public virtual void OnFailure(int nodeId, RequestFailure failure)
    {
    }

    /// <summary>Handles a request in the second slot that got no response.</summary>
    public virtual void OnFailureAside(int nodeId, RequestFailure failure)
    {
    }

    protected bool GrantsPreVote(bool hearsLeader, bool isUpToDate) => Core.Rules.MayPreVote(hearsLeader, isUpToDate);

    /// <summary>The vote of a node without a leader. A repeated request gets the same result.</summary>
    protected bool GrantsAsFreeVoter(VoteRequest request, bool isUpToDate) => request.IsPreVote
        ? GrantsPreVote(hearsLeader: false, isUpToDate)
        : Core.Rules.MayVote(VotedFor, LeaderId, request.Candidate, isUpToDate);

    /// <summary>When the next request can be sent to a node; always later than now.</summary>
    protected long ReadyAtMs(int nodeId) => Math.Max(Core.Requests.BusyUntilMs(nodeId), NowMs + 1);

    /// <summary>The earlier of a deadline and the first time at which one of the nodes can get another request.</summary>
    protected long EarliestOf(long deadlineMs, IEnumerable<int> nodeIds)
    {
        foreach (int nodeId in nodeIds)
        {
            deadlineMs = Math.Min(deadlineMs, ReadyAtMs(nodeId));
        }
        return deadlineMs;
    }

    /// <summary>Fetches from one of the known addresses, to discover the leader.</summary>
    protected void FetchFromAnyNode()
    {
        QuorumNode[] ready = [.. Others.Where(node => Core.Requests.IsReady(node.Id, NowMs))];
        if (ready.Length > 0 && !Others.Any(node => Core.Requests.IsInFlight(node.Id, NowMs)))
        {
            // Only a leader holds a fetch open.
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
            if (Core.Requests.IsInFlight(node.Id, NowMs))
            {
                return busyUntilMs;
            }
            readyMs = Math.Min(readyMs, busyUntilMs);
        }
        return readyMs;
    }

    private IEnumerable<QuorumNode> Others => Core.Bootstrap.Where(node => node.Id != Core.Self.Id);
}
