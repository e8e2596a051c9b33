using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum.Core;

/// <summary>Why a request was not answered.</summary>
internal enum RequestFailure
{
    /// <summary>The connection could not be made or broke: the node's process may have ended.</summary>
    Broken,

    /// <summary>No answer in time.</summary>
    TimedOut,

    /// <summary>The node cannot say what was asked in any version.</summary>
    Unsupported,
}

/// <summary>
/// KRaft as one node plays it (KIP-595, KIP-630, KIP-853, KIP-996, KIP-1166), without clock, thread, network or file:
/// inputs change the state and leave <see cref="QuorumEffect"/>s, which are carried out in order before the next input.
/// What a node does in each state of an epoch is the state's own class (<see cref="EpochState"/>).
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item>Epoch and vote are on the disk before a message that follows from them leaves.</item>
/// <item>A fetch acknowledges what is before its offset, so a voter only fetches past what it has flushed, and the leader
/// counts its own flushed end.</item>
/// <item>A leader commits nothing before a record of its own epoch, and nothing below the high watermark is ever cut.</item>
/// <item>A leader is named to others only by itself and by those who heard from it recently.</item>
/// </list>
/// </remarks>
internal sealed partial class QuorumCore
{
    // A disk that hangs for minutes says nothing about the next election.
    private const int MaxExtraWaitMs = 30_000;

    private readonly Random _random;
    private bool _hasLearnedCommitted;
    private readonly List<QuorumEffect> _effects = [];
    private QuorumState? _persisted;
    private LeaderAndEpoch? _told;
    private EpochState _state;

    /// <summary>Makes the core of a node upon its log.</summary>
    /// <param name="options">The node.</param>
    /// <param name="log">Its log as it is on the disk.</param>
    /// <param name="voters">The voters of that log.</param>
    /// <param name="random">For election timeouts.</param>
    /// <param name="rules">The rules; null for those that are right.</param>
    public QuorumCore(MetadataQuorumOptions options, LogIndex log, VoterHistory voters, Random random, QuorumRules? rules = null)
    {
        Rules = rules ?? new QuorumRules();
        Options = options;
        Bootstrap = options.BootstrapNodes();
        Log = log;
        VoterHistory = voters;
        _random = random;
        HighWatermark = Math.Max(log.StartOffset, log.LatestSnapshot?.Offset ?? 0);
        Requests = new Requests(options);
        _state = new UnattachedState(this, 0, -1, ReplicaKey.None, long.MaxValue);
    }

    public MetadataQuorumOptions Options { get; }

    public ReplicaKey Self => new(Options.NodeId, Options.DirectoryId);

    /// <summary>The nodes to ask for the leader while it is not known.</summary>
    public IEnumerable<QuorumNode> Bootstrap
    {
        get => Options.IsDiscovered ? field.Concat(Voters.NodeIds.Select(NodeOf).OfType<QuorumNode>()) : field;
    }

    public LogIndex Log { get; }

    public VoterHistory VoterHistory { get; }

    /// <summary>The voters as the end of the log has them.</summary>
    public VoterSet Voters => Rules.EffectiveVoters(VoterHistory, HighWatermark);

    /// <summary>True if this node votes.</summary>
    public bool IsVoter => Options.CanBeVoter && Voters.Find(Self.Id) is { } voter && Rules.IsVoter(voter, Self);

    /// <summary>True if this node is the only voter.</summary>
    public bool IsOnlyVoter => IsVoter && Voters.Voters.Length == 1;

    /// <summary>Everything below is committed as far as this node knows. Never goes down while the process lives.</summary>
    public long HighWatermark { get; private set; }

    public EpochState State => _state;

    public int Epoch => _state.Epoch;

    /// <summary>Epoch and leader as the node itself sees them.</summary>
    public LeaderAndEpoch Leader => new(_state.ToldLeaderId, _state.Epoch);

    /// <summary>
    /// How much longer than its settings say this node waits in elections: as long as it has recently taken to write its own vote, twice. Another voter's
    /// disk may be as slow, and may be busy with the epoch before when the request comes.
    /// </summary>
    public long ExtraWaitMs { get; private set; }

    /// <summary>True if this node leads.</summary>
    public bool IsLeader => _state is LeaderState;

    /// <summary>
    /// Until when this node's log counts as current. The proof is up to two held fetches old, so it lasts for three. A sole voter needs none.
    /// </summary>
    public long CurrentUntilMs => IsLeader && IsOnlyVoter ? long.MaxValue : _state.CurrentAtMs + (3L * Options.FetchMaxWaitMs) ?? long.MinValue;

