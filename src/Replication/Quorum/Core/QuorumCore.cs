using Compat.Replication.Metadata;
using Compat.Wire.Records;

namespace Compat.Replication.Quorum.Core;

/// <summary>The reason why a request got no response.</summary>
internal enum RequestFailure
{
    /// <summary>The connection failed or broke, so the node's process may have ended.</summary>
    Broken,

    /// <summary>No response arrived in time.</summary>
    TimedOut,

    /// <summary>The node supports no version that can express the request.</summary>
    Unsupported,
}

/// <summary>
/// One node's KRaft state machine (KIP-595, KIP-630, KIP-853, KIP-996, KIP-1166), without clock, thread, network or file. Inputs change the state and produce
/// <see cref="QuorumEffect"/>s, which are executed in order before the next input. Each state has its own class (<see cref="EpochState"/>).
/// </summary>
/// <remarks>
/// <list type="bullet">
/// <item>Epoch and vote are on the disk before any message that depends on them is sent.</item>
/// <item>A fetch acknowledges all records before its offset, so a voter fetches only after a flush, and the leader
/// counts its own flushed end.</item>
/// <item>A leader commits nothing before a record of its own epoch, and nothing below the high watermark is ever truncated.</item>
/// <item>A leader is named to others only by itself and by nodes that have heard from it recently.</item>
/// </list>
/// </remarks>
internal sealed partial class QuorumCore
{
    // A disk that once hung for minutes must not delay the next election for as long.
    private const int MaxExtraWaitMs = 30_000;

    private readonly Random _random;
    private readonly List<QuorumEffect> _effects = [];
    private QuorumState? _persisted;
    private LeaderAndEpoch? _announced;
    private EpochState _state;

    /// <summary>Creates the core for a node's log.</summary>
    /// <param name="options">The node.</param>
    /// <param name="log">Its log as it is on the disk.</param>
    /// <param name="voters">The voters of that log.</param>
    /// <param name="random">For election timeouts.</param>
    /// <param name="rules">The safety rules; null for the correct ones. Tests pass mutants.</param>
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

    /// <summary>The nodes to ask for the leader while it is not known. The settings may lack later voters, so those of the log are asked too.</summary>
    public IEnumerable<QuorumNode> Bootstrap
    {
        get => field.Concat(Voters.NodeIds.Select(NodeOf).OfType<QuorumNode>()).DistinctBy(node => node.Id);
    }

    public LogIndex Log { get; }

    public VoterHistory VoterHistory { get; }

    /// <summary>The voters at the end of the log.</summary>
    public VoterSet Voters => Rules.EffectiveVoters(VoterHistory, HighWatermark);

    /// <summary>True if this node votes.</summary>
    public bool IsVoter => Options.CanBeVoter && Voters.Find(Self.Id) is { } voter && Rules.IsVoter(voter, Self);

    /// <summary>True if this node is the only voter.</summary>
    public bool IsOnlyVoter => IsVoter && Voters.Voters.Length == 1;

    /// <summary>All records below it are known to be committed. It never decreases within a process.</summary>
    public long HighWatermark { get; private set; }

    public EpochState State => _state;

    public int Epoch => _state.Epoch;

    /// <summary>Epoch and leader as the node itself sees them.</summary>
    public LeaderAndEpoch Leader => new(_state.LocalLeaderId, _state.Epoch);

    /// <summary>
    /// The extra wait in elections: twice the time that this node recently took to persist its vote. Another voter's disk may be as slow, and may still be writing the
    /// previous epoch when the request arrives.
    /// </summary>
    public long ExtraWaitMs { get; private set; }

    /// <summary>True if this node leads.</summary>
    public bool IsLeader => _state is LeaderState;

    /// <summary>
    /// The time until which this node's log counts as current. The evidence is up to two long-poll fetches old, so it lasts for three. A sole voter needs none.
    /// </summary>
    public long CurrentUntilMs => IsLeader && IsOnlyVoter ? long.MaxValue : _state.CurrentAtMs + (3L * Options.FetchMaxWaitMs) ?? long.MinValue;

    /// <summary>True once the node has started to shut down.</summary>
    public bool IsShuttingDown { get; private set; }

    /// <summary>
    /// Whether this node could act at once if it were elected. A node that is still applying committed records, such as opening thousands of logs after a crash, lets
    /// others go first.
    /// </summary>
    public bool CanDecide { get; set; } = true;

    /// <summary>When the next <see cref="Tick"/> is due, by <see cref="Moment.ElapsedMs"/>; <see cref="long.MaxValue"/> for never.</summary>
    public long NextTickMs => _state.DeadlineMs;

    internal bool StandsForElection => MayStand && (CanDecide || IsOnlyVoter);

    /// <summary>True if this node may lead.</summary>
    internal bool MayStand => Options.CanBeVoter && !IsShuttingDown && !WouldBeginAgain(Log.EndOffset)
        && Rules.MayStand(IsVoter, VoterHistory.MayVoteElsewhere(Self, HighWatermark));

    internal QuorumRules Rules { get; }

    internal Requests Requests { get; }

    internal Moment Now { get; private set; }

    internal long NowMs => Now.ElapsedMs;

    /// <summary>Whether there are pending effects.</summary>
    public bool HasEffects => _effects.Count > 0;

