using Compat.Platform;
using Compat.Wire;
using Compat.Wire.Messages;
using Compat.Wire.Records;

namespace Compat.Client.Peers;

/// <summary>
/// One open channel to another node. Requests are sent in call order, queued ones together, and responses arrive in that order. A receive
/// is always pending, so the end of the node's process is detected at once. A broken link is never reopened.
/// </summary>
internal sealed class PeerLink(IByteChannel channel, string clientId, PeerTraffic? traffic = null)
{
    /// <summary>The largest accepted response. Memory is allocated only as its bytes arrive.</summary>
    internal const int MaxResponseBytes = 512 * 1024 * 1024;

    // A follower's usual response fits, so it is not copied into a larger buffer while it arrives.
    private const int ProvenLimitBytes = 16 * 1024 * 1024;

    private readonly FrameReader _reader = new(channel, memory: null, ProvenLimitBytes);
    private readonly Lock _gate = new();
    private readonly Queue<PeerExchange> _waiting = new();
    private readonly TaskCompletionSource<string> _broken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private List<PooledBufferWriter> _unsent = [];
    private int _lastCorrelationId;
    private bool _isSending;
    private long _receptions;
    private string? _brokenBy;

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
        catch (IOException e)
        {
            // The operating system refuses to watch another socket.
            reason = e.Message;
        }

        Break(reason);
        _reader.ReleaseBuffer();
        channel.Dispose();
    }

    /// <summary>Sends a request in a version and waits for its response.</summary>
    public Task<PeerResult<TResponse>> AskAsync<TResponse>(IRequest<TResponse> request, short version, bool continuesInline = false)
        where TResponse : class, IWireMessage<TResponse>
    {
        Task<PeerResult<TResponse>> answer;
        bool isFirst;
        lock (_gate)
        {
            answer = EnqueueUnderLock(request, version, continuesInline);
            isFirst = BeginSendingUnderLock();
        }

        SendIf(isFirst);
        return answer;
    }

    /// <summary>Sends two requests with no other between them, and waits for their responses.</summary>
    public (Task<PeerResult<TFirst>> First, Task<PeerResult<TSecond>> Second) AskTogetherAsync<TFirst, TSecond>(
        IRequest<TFirst> first, short firstVersion, IRequest<TSecond> second, short secondVersion)
        where TFirst : class, IWireMessage<TFirst>
        where TSecond : class, IWireMessage<TSecond>
    {
        (Task<PeerResult<TFirst>>, Task<PeerResult<TSecond>>) answers;
        bool isFirst;
        lock (_gate)
        {
            answers = (EnqueueUnderLock(first, firstVersion), EnqueueUnderLock(second, secondVersion));
            isFirst = BeginSendingUnderLock();
        }

        SendIf(isFirst);
        return answers;
    }

    /// <summary>Closes the channel after a timeout.</summary>
    public void GiveUp(string reason)
    {
        IsTimedOut = true;
        Break(reason);
    }

    /// <summary>Closes the channel and fails all pending requests.</summary>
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
            waiting = [.. _waiting];
            _waiting.Clear();
        }

        channel.Abort();
        foreach (PeerExchange exchange in waiting)
        {
            exchange.Fail(PeerFailure.Disconnected, reason);
        }

        _broken.TrySetResult(reason);
    }

    private Task<PeerResult<TResponse>> EnqueueUnderLock<TResponse>(IRequest<TResponse> request, short version, bool continuesInline = false)
        where TResponse : class, IWireMessage<TResponse>
    {
        if (_brokenBy is not null)
        {
            return Task.FromResult(PeerResult<TResponse>.Failed(PeerFailure.Unreachable, _brokenBy));
        }

        var exchange = new PeerExchange<TResponse>(request.RequestKey, version, ++_lastCorrelationId, continuesInline);
        PooledBufferWriter frame = RequestFrame.EncodePooled(new RequestHeader(request.RequestKey, version, _lastCorrelationId, clientId), request);
        traffic?.CountRequest(frame.Count);
        _unsent.Add(frame);
        if (request is ProduceRequest { Acks: 0 })
        {
            // The broker sends no response.
            return Task.FromResult(PeerResult<TResponse>.Of((TResponse)(object)new ProduceResponse(), version));
        }

        _waiting.Enqueue(exchange);
        return exchange.Answer;
    }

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
        while (TakeUnsent() is { } frames)
        {
            if (!await channel.SendAsync(frames.ConvertAll(frame => frame.WrittenMemory)))
            {
                Break("the connection failed");
                return;
            }

            frames.ForEach(frame => frame.Dispose());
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
                exchange.Complete(frame);
            }

            if (_reader.RefusedBytes is { } refused)
            {
                return $"it announced a response of {refused} bytes";
            }

            ReceiveStatus status = await _reader.ReceiveAsync();
            if (status != ReceiveStatus.Received)
            {
                return status == ReceiveStatus.Ended ? "it closed the connection" : "the connection failed";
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
}
