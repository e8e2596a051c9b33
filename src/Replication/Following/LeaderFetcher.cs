using Compat.Client.Admin;
using Compat.Client.Peers;
using Compat.Platform;
using Compat.Platform.Background;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Following;

/// <summary>What all fetchers of a broker share.</summary>
/// <param name="Options">How to fetch.</param>
/// <param name="Peers">The other brokers.</param>
/// <param name="EndpointOf">A broker's inter-broker endpoint; null while it is unknown.</param>
/// <param name="BrokerEpoch">The epoch of this broker's registration.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The logger.</param>
/// <param name="OnMisplaced">Called for a partition that belongs to a fetcher of the other pace.</param>
/// <param name="OnLost">Called when the connection to a leader breaks.</param>
internal sealed record FetcherEnvironment(
    ReplicaFetchOptions Options,
    IPeers Peers,
    Func<int, BrokerEndpoint?> EndpointOf,
    Func<long> BrokerEpoch,
    TimeProvider Time,
    ILogger Logger,
    Action<LeaderFetcher, FollowedPartition> OnMisplaced,
    Action<int>? OnLost);

/// <summary>
/// The loop that fetches from one leader, one request at a time, while it has partitions. <see cref="FollowedPartitions"/> builds
/// the requests and applies the responses.
/// </summary>
internal sealed partial class LeaderFetcher : IPeerObserver, IAsyncDisposable
{
    private const short FirstWithTopicIds = 13;
    private const short FirstWithReplicaState = 15;

    private readonly FetcherEnvironment _environment;
    private readonly int _leaderId;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _wakeUp = new(0);
    private readonly long _start;
    private readonly Task _running;
    private readonly SilenceLimit _silence;
    private readonly CatchUpPauses _pauses = new();
    private readonly PeerChannel _leader;
    private readonly RepeatedFailure _failure;

    // The connection of the in-flight fetch; null if there is none, or it was interrupted.
    private IPeerConnection? _asked;
    private int _failures;
    private bool _hasFetched;

    public LeaderFetcher(FetcherEnvironment environment, int leaderId, FollowerPace pace)
    {
        _environment = environment;
        _leaderId = leaderId;
        Pace = pace;
        _logger = environment.Logger;
        _start = environment.Time.GetTimestamp();
        _failure = new RepeatedFailure(environment.Time);
        _silence = new SilenceLimit(environment.Options);
        Partitions = new FollowedPartitions(environment.Options, pace, environment.Logger) { OnDiskWorkDone = WakeUp };
        _leader = new PeerChannel(environment.Peers, () => environment.EndpointOf(leaderId), "its address is not known", this);
        _running = Task.Run(() => environment.Time.RunWorkAsync("replica fetcher", OnFailure.Retry, RunAsync, _stopping.Token));
    }

    /// <summary>The kind of partitions that it fetches.</summary>
    public FollowerPace Pace { get; }

    /// <summary>Its partitions.</summary>
    public FollowedPartitions Partitions { get; }

    /// <summary>Fetches fail for a moment whenever a leader starts or stops, or evicts a session.</summary>
    private static TimeSpan WarningDelay => TimeSpan.FromSeconds(3);

    /// <summary>How long the next fetch waits for flushes. A fast disk thus needs no extra fetch to confirm its records.</summary>
    private static TimeSpan MaxFlushWait => TimeSpan.FromMilliseconds(5);

    private ReplicaFetchOptions Options => _environment.Options;

    private TimeSpan SocketTimeout => TimeSpan.FromMilliseconds(Options.SocketTimeoutMs);

    private long NowMs => (long)_environment.Time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>Makes the loop check for new work at once, even if the leader is holding a fetch for lack of records.</summary>
    public void WakeUp()
    {
        if (_wakeUp.CurrentCount == 0)
        {
            _wakeUp.Release();
        }
        if (Interlocked.Exchange(ref _asked, null) is { } asked)
        {
            InterruptHeldFetch(asked);
        }
    }

    /// <inheritdoc/>
    public void OnConnected(IPeerConnection connection)
    {
    }

    /// <inheritdoc/>
    public void OnDisconnected(IPeerConnection connection, string reason) => _environment.OnLost?.Invoke(_leaderId);