    /// <summary>Takes the pending effects. The caller executes them in order before the next input.</summary>
    public List<QuorumEffect> TakeEffects()
    {
        List<QuorumEffect> taken = [.. _effects];
        _effects.Clear();
        return taken;
    }

    /// <summary>Starts in the persisted state. A sole voter leads when this returns.</summary>
    public void Start(QuorumState remembered, Moment now)
    {
        Now = now;
        _persisted = remembered;
        MayLackRecords = remembered.MayLackRecords;
        HasStartedWithLoss = MayLackRecords;
        Become(StateAfterStart(remembered));
        Poll();
    }

    /// <summary>Handles the passage of time.</summary>
    public void Tick(Moment now)
    {
        Now = now;
        Poll();
    }

    /// <summary>
    /// Reports the duration of a <see cref="PersistElection"/>. The core's clock excludes that time, because a node that is writing handles no messages and must not
    /// blame others for the silence.
    /// </summary>
    public void ElectionPersisted(long tookMs) => ExtraWaitMs = Math.Min(MaxExtraWaitMs, Math.Max(2 * tookMs, ExtraWaitMs / 2));

    /// <summary>Reports that the log is flushed up to an offset. The epoch is that of the record before the offset.</summary>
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
    /// Registers a batch that is already appended to the log. The append comes first because a full disk may reject it, and the core must then be unchanged.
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

    /// <summary>Resigns the leadership of an epoch, if this node has it. The most up-to-date voter stands first.</summary>
    public void Resign(int epoch, Moment now)
    {
        Now = now;
        if (_state is LeaderState leader && leader.Epoch == epoch)
        {
            Become(leader.Resigned());
        }
        Poll();
    }

    /// <summary>Stops taking part in elections. A leader with other voters resigns, and is done (<see cref="IsShutDown"/>) when they have acknowledged that.</summary>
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
    public bool IsShutDown => IsShuttingDown && _state is not ResignedState { IsAcknowledgedByAll: false };

    /// <summary>Reports a new snapshot of the committed log, and the log's start after any cleanup.</summary>
    public void SnapshotCreated(OffsetAndEpoch id, OffsetAndEpoch earliest, long logStartOffset) => Log.AddSnapshot(id, earliest, logStartOffset);

    /// <summary>Reports that a fetched snapshot has replaced the log.</summary>
    public void SnapshotInstalled(OffsetAndEpoch id, VoterSet voters, Moment now)
    {
        Now = now;
        Log.StartAt(id);
        VoterHistory.StartAt(Rules.VotersOfSnapshot(voters, VoterHistory.Configured));
        AdvanceHighWatermark(id.Offset);
        (_state as FollowerState)?.OnSnapshotDone();
        Poll();
    }

    /// <summary>Reports that a fetched snapshot is corrupt, so that it is fetched again.</summary>
    public void SnapshotRejected(Moment now)
    {
        Now = now;
        (_state as FollowerState)?.OnSnapshotDone();
        Poll();
    }

    /// <summary>Raises kraft.version as the leader of an epoch; see <see cref="VoterChanges.Upgrade"/>.</summary>
    public string? UpgradeKRaftVersion(int epoch, short level, bool validateOnly, Moment now)
    {
        Now = now;
        string? problem = MayPropose(epoch) ? ((LeaderState)_state).Changes.Upgrade(level, validateOnly) : "This controller is no longer the active one.";
        Poll();
        return problem;
    }

    internal void Emit(QuorumEffect effect) => _effects.Add(effect);

    internal int RandomMs(int limitMs) => limitMs <= 0 ? 0 : _random.Next(limitMs);

    internal long ElectionDeadlineMs() => NowMs + Options.ElectionTimeoutMs + RandomMs(Options.ElectionTimeoutMs);

    /// <summary>The node of a voter; null if its address is unknown.</summary>
    internal QuorumNode? NodeOf(int voterId) => Voters.Find(voterId)?.NodeAt(Options.ControllerListener);

    /// <summary>Sends a request unless the node has one in flight or is in backoff.</summary>
    internal void MaybeSend(QuorumNode to, Func<QuorumRequest> request, int extraWaitMs = 0)
    {
        if (Requests.IsReady(to.Id, NowMs))
        {
            long correlationId = Requests.Begin(to.Id, NowMs, extraWaitMs);
            Emit(new SendRequest(to, correlationId, request()));
        }
    }

    /// <summary>Sends a request in the node's second slot, if that is free.</summary>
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
        if (_firstCommitted == long.MaxValue && offset >= 0)
        {
            _firstCommitted = offset;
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

    /// <summary>Registers a batch at the end of the log, with any voter change in it.</summary>
    private void NoteBatch(RecordBatch batch)
    {
        Log.Append(batch.PartitionLeaderEpoch, batch.NextOffset);
        if (batch.IsControl)
        {
            VoterHistory.Add(batch.BaseOffset, ControlRecords.Apply(VoterHistory.Last, batch));
        }
    }

    /// <summary>Polls the state, and polls each new state at once.</summary>
    private void Poll()
    {
        EndDoubtsIfCaughtUp();
        EpochState before;
        do
        {
            before = _state;
            before.Poll();
        }
        while (!ReferenceEquals(before, _state));
    }
}
