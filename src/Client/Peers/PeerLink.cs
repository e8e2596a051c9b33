using Compat.Platform.Background;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Client.Peers;

/// <summary>
/// One open channel to another node. Requests are sent in call order, queued ones together, and responses arrive in that order. A receive
/// is always pending, so the end of the node's process is detected at once. A broken link is never reopened.
/// </summary>
/// <remarks>Requests are held back while the node throttles the link, and while the link has no valid SASL session.</remarks>
internal sealed class PeerLink(IByteChannel channel, string clientId, TimeProvider time, PeerTraffic? traffic = null)
{
    /// <summary>The largest accepted response. Memory is allocated only as its bytes arrive.</summary>
    internal const int MaxResponseBytes = 512 * 1024 * 1024;

    // A follower's usual response fits, so it is not copied into a larger buffer while it arrives.
    private const int ProvenLimitBytes = 16 * 1024 * 1024;

    private const int MaxThrottleMs = 60 * 60 * 1000;

    private readonly FrameReader _reader = new(channel, memory: null, ProvenLimitBytes);
    private readonly Lock _gate = new();
    private readonly Queue<PeerExchange> _waiting = new();
    private readonly Queue<Outgoing> _held = new();
    private readonly TaskCompletionSource<string> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private List<PooledBufferWriter> _unsent = [];
    private int _lastCorrelationId;
    private bool _isSending;
    private long _receptions;
    private string? _brokenBy;
    private bool _isLoggingIn;
    private long? _sessionEndsAt;
    private long? _throttleEndsAt;
    private int _runningThrottles;

    /// <summary>Receives each throttle time (KIP-219). Without it, the link ignores throttle times.</summary>
    public Action<TimeSpan>? OnThrottled { get; init; }

    /// <summary>The time since the end of the last throttle, which is negative during one; null if there was none.</summary>
    public TimeSpan? TimeSinceThrottle
    {
        get
        {
            lock (_gate)
            {
                return _throttleEndsAt is { } end ? time.GetElapsedTime(end) : null;
            }
        }
    }

    /// <summary>Completes with a one-line reason when the channel breaks.</summary>
    public Task<string> Broken => _broken.Task;

    public bool IsBroken => Volatile.Read(ref _brokenBy) is not null;

    /// <summary>True if this side closed the link after a timeout.</summary>
    public bool IsTimedOut { get; private set; }

    /// <summary>The number of completed receives.</summary>
    public long Receptions => Volatile.Read(ref _receptions);

    /// <summary>Receives responses until the channel breaks. Never throws.</summary>
    public async Task RunAsync()
    {
        string reason;
        try
        {
            reason = await ReceiveResponsesAsync();
        }
        catch (WireFormatException e)
        {
            reason = $"its response is malformed: {e.Message}";
        }
        catch (Exception e)
        {
            // For example, the operating system refuses to watch another socket.
            reason = e.Message;
        }

        Break(reason);
        _reader.ReleaseBuffer();
        Close(channel.Dispose);
    }

    /// <summary>Sends a request in a version and waits for its response.</summary>
    public Task<PeerResult<TResponse>> AskAsync<TResponse>(IRequest<TResponse> request, short version, bool continuesInline = false)
        where TResponse : class, IWireMessage<TResponse> => EnqueueAsync(request, version, continuesInline, isLogin: false);

    /// <summary>Sends a request of a reauthentication. All other requests are then held until <see cref="BeginSession"/>.</summary>
    public Task<PeerResult<TResponse>> AskForLoginAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : class, IWireMessage<TResponse> => EnqueueAsync(request, version, continuesInline: false, isLogin: true);

    /// <summary>Sends requests for the given time, or without a limit if it is zero. Later ones wait for the next session.</summary>
    public void BeginSession(TimeSpan usable)
    {
        lock (_gate)
        {
            _isLoggingIn = false;
            _sessionEndsAt = usable > TimeSpan.Zero ? TimestampAfter(usable) : null;
        }

        SendHeld();
    }

