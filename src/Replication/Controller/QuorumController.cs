using Compat.Replication.Metadata;
using Compat.Replication.Quorum;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Replication.Controller;

/// <summary>
/// The cluster's active controller while this node leads the metadata quorum. It decides one request at a time, on top of all earlier records whether or not they are
/// committed, so that many requests share one flush. It responds when the records are committed and in this node's image.
/// </summary>
public sealed partial class QuorumController : IDisposable
{
    // So many settings of topics with the longest names still fit into a batch.
    private const int MaxRecordsPerSplitBatch = 25_000;

    private readonly Lock _gate = new();
    private readonly ControllerOptions _options;
    private readonly IMetadataQuorum _quorum;
    private readonly MetadataLoader _loader;
    private readonly IConfigValidator _configs;
    private readonly TimeProvider _time;
    private readonly Random _random;
    private readonly ILogger _logger;
    private readonly long _startTimestamp;
    private MetadataImage _image = MetadataImage.Empty;
    private BrokerSessions _sessions = BrokerSessions.None;
    private List<MetadataRecord> _activation = [];
    private bool _areMinimumsChecked;
    private int _epoch = -1;

    /// <summary>Creates a controller, which is inactive until <see cref="OnLeaderChange"/> makes it the leader.</summary>
    /// <param name="options">Its configuration.</param>
    /// <param name="quorum">The quorum to which decisions are appended.</param>
    /// <param name="loader">Replays the committed records.</param>
    /// <param name="configs">The definitions of configurations.</param>
    /// <param name="time">For the time limits of requests and the sessions of brokers.</param>
    /// <param name="random">For topic ids and placements; used under a lock.</param>
    /// <param name="logger">Logs events for administrators. Optional.</param>
    public QuorumController(
        ControllerOptions options,
        IMetadataQuorum quorum,
        MetadataLoader loader,
        IConfigValidator configs,
        TimeProvider time,
        Random random,
        ILogger<QuorumController>? logger = null)
    {
        _options = options;
        _quorum = quorum;
        _loader = loader;
        _configs = configs;
        _time = time;
        _random = random;
        _logger = logger ?? NullLogger<QuorumController>.Instance;
        _startTimestamp = time.GetTimestamp();
        _sessionTimer = CreateTimer(CheckSessions);
        _balanceTimer = CreateTimer(BalanceLeaders);
        _uncleanTimer = CreateTimer(ElectUncleanLeaders);
        _tokenTimer = CreateTimer(RemoveExpiredTokens);
    }

    /// <summary>broker.session.timeout.ms of this node.</summary>
    public TimeSpan SessionTimeout => _options.SessionTimeout;

    /// <summary>True if this node is the active controller.</summary>
    public bool IsActive
    {
        get
        {
            lock (_gate)
            {
                return _epoch >= 0;
            }
        }
    }

    /// <summary>
    /// Applies a leader change of the quorum. The loader calls it after replaying all earlier records. A log without a metadata version is new, so its first controller
    /// appends the bootstrap records and those that they require.
    /// </summary>
    public void OnLeaderChange(LeaderAndEpoch leader)
    {
        lock (_gate)
        {
            _epoch = leader.IsLeader(_quorum.NodeId) ? leader.Epoch : -1;
            _image = _loader.Image;
            _sessions = BrokerSessions.None;
            _activation = [];
            _areMinimumsChecked = _epoch < 0;
            if (_epoch >= 0)
            {
                int ownBrokerId = _options.IsBroker ? _quorum.NodeId : -1;
                _sessions = BrokerSessions.Begin(_image, ownBrokerId, Now, FollowsOutage());
                _activation = ActivationRecords();
            }
            SetTimers();
            Activate();
        }
    }

    /// <summary>Stops the timers.</summary>
    public void Dispose()
    {
        _sessionTimer.Dispose();
        _balanceTimer.Dispose();
        _uncleanTimer.Dispose();
        _tokenTimer.Dispose();
    }

    /// <summary>Appends the activation records, which must precede all decisions. Decisions fail while the disk has no space for them.</summary>
    private Proposal Activate()
    {
        Proposal proposal = Append(_activation);
        if (proposal.Status == ProposalStatus.Appended)
        {
            _activation = [];
            CheckMinimums();
        }
        return proposal;
    }

    /// <summary>The previous controller may have had other settings or another release. A failure blocks no decision, and the next one retries.</summary>
    private void CheckMinimums()
    {
        if (!_areMinimumsChecked)
        {
            List<MetadataRecord> records = DefaultMinimum.RecordsForAll(NextTurn());
            _areMinimumsChecked = records.Count == 0 || AppendSplit(records).Status == ProposalStatus.Appended;
        }
    }

    private List<MetadataRecord> ActivationRecords()
    {
        var records = new List<MetadataRecord>();
        if (_loader.IsInTransaction)
        {
            records.Add(new MetadataRecord(new AbortTransactionRecord { Reason = "Controller failover" }, 0));
        }
        if (_image.Features.MetadataVersion is null)
        {
            records.Add(new MetadataRecord(new BeginTransactionRecord { Name = "Bootstrap records" }, 0));
            MetadataRecord[] first = [.. _quorum.BootstrapRecords.Where(FeatureCatalog.MayBegin)];
            records.AddRange(first);
            ControllerTurn formatted = NextTurn().After(first);
            records.AddRange(formatted.HasEligibleLeaderReplicas ? EligibleReplicaConfigs.RecordsToEnable(formatted) : []);
            records.Add(new MetadataRecord(new EndTransactionRecord(), 0));
        }
        return records;
    }