    /// <summary>Stops the loop. No response is applied afterwards.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        await _leader.DisposeAsync().ConfigureAwait(false);
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await FetchOnceAsync(_stopping.Token).ConfigureAwait(false);
            }
        }
        catch (Exception) when (!_stopping.IsCancellationRequested)
        {
            // The retry needs a new fetch session, because a response may be partly applied.
            Partitions.OnFailure();
            throw;
        }
    }

    private async Task FetchOnceAsync(CancellationToken cancellation)
    {
        await FindOffsetsAsync(cancellation).ConfigureAwait(false);
        // The next request covers all wake-ups so far.
        _wakeUp.Wait(0, cancellation);
        if (Partitions.NextRequest(NowMs) is not { } request)
        {
            await PauseAsync(cancellation).ConfigureAwait(false);
            return;
        }
        long askedAtMs = NowMs;
        using PeerResult<FetchResponse> answer = await FetchAsync(Describe(request), cancellation).ConfigureAwait(false);
        if (answer.IsAnswered)
        {
            _silence.OnAnswer(NowMs - askedAtMs);
            await TakeAsync(answer.Response, cancellation).ConfigureAwait(false);
            return;
        }
        if (answer.Failure == PeerFailure.TimedOut)
        {
            _silence.OnSilence();
        }
        Partitions.OnFailure();
        if (_hasFetched && _failures == 0)
        {
            // A failover ends this fetcher before its warning is due, and the log should still show the cause.
            LogInterrupted(_leaderId, answer.Reason!);
        }
        await BackOffAsync(answer.Reason!, cancellation).ConfigureAwait(false);
    }

    private async ValueTask TakeAsync(FetchResponse response, CancellationToken cancellation)
    {
        long started = _environment.Time.GetTimestamp();
        FetchOutcome outcome = Partitions.OnAnswer(response, NowMs);
        if (response.ErrorCode != ErrorCode.None)
        {
            await BackOffAsync(DescribeRefusal(response.ErrorCode), cancellation).ConfigureAwait(false);
            return;
        }
        NoteReachable();
        if (outcome.Flushes.Count > 0)
        {
            await Task.WhenAll(outcome.Flushes).WaitAsync(MaxFlushWait, _environment.Time, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        foreach (FollowedPartition misplaced in outcome.Misplaced)
        {
            _environment.OnMisplaced(this, misplaced);
        }
        if (Pace == FollowerPace.Behind && _pauses.MsAfter(_environment.Time.GetElapsedTime(started), outcome) is > 0 and long pauseMs)
        {
            await PauseAsync(cancellation, pauseMs).ConfigureAwait(false);
        }
    }

    private async ValueTask<PeerResult<FetchResponse>> FetchAsync(PeerRequest<FetchResponse> request, CancellationToken cancellation)
    {
        ValueTask<PeerResult<FetchResponse>> answer = _leader.SendAsync(request, cancellation);
        IPeerConnection? asked = _leader.Connection;
        // The order matters: first mark the fetch as in flight, then check for a wake-up that came before the mark.
        Interlocked.Exchange(ref _asked, asked);
        if (_wakeUp.CurrentCount > 0 && asked is not null)
        {
            InterruptHeldFetch(asked);
        }
        try
        {
            return await answer.ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _asked, null);
        }
    }

    /// <summary>
    /// Makes the leader respond to the fetch that it holds. A Compat leader does so when the follower sends another request.
    /// Other leaders wait for the fetch's timeout, and the request has no further effect.
    /// </summary>
    private void InterruptHeldFetch(IPeerConnection connection) => _environment.Time.StartWork("fetch interruption", OnFailure.Continue, async () =>
    {
        using PeerResult<ApiVersionsResponse> answer = await connection.SendAsync(PeerRequest.Of(
            new ApiVersionsRequest { ClientSoftwareName = "compat", ClientSoftwareVersion = "1" },
            SocketTimeout)).ConfigureAwait(false);
    });

    private PeerRequest<FetchResponse> Describe(FetchRequest request)
    {
        PeerRequest<FetchResponse> described = PeerRequest.From(
            ApiKey.Fetch, FirstWithTopicIds, SocketTimeout, version =>
            {
                if (version >= FirstWithReplicaState)
                {
                    request.ReplicaState = new() { ReplicaId = Options.BrokerId, ReplicaEpoch = _environment.BrokerEpoch() };
                }
                else
                {
                    request.ReplicaId = Options.BrokerId;
                }
                return request;
            });
        return described with { MaxSilence = TimeSpan.FromMilliseconds(_silence.Ms), ContinuesInline = true };
    }

    /// <summary>Looks up the leader's log start and end offsets for the partitions that are out of range.</summary>
    private async Task FindOffsetsAsync(CancellationToken cancellation)
    {
        if (Partitions.OutOfRange is not { Count: > 0 } lost)
        {
            return;
        }
        // The start offset comes first, so that the producers cover all records that the leader has deleted by then.
        LeaderOffsets earliest = await AskForOffsetsAsync(lost, OffsetRequests.Earliest, cancellation).ConfigureAwait(false);
        LeaderProducers? producers = await AskForProducersAsync(lost, earliest, cancellation).ConfigureAwait(false);
        LeaderOffsets latest = producers is null
            ? new LeaderOffsets(null)
            : await AskForOffsetsAsync(lost, OffsetRequests.Latest, cancellation).ConfigureAwait(false);
        foreach (FollowedPartition followed in lost)
        {
            (ErrorCode error, long end) = latest.Of(followed);
            (ErrorCode startError, long start) = earliest.Of(followed);
            Partitions.OnOffsets(followed, error == ErrorCode.None ? startError : error, start, end, NowMs, producers?.Of(followed));
        }
    }

    /// <summary>
    /// Requests the producers of logs that must restart at their leader's start. Null if the request must be retried. If the leader does
    /// not support it, the follower loses that producer state, as in Kafka.
    /// </summary>
    private async Task<LeaderProducers?> AskForProducersAsync(
        IReadOnlyList<FollowedPartition> lost, LeaderOffsets earliest, CancellationToken cancellation)
    {
        FollowedPartition[] behind = [.. lost.Where(followed => followed.Partition.MustRestartAt(followed.LeaderEpoch, earliest.Of(followed).Offset))];
        if (behind.Length == 0)
        {
            return new LeaderProducers(null);
        }
        PeerRequest<DescribeProducersResponse> request = PeerRequest.Of(LeaderProducers.Request(behind), SocketTimeout);
        using PeerResult<DescribeProducersResponse> answer = await _leader.SendAsync(request, cancellation).ConfigureAwait(false);
        return answer.IsAnswered ? new LeaderProducers(answer.Response)
            : answer.Failure is PeerFailure.UnsupportedVersion or PeerFailure.Malformed ? new LeaderProducers(null)
            : null;
    }

    private async Task<LeaderOffsets> AskForOffsetsAsync(
        IReadOnlyList<FollowedPartition> lost, long timestamp, CancellationToken cancellation)
    {
        PeerRequest<ListOffsetsResponse> request = PeerRequest.Of(LeaderOffsets.Request(lost, timestamp, Options.BrokerId), SocketTimeout);
        using PeerResult<ListOffsetsResponse> answer = await _leader.SendAsync(request, cancellation).ConfigureAwait(false);
        return new LeaderOffsets(answer.IsAnswered ? answer.Response : null);
    }

    /// <summary>Waits until a partition is set, a pause ends, or a time has passed.</summary>
    private async Task PauseAsync(CancellationToken cancellation, long longestMs = Timeout.Infinite)
    {
        long? pauseMs = Partitions.NextReadyMs is { } readyMs ? Math.Max(0, readyMs - NowMs) : null;
        long restMs = longestMs == Timeout.Infinite ? pauseMs ?? Timeout.Infinite : Math.Min(longestMs, pauseMs ?? longestMs);
        using var alarm = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task woken = _wakeUp.WaitAsync(alarm.Token);
        TimeSpan rest = TimeSpan.FromMilliseconds(restMs);
        Task over = Task.Delay(rest, _environment.Time, alarm.Token);
        await Task.WhenAny(woken, over).ConfigureAwait(false);
        await alarm.CancelAsync().ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
    }

    private void NoteReachable()
    {
        if (_failures > 0 && _failure.End())
        {
            LogReachable(_leaderId);
        }
        _failures = 0;
        _hasFetched = true;
    }

    private Task BackOffAsync(string reason, CancellationToken cancellation)
    {
        if (_failure.ShouldLog(reason, WarningDelay))
        {
            LogUnreachable(_leaderId, reason);
        }
        return PauseAsync(cancellation, Options.PauseMs(_failures++));
    }

    private string DescribeRefusal(ErrorCode error)
    {
        string peer = _environment.EndpointOf(_leaderId) is { } endpoint ? $"{endpoint.Host}:{endpoint.Port}" : "it";
        string refusal = $"{peer} returned {error}";
        return error == ErrorCode.InvalidRequest
            ? $"{refusal}. That address may be a controller listener; check advertised.listeners of broker {_leaderId}"
            : refusal;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Fetching from broker {Leader} was interrupted: {Reason}")]
    private partial void LogInterrupted(int leader, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Fetching from broker {Leader} fails: {Reason}")]
    private partial void LogUnreachable(int leader, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "Fetching from broker {Leader} works again")]
    private partial void LogReachable(int leader);
}
