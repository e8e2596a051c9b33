using System.Collections.Immutable;
using Compat.Client.Peers;
using Compat.Log;
using Compat.Platform;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Quorum;

/// <summary>
/// Drives a <see cref="QuorumCore"/> with its log, timer and peers. Inputs come from any thread and run under a lock, each with its effects (KRaftQuorum.Effects.cs).
/// Flushes run concurrently, so one flush covers all that was appended during the previous one. The listener also runs concurrently, because it may create ten thousand
/// partitions. A sole voter leads when <see cref="Start"/> returns.
/// </summary>
public sealed partial class KRaftQuorum : IMetadataQuorum
{
    private readonly Lock _gate = new();
    private readonly MetadataQuorumOptions _options;
    private readonly LogContext _context;
    private readonly MetadataLog _log;
    private readonly QuorumStateFile _stateFile;
    private readonly QuorumState _stateAtOpen;
    private readonly QuorumCore _core;
    private readonly QuorumSender _sender;
    private readonly QuorumWire _wire;
    private readonly CommittedFeed _feed;
    private readonly OffsetWaiters<ProposalOutcome> _waiters = new(ProposalOutcome.Committed);
    private readonly SerialWorker _flusher;
    private readonly ITimer _timer;
    private readonly TaskCompletionSource _shutDown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LeaderAndEpoch _leader = LeaderAndEpoch.None;
    private long _highWatermark;
    private long _currentUntilMs = long.MinValue;
    private TimeSpan _persisting;
    private bool _isStarted;
    private bool _isFlushHeld;
    private bool _isStopped;
    private bool _isDisposed;