    /// <summary>True once the node does not want to take part any more.</summary>
    public bool IsShuttingDown { get; private set; }

    /// <summary>
    /// Whether this node could decide at once if it were elected. One that is busy with what is committed already, as with thousands of
    /// logs after a crash, lets others go first.
    /// </summary>
    public bool CanDecide { get; set; } = true;

    /// <summary>When the next <see cref="Tick"/> is due, by <see cref="Moment.ElapsedMs"/>; <see cref="long.MaxValue"/> for never.</summary>
    public long NextTickMs => _state.DeadlineMs;

    internal bool StandsForElection => MayStand && (CanDecide || IsOnlyVoter);

    /// <summary>True if this node may lead.</summary>
    internal bool MayStand => Options.CanBeVoter && !IsShuttingDown && Rules.MayStand(IsVoter, VoterHistory.MayVoteElsewhere(Self, HighWatermark));

    internal QuorumRules Rules { get; }

    internal Requests Requests { get; }

    internal Moment Now { get; private set; }

    internal long NowMs => Now.ElapsedMs;

    /// <summary>Whether there is anything to be done.</summary>
    public bool HasEffects => _effects.Count > 0;

    /// <summary>Takes what is to be done; the caller does it in order before the next input.</summary>
    public List<QuorumEffect> TakeEffects()
    {
        List<QuorumEffect> taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>Begins, in the state that the node remembers of before. An only voter leads when this returns.</summary>
    public void Start(QuorumState remembered, Moment now)
    {
        Now = now;
        _persisted = remembered;
        Become(StateAfterStart(remembered));
        Poll();
    }

    /// <summary>Time has passed.</summary>
    public void Tick(Moment now)
    {
        Now = now;
        Poll();
    }

    /// <summary>
    /// A <see cref="PersistElection"/> was carried out and took so long. The time that the core is given does not include it: a node that writes can neither
    /// hear nor answer, and must not hold that against others.
    /// </summary>
    public void ElectionPersisted(long tookMs) => ExtraWaitMs = Math.Min(MaxExtraWaitMs, Math.Max(2 * tookMs, ExtraWaitMs / 2));

    /// <summary>The log was on the disk up to an offset; the record before that is of the epoch.</summary>
    public void Flushed(OffsetAndEpoch end, Moment now)
    {
        Now = now;
        if (end.Offset > Log.FlushedOffset && Rules.IsFlushOf(Log, end))
        {
            Log.Flushed(Math.Min(end.Offset, Log.EndOffset));
            (_state as LeaderState)?.OnFlushed();
            (_state as FollowerState)?.OnFlushed();
        }
        Poll();
    }

    /// <summary>True if this node leads an epoch and may append to the log in it.</summary>
    public bool MayPropose(int epoch) => IsLeader && Epoch == epoch && !IsShuttingDown;

    /// <summary>
    /// Notes a batch that the log has taken already, at its end. In this order, because a device without room refuses it, and then
    /// nothing may have followed from it.
    /// </summary>
    /// <exception cref="InvalidOperationException">This node may not propose in the batch's epoch, or it does not continue the log.</exception>
    public void Propose(ReadOnlyMemory<byte> batch, Moment now)
    {
        Now = now;
        var parsed = new RecordBatch(batch);
        if (_state is not LeaderState leader || !MayPropose(parsed.PartitionLeaderEpoch))
        {
            throw new InvalidOperationException($"Node {Self.Id} may not append a batch of epoch {parsed.PartitionLeaderEpoch} in epoch {Epoch}.");
        }
        NoteOwn(leader, parsed);
        Poll();
    }

    /// <summary>Gives the leadership of an epoch up, if this node has it, and lets the best of the others go first.</summary>
    public void Resign(int epoch, Moment now)
    {
        Now = now;
        if (_state is LeaderState leader && leader.Epoch == epoch)
        {
            Become(leader.Resigned());
        }
        Poll();
    }

    /// <summary>
    /// Takes part in no election any more. A leader among others resigns, and is done (<see cref="IsShutDown"/>) when they know.
    /// </summary>
    public void ShutDown(Moment now)
    {
        Now = now;
        IsShuttingDown = true;
        if (_state is LeaderState leader && !IsOnlyVoter)
        {
            Become(leader.Resigned());
        }
        Poll();
    }

    /// <summary>True when no other node needs this one any more.</summary>
    public bool IsShutDown => IsShuttingDown && _state is not ResignedState { IsEverybodyTold: false };

    /// <summary>A snapshot of the committed log was made, and perhaps what it makes needless was removed.</summary>
    public void SnapshotCreated(OffsetAndEpoch id, OffsetAndEpoch earliest, long logStartOffset) => Log.AddSnapshot(id, earliest, logStartOffset);

    /// <summary>A fetched snapshot has taken the place of the log.</summary>
    public void SnapshotInstalled(OffsetAndEpoch id, VoterSet voters, Moment now)
    {
        Now = now;
        Log.StartAt(id);
        VoterHistory.StartAt(Rules.VotersOfSnapshot(voters, VoterHistory.Configured));
        AdvanceHighWatermark(id.Offset);
        (_state as FollowerState)?.OnSnapshotDone();
        Poll();
    }

    /// <summary>A fetched snapshot is damaged: it is fetched again.</summary>
    public void SnapshotRejected(Moment now)
    {
        Now = now;
        (_state as FollowerState)?.OnSnapshotDone();
        Poll();
    }

    /// <summary>Raises kraft.version as the leader of an epoch; see <see cref="VoterChanges.Upgrade"/>.</summary>
    public string? UpgradeKRaftVersion(int epoch, short level, bool isTrial, Moment now)
    {
        Now = now;
        string? problem = MayPropose(epoch) ? ((LeaderState)_state).Changes.Upgrade(level, isTrial) : "This controller is not the active one any more.";
        Poll();
        return problem;
    }

    internal void Emit(QuorumEffect effect) => _effects.Add(effect);

    internal int RandomMs(int limitMs) => limitMs <= 0 ? 0 : _random.Next(limitMs);

    internal long ElectionDeadlineMs() => NowMs + Options.ElectionTimeoutMs + RandomMs(Options.ElectionTimeoutMs);

    /// <summary>The node of a voter, or null if it is not known where that is.</summary>
    internal QuorumNode? NodeOf(int voterId) => Voters.Find(voterId)?.NodeAt(Options.ControllerListener);

    /// <summary>Sends a request if the node can be asked now.</summary>
    internal void MaybeSend(QuorumNode to, Func<QuorumRequest> request, int extraWaitMs = 0)
    {
        if (Requests.IsReady(to.Id, NowMs))
        {
            long correlationId = Requests.Begin(to.Id, NowMs, extraWaitMs);
            Emit(new SendRequest(to, correlationId, request()));
        }
    }

    /// <summary>Sends a request beside the others, if none such is under way to the node.</summary>
    internal bool TrySendAside(QuorumNode to, QuorumRequest request)
    {
        bool isReady = Requests.IsReady(to.Id, NowMs, isAside: true);
        if (isReady)
        {
            Emit(new SendRequest(to, Requests.Begin(to.Id, NowMs, extraWaitMs: 0, isAside: true), request));
        }
        return isReady;
    }

    internal FetchLogRequest NextFetch(int maxWaitMs) => new(
        Epoch, Self, Log.EndOffset, Log.LastEpoch, HighWatermark, maxWaitMs, Options.FetchMaxBytes);

    internal void LearnCommitted(long offset)
    {
        if (!_hasLearnedCommitted && offset >= 0)
        {
            _hasLearnedCommitted = true;
            Emit(new LearnCommitted(offset));
        }
    }

    internal void AdvanceHighWatermark(long offset)
    {
        if (offset > HighWatermark)
        {
            HighWatermark = offset;
            Emit(new Commit(offset));
        }
    }

    internal void AppendOwn(LeaderState leader, ReadOnlyMemory<byte> batch)
    {
        Emit(new AppendToLog(batch, Epoch));
        NoteOwn(leader, new RecordBatch(batch));
    }

    private void NoteOwn(LeaderState leader, RecordBatch batch)
    {
        if (batch.BaseOffset != Log.EndOffset)
        {
            throw new InvalidOperationException($"A batch at {batch.BaseOffset} does not continue the log, which ends at {Log.EndOffset}.");
        }
        NoteBatch(batch);
        Emit(new FlushLog());
        leader.OnAppended();
    }

    /// <summary>Notes a batch at the end of the log and what it says of the voters.</summary>
    private void NoteBatch(RecordBatch batch)
    {
        Log.Append(batch.PartitionLeaderEpoch, batch.NextOffset);
        if (batch.IsControl)
        {
            VoterHistory.Add(batch.BaseOffset, ControlRecords.Apply(VoterHistory.Last, batch));
        }
    }

    /// <summary>Lets the state do what is due; what follows from a change of state is due at once.</summary>
    private void Poll()
    {
        EpochState before;
        do
        {
            before = _state;
            before.Poll();
        }
        while (!ReferenceEquals(before, _state));
    }
}