    /// <summary>Waits for a time, or until the link breaks.</summary>
    public async Task DelayAsync(TimeSpan delay) =>
        await ((Task)Broken).WaitAsync(delay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>Closes the channel after a timeout.</summary>
    public void GiveUp(string reason)
    {
        IsTimedOut = true;
        Break(reason);
    }

    /// <summary>Closes the channel and fails all pending requests. Never throws.</summary>
    public void Break(string reason)
    {
        PeerExchange[] waiting;
        lock (_gate)
        {
            if (_brokenBy is not null)
            {
                return;
            }

            _brokenBy = reason;
            waiting = [.. _waiting, .. _held.Select(held => held.Exchange).OfType<PeerExchange>()];
            _waiting.Clear();
            _held.Clear();
        }

        Close(channel.Abort);
        foreach (PeerExchange exchange in waiting)
        {
            exchange.Fail(PeerFailure.Disconnected, reason);
        }

        _broken.TrySetResult(reason);
    }

    private static void Close(Action close)
    {
        try
        {
            close();
        }
        catch (Exception)
        {
            // The link already has its reason, and its waiters must get it even if the channel fails to close.
        }
    }

    private Task<PeerResult<TResponse>> EnqueueAsync<TResponse>(
        IRequest<TResponse> request, short version, bool continuesInline, bool isLogin)
        where TResponse : class, IWireMessage<TResponse>
    {
        PeerExchange<TResponse>? exchange = null;
        bool isFirst;
        lock (_gate)
        {
            if (_brokenBy is not null)
            {
                return Task.FromResult(PeerResult<TResponse>.Failed(PeerFailure.Unreachable, _brokenBy));
            }

            _lastCorrelationId++;
            var header = new RequestHeader(request.RequestKey, version, _lastCorrelationId, clientId);
            PooledBufferWriter frame = RequestFrame.EncodePooled(header, request);
            traffic?.CountRequest(frame.Count);
            if (request is not ProduceRequest { Acks: 0 })
            {
                exchange = new PeerExchange<TResponse>(request.RequestKey, version, _lastCorrelationId, continuesInline);
            }

            _isLoggingIn |= isLogin;
            if (isLogin || (_held.Count == 0 && MaySendUnderLock()))
            {
                AdmitUnderLock(frame, exchange);
            }
            else
            {
                _held.Enqueue(new Outgoing(frame, exchange));
            }

            isFirst = BeginSendingUnderLock();
        }

        SendIf(isFirst);
        if (exchange is not null)
        {
            return exchange.Answer;
        }

        // The broker sends no response.
        return Task.FromResult(Volatile.Read(ref _brokenBy) is { } reason
            ? PeerResult<TResponse>.Failed(PeerFailure.Disconnected, reason)
            : PeerResult<TResponse>.Of((TResponse)(object)new ProduceResponse(), version));
    }

    private bool MaySendUnderLock() =>
        !_isLoggingIn && _runningThrottles == 0 && (_sessionEndsAt is not { } end || time.GetTimestamp() < end);

    private void AdmitUnderLock(PooledBufferWriter frame, PeerExchange? exchange)
    {
        _unsent.Add(frame);
        if (exchange is not null)
        {
            _waiting.Enqueue(exchange);
        }
    }

    private void SendHeld()
    {
        bool isFirst;
        lock (_gate)
        {
            while (MaySendUnderLock() && _held.TryDequeue(out Outgoing? held))
            {
                AdmitUnderLock(held.Frame, held.Exchange);
            }

            isFirst = BeginSendingUnderLock();
        }

        SendIf(isFirst);
    }

    private void Throttle(int milliseconds)
    {
        if (milliseconds > 0 && OnThrottled is not null)
        {
            TimeSpan pause = TimeSpan.FromMilliseconds(Math.Min(milliseconds, MaxThrottleMs));
            time.StartWork("peer throttling", OnFailure.Continue, () => HoldAsync(pause));
        }
    }

    private async Task HoldAsync(TimeSpan pause)
    {
        lock (_gate)
        {
            _runningThrottles++;
            _throttleEndsAt = Math.Max(_throttleEndsAt ?? long.MinValue, TimestampAfter(pause));
        }

        try
        {
            OnThrottled!(pause);
            await DelayAsync(pause);
        }
        finally
        {
            lock (_gate)
            {
                _runningThrottles--;
            }

            SendHeld();
        }
    }

    private long TimestampAfter(TimeSpan delay) => time.GetTimestamp() + (long)(delay.TotalSeconds * time.TimestampFrequency);

    private string DescribeFailure() => channel.Refusal?.Text ?? "the connection failed";

    /// <summary>Whether the caller has to start sending the queued frames, because no send is in progress.</summary>
    private bool BeginSendingUnderLock()
    {
        bool isFirst = !_isSending && _unsent.Count > 0;
        _isSending |= isFirst;
        return isFirst;
    }

    private void SendIf(bool isFirst)
    {
        if (isFirst)
        {
            _ = SendAsync();
        }
    }

    private async Task SendAsync()
    {
        try
        {
            while (TakeUnsent() is { } frames)
            {
                if (!await channel.SendAsync(frames.ConvertAll(frame => frame.WrittenMemory)))
                {
                    Break(DescribeFailure());
                    return;
                }

                frames.ForEach(frame => frame.Dispose());
            }
        }
        catch (Exception e)
        {
            Break(e.Message);
        }
    }

    private List<PooledBufferWriter>? TakeUnsent()
    {
        lock (_gate)
        {
            if (_unsent.Count == 0 || _brokenBy is not null)
            {
                _isSending = false;
                return null;
            }

            (List<PooledBufferWriter> frames, _unsent) = (_unsent, []);
            return frames;
        }
    }

    private async ValueTask<string> ReceiveResponsesAsync()
    {
        while (true)
        {
            while (_reader.TryRead(MaxResponseBytes, out Frame frame))
            {
                if (!TryTakeWaiting(out PeerExchange? exchange))
                {
                    frame.Buffer.Release();
                    return "it sent a response without a request";
                }

                traffic?.CountResponse(sizeof(int) + frame.Memory.Length);

                // The throttle begins first, so that it also holds the caller's next request.
                Throttle(exchange.Read(frame));
                exchange.Complete();
            }

            if (_reader.RefusedBytes is { } refused)
            {
                return ForeignResponse.Describe(refused);
            }

            ReceiveStatus status = await _reader.ReceiveAsync();
            if (status != ReceiveStatus.Received)
            {
                return status == ReceiveStatus.Ended ? "it closed the connection" : DescribeFailure();
            }

            Volatile.Write(ref _receptions, _receptions + 1);
        }
    }

    private bool TryTakeWaiting([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out PeerExchange? exchange)
    {
        lock (_gate)
        {
            return _waiting.TryDequeue(out exchange);
        }
    }

    /// <summary>An encoded request. It has no exchange if it gets no response.</summary>
    private sealed record Outgoing(PooledBufferWriter Frame, PeerExchange? Exchange);
}