    /// <summary>Opens the log in the node's metadata directory, and formats the directory if it is new.</summary>
    /// <param name="options">The node.</param>
    /// <param name="context">Storage and time.</param>
    /// <param name="random">For election timeouts.</param>
    /// <param name="peers">The connections to other nodes; null if there are none.</param>
    /// <exception cref="MetadataException">The log is damaged, or of a quorum with other voters.</exception>
    /// <exception cref="IOException">The device fails.</exception>
    public KRaftQuorum(MetadataQuorumOptions options, LogContext context, Random random, IPeers? peers = null)
    {
        _options = options;
        _context = context;
        var files = MetadataFiles.Open(options, context);
        _log = files.Log;
        _stateAtOpen = files.State;
        _stateFile = new QuorumStateFile(context.Storage, _log.DirectoryPath);
        BootstrapRecords = files.Formatting.BootstrapRecords;
        EndAtOpen = _log.EndOffset;
        _damageReports = new RepeatedFailure(context.Time);
        _rejections = new RepeatedFailure(context.Time);
        var registered = new RegisteredNodes(_log);
        _core = new QuorumCore(options, _log.Index(), files.Voters, random)
        {
            HasHadMetadata = files.IsLost,
            HasReached = (nodeId, offset) => HasReached(registered, nodeId, offset),
        };
        _highWatermark = _core.HighWatermark;
        _feed = new CommittedFeed(_log, context.Time) { Failed = Stop };
        _sender = new QuorumSender(options, peers, OnAnswer, OnFailure, context.Time, context.Logger);
        _wire = new QuorumWire(options.ClusterId);
        _flusher = new SerialWorker("metadata flush", context.Time, Flush);
        _timer = context.Time.CreateTimer(static quorum => ((KRaftQuorum)quorum!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// The id that the voters in the metadata log have for this node's directory; zero when they do not name it, or there is no log. For a
    /// directory that has lost its <c>meta.properties</c>.
    /// </summary>
    public static Uuid FindDirectoryId(MetadataQuorumOptions options, LogContext context)
    {
        if (!context.Storage.DirectoryExists(Path.Combine(options.LogDirectory, MetadataLog.TopicPartition.ToString())))
        {
            return Uuid.Zero;
        }
        var files = MetadataFiles.Open(options, context);
        files.Log.Close();
        return files.Voters.Last.Voters.FirstOrDefault(voter => voter.NodeId == options.NodeId)?.DirectoryId ?? Uuid.Zero;
    }

    /// <inheritdoc/>
    public int NodeId => _options.NodeId;

    /// <inheritdoc/>
    public LeaderAndEpoch Leader
    {
        get
        {
            lock (_gate)
            {
                return _leader;
            }
        }
    }

    /// <inheritdoc/>
    public long HighWatermark => Interlocked.Read(ref _highWatermark);

    /// <summary>The address of a node if it is this node's leader. A node that has only bootstrap servers may not know the voters' addresses.</summary>
    public BrokerEndpoint? AddressOfLeader(int nodeId)
    {
        lock (_gate)
        {
            return _core.State.LeaderNode is { } leader && leader.Id == nodeId
                ? new BrokerEndpoint(_options.ControllerListener, leader.Host, leader.Port, _options.ControllerProtocol)
                : null;
        }
    }

    /// <summary>Whether the other voters stop together with this one, so that it need not wait for them to acknowledge its resignation.</summary>
    public bool StopsWithOthers { get; set; }

    /// <summary>Whether the listener is still handling a call, such as opening the logs after a crash.</summary>
    public bool IsListenerBusy => _feed.IsBusy;

    /// <summary>Whether the listener has all recently committed records. False after a pause or a network partition. It takes no lock.</summary>
    public bool IsCurrent => !_isSuspended && Now.ElapsedMs + (long)_feed.BusyFor.TotalMilliseconds <= Volatile.Read(ref _currentUntilMs);

    /// <inheritdoc/>
    public IReadOnlyList<MetadataRecord> BootstrapRecords { get; }

    /// <inheritdoc/>
    public short KRaftVersion
    {
        get
        {
            lock (_gate)
            {
                return _core.Voters.KRaftVersion;
            }
        }
    }

    /// <inheritdoc/>
    public OffsetAndEpoch? LatestSnapshot => _log.Snapshots.Latest;

    /// <summary>The end of the log when it was opened.</summary>
    internal long EndAtOpen { get; }

    /// <summary>Whether the log is flushed before its records are applied.</summary>
    internal bool FlushesLog => _options.CanBeVoter;

    private Moment Now => new(
        (long)(_context.Time.GetElapsedTime(0) - _persisting).TotalMilliseconds, _context.Time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Flushes the log of a node that otherwise never does.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    internal void FlushAsObserver()
    {
        try
        {
            if (!FlushesLog)
            {
                _log.Flush();
            }
        }
        catch (StorageFullException)
        {
            // After a power failure, the directory may then count as an older copy, which loses nothing.
        }
    }

    /// <summary>The batches that the log has now, including uncommitted ones.</summary>
    internal IEnumerable<RecordBatch> ReplayLog() => _log.Replay();

    /// <inheritdoc/>
    public void Start(IMetadataQuorumListener listener)
    {
        lock (_gate)
        {
            _isStarted = true;
            _isFlushHeld = true;
            if (_options.CanBeVoter && !_core.IsVoter && !_options.IsDiscovered)
            {
                LogDoesNotVote(_context.Logger, string.Join(", ", _options.BootstrapServers.Select(server => $"{server.Host}:{server.Port}")));
            }
            _core.Start(_stateAtOpen, Now);
            Execute();
            if (_isSuspended)
            {
                throw new StorageFullException($"There is not enough disk space in {_log.DirectoryPath} to take part in the metadata quorum.");
            }
        }
        // The listener's first records, such as those of a new cluster's controller, share the flush with the start of the epoch.
        _feed.Start(listener);
        Volatile.Write(ref _isFlushHeld, false);
        if (_core.IsOnlyVoter)
        {
            Flush();
            _feed.Deliver();
        }
        else
        {
            _flusher.Signal();
        }
    }

    /// <inheritdoc/>
    public Proposal Append(int epoch, IReadOnlyList<MetadataRecord> records)
    {
        Proposal proposal = Proposal.NotLeader(epoch);
        Step(core =>
        {
            if (!core.MayPropose(epoch))
            {
                return;
            }
            long baseOffset = core.Log.EndOffset;
            Moment now = Now;
            if (MetadataBatchCodec.Encode(baseOffset, epoch, now.UnixMs, records) is not { } batch)
            {
                proposal = Proposal.TooLarge(epoch);
                return;
            }
            long lastOffset = baseOffset + records.Count - 1;

            // If the device fails from here on, the batch may be in the log after a restart. WaitAsync then reports an unknown outcome.
            proposal = new Proposal(ProposalStatus.Appended, epoch, lastOffset);
            if (Refusal(batch, epoch) is { } refusal)
            {
                proposal = refusal;
                return;
            }
            _feed.AddOwn(new CommittedBatch(baseOffset, lastOffset, epoch, now.UnixMs, batch.Length, records));
            core.Propose(batch, now);
        });
        return proposal;
    }

    /// <inheritdoc/>
    public ValueTask<ProposalOutcome> WaitAsync(Proposal proposal, CancellationToken cancellation = default)
    {
        if (proposal.Status != ProposalStatus.Appended)
        {
            return new ValueTask<ProposalOutcome>(ProposalOutcome.NotLeader);
        }
        lock (_gate)
        {
            // Under another leader, the fate of this log's uncommitted records is unknown.
            bool isInLog = _core.Log.EndOffset > proposal.LastOffset && _core.Log.EpochBefore(proposal.LastOffset + 1) == proposal.Epoch;
            bool isDecided = isInLog && _core.HighWatermark > proposal.LastOffset;
            return isDecided || (isInLog && _core.IsLeader && !_isStopped)
                ? _waiters.WaitAsync(proposal.LastOffset, cancellation)
                : new ValueTask<ProposalOutcome>(ProposalOutcome.OutcomeUnknown);
        }
    }

    /// <inheritdoc/>
    public string? UpgradeKRaftVersion(int epoch, short level, bool validateOnly)
    {
        string? problem = "This controller is no longer the active one.";
        Step(core => problem = core.UpgradeKRaftVersion(epoch, level, validateOnly, Now));
        return problem;
    }

    /// <inheritdoc/>
    public void Resign(int epoch) => Step(core => core.Resign(epoch, Now));

    /// <inheritdoc/>
    public IMetadataSnapshotWriter? CreateSnapshot(OffsetAndEpoch id, long lastContainedLogTimestampMs)
    {
        if (id.Offset > HighWatermark)
        {
            throw new ArgumentException($"A snapshot up to {id.Offset} would pass the high watermark {HighWatermark}.", nameof(id));
        }
        VoterSet voters;
        Damage? covered;
        lock (_gate)
        {
            voters = _core.VoterHistory.Before(id.Offset);
            covered = id.Offset > _damage?.Offset ? _damage : null;
        }

        // The latest snapshot may be the damaged file, so it is written again.
        bool isNeeded = LatestSnapshot is not { } latest || latest.CompareTo(id) < 0 || (latest == id && covered is { IsReplaced: false });
        return isNeeded
            ? _log.CreateSnapshot(id, lastContainedLogTimestampMs, voters, covered is null ? OnSnapshotCreated : created => Heal(covered, created))
            : null;
    }

    /// <inheritdoc/>
    public QuorumDescription Describe()
    {
        lock (_gate)
        {
            return _core.State is LeaderState leader
                ? DescribeLeader(leader)
                : new QuorumDescription(_leader, _highWatermark, [.. _core.Voters.Voters.Select(voter => new QuorumVoter(voter.NodeId, voter.DirectoryId, -1, -1, -1, voter.Endpoints))], []);
        }
    }

    /// <summary>Hands over the leadership, commits and delivers the records that this node can commit alone, and closes the log.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_gate)
        {
            if (_isDisposed)
            {
                return;
            }
            _isDisposed = true;
        }
        Step(core => core.ShutDown(Now));
        lock (_gate)
        {
            if (_isSuspended)
            {
                _shutDown.TrySetResult();
            }
        }
        TimeSpan timeout = StopsWithOthers && !_core.IsOnlyVoter ? TimeSpan.Zero : _options.ShutdownTimeout;
        await Task.WhenAny(_shutDown.Task, Task.Delay(timeout, _context.Time)).ConfigureAwait(false);
        await _flusher.DrainAsync().ConfigureAwait(false);
        await _feed.DrainAsync().ConfigureAwait(false);
        lock (_gate)
        {
            _isStopped = true;
        }
        await _timer.DisposeAsync().ConfigureAwait(false);
        await _sender.DisposeAsync().ConfigureAwait(false);
        CancelPendingRequests();
        _waiters.End(ProposalOutcome.OutcomeUnknown);
        _log.Close();
    }

    private QuorumDescription DescribeLeader(LeaderState leader)
    {
        (IReadOnlyList<ReplicaProgress> voters, IReadOnlyList<ReplicaProgress> observers) = leader.Describe();
        VoterSet known = _core.Voters.KRaftVersion > 0 ? _core.Voters : leader.Changes.Introduced;
        return new QuorumDescription(
            _leader, Math.Max(leader.HighWatermark, -1), [.. voters.Select(voter => Describe(voter, known.Find(voter.Key.Id)))], [.. observers.Select(observer => Describe(observer, null))]);
    }

    /// <param name="replica">The replica.</param>
    /// <param name="voter">The same as a voter; null if it is an observer.</param>
    private QuorumVoter Describe(ReplicaProgress replica, Voter? voter)
    {
        ImmutableArray<BrokerEndpoint> endpoints = voter?.Endpoints ?? [];
        Uuid directory = voter?.DirectoryId ?? replica.Key.DirectoryId;
        bool isSelf = replica.Key.Id == NodeId;
        Moment now = Now;
        return isSelf
            ? new QuorumVoter(NodeId, _options.DirectoryId, _core.Log.EndOffset, now.UnixMs, now.UnixMs, endpoints)
            : new QuorumVoter(replica.Key.Id, directory, replica.EndOffset, replica.LastFetchUnixMs, replica.LastCaughtUpUnixMs, endpoints);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This controller is an observer: it follows the metadata quorum at {Servers} without a vote. Add it as a voter with "
        + "kafka-metadata-quorum add-controller or controller.quorum.auto.join.enable=true. To start a new quorum, start a controller whose "
        + "controller.quorum.bootstrap.servers names only itself, or with controller.quorum.voters")]
    private static partial void LogDoesNotVote(ILogger logger, string servers);
}