    private ValueTask<TResponse> SubmitAsync<TResponse>(
        Func<ControllerTurn, Decision<TResponse>> decide,
        Func<ApiError, TResponse> failure,
        int timeoutMs,
        CancellationToken cancellation,
        bool awaitsImage = true)
    {
        Proposal proposal;
        TResponse response;
        lock (_gate)
        {
            if (_epoch < 0)
            {
                return new ValueTask<TResponse>(failure(new ApiError(ErrorCode.NotController)));
            }
            (proposal, response) = Decide(decide);
        }
        return proposal.Status switch
        {
            ProposalStatus.Appended => CompleteAsync(proposal, response, failure, timeoutMs, awaitsImage, cancellation),
            ProposalStatus.TooLarge => new ValueTask<TResponse>(failure(new ApiError(
                ErrorCode.PolicyViolation, "Unable to perform excessively large batch operation."))),
            ProposalStatus.NoSpace => new ValueTask<TResponse>(failure(new ApiError(
                ErrorCode.KafkaStorageError, "The disk of the metadata log is full. Free some space and retry."))),
            _ => new ValueTask<TResponse>(failure(new ApiError(ErrorCode.NotController))),
        };
    }

    /// <summary>Runs a decision and appends its records. The sessions change only after the append.</summary>
    private (Proposal Proposal, TResponse Response) Decide<TResponse>(Func<ControllerTurn, Decision<TResponse>> decide)
    {
        Proposal activated = Activate();
        ControllerTurn turn = NextTurn();
        Decision<TResponse> decision = DefaultMinimum.AddTo(turn, decide(turn));
        if (activated.Status != ProposalStatus.Appended)
        {
            return (activated, decision.Response);
        }
        Proposal proposal = decision.MayBeSplit && decision.Records.Count > 0 ? AppendSplit(decision.Records) : Append(decision.Records);
        if (proposal.Status == ProposalStatus.Appended && decision.Sessions is { } sessions)
        {
            _sessions = sessions(proposal.LastOffset);
            ScheduleSessionCheck();
        }
        if (proposal.Status == ProposalStatus.Appended && decision.Notice is { } notice)
        {
            LogNotice(notice);
        }
        return (proposal, decision.Response);
    }

    private ControllerTurn NextTurn() => new(_image, _options, _configs, _random, _image.Provenance.LastContainedOffset + 1)
    {
        Sessions = _sessions,
        LogReports = _logReports,
        Now = Now,
        KRaftVersion = _quorum.KRaftVersion,
    };

    private TimeSpan Now => _time.GetElapsedTime(_startTimestamp);

    private Proposal AppendSplit(IReadOnlyList<MetadataRecord> all)
    {
        Proposal last = default;
        foreach (MetadataRecord[] records in all.Chunk(MaxRecordsPerSplitBatch))
        {
            last = Append(records);
            if (last.Status != ProposalStatus.Appended)
            {
                break;
            }
        }
        return last;
    }

    private Proposal Append(IReadOnlyList<MetadataRecord> records)
    {
        if (records.Count == 0)
        {
            return new Proposal(ProposalStatus.Appended, _epoch, _image.Provenance.LastContainedOffset);
        }
        // Apply to the image first, because records that contradict it are a bug and must not reach the log.
        MetadataImage image = _image.After(records);
        Proposal proposal = _quorum.Append(_epoch, records);
        if (proposal.Status == ProposalStatus.Appended)
        {
            _image = image with
            {
                Provenance = new MetadataProvenance(proposal.LastOffset, proposal.Epoch, -1, IsOffsetBatchAligned: true),
            };
        }
        return proposal;
    }

    private async ValueTask<TResponse> CompleteAsync<TResponse>(
        Proposal proposal,
        TResponse response,
        Func<ApiError, TResponse> failure,
        int timeoutMs,
        bool awaitsImage,
        CancellationToken cancellation)
    {
        try
        {
            Task<ProposalOutcome> wait = WaitForOutcomeAsync(proposal, awaitsImage, cancellation);
            ProposalOutcome outcome = await (timeoutMs > 0 ? wait.WaitAsync(TimeSpan.FromMilliseconds(timeoutMs), _time, cancellation) : wait).ConfigureAwait(false);
            return outcome switch
            {
                ProposalOutcome.Committed => response,
                ProposalOutcome.NotLeader => failure(new ApiError(ErrorCode.NotController)),
                _ => failure(OutcomeUnknown),
            };
        }
        catch (TimeoutException)
        {
            return failure(OutcomeUnknown);
        }
    }

    private static ApiError OutcomeUnknown => new(
        ErrorCode.RequestTimedOut, "The controller could not confirm the change in time; it may still happen.");

    private async Task<ProposalOutcome> WaitForOutcomeAsync(Proposal proposal, bool awaitsImage, CancellationToken cancellation)
    {
        ProposalOutcome outcome = await _quorum.WaitAsync(proposal, cancellation).ConfigureAwait(false);
        if (outcome != ProposalOutcome.Committed || !awaitsImage)
        {
            return outcome;
        }
        bool isApplied = await _loader.WaitUntilAppliedAsync(proposal.LastOffset, cancellation).ConfigureAwait(false);
        return isApplied ? ProposalOutcome.Committed : ProposalOutcome.OutcomeUnknown;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Notice}")]
    private partial void LogNotice(string notice);
}
