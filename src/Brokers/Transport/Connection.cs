using Compat.Platform;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>
/// One client's connection. A request begins when those before it are answered, unless its kind may run beside them
/// (<see cref="RequestKind.MayRunBeside"/>), and requests are answered in the order in which they arrived. This part receives;
/// Connection.Answers.cs answers.
/// </summary>
internal sealed partial class Connection : IRequestOwner
{
    private readonly IByteChannel _channel;
    private readonly FrameReader _reader;
    private readonly IRequestDispatcher _dispatcher;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private CancellationTokenSource? _closed;
    private bool _isClosed;
    private bool _isAborted;
    private bool _isStopping;
    private bool _leavesWaiting;

    // Whether the next request stayed in the buffer, because of what was under way.
    private bool _isLeftForRoom;
    private long _lastActiveAt;

    public Connection(
        IByteChannel channel,
        ConnectionInfo info,
        int maxFrameBytes,
        IRequestDispatcher dispatcher,
        TimeProvider time,
        ILogger logger,
        RequestMemory? memory = null)
    {
        _channel = channel;
        _reader = new FrameReader(channel, memory);
        _writer = new ResponseWriter(channel);
        _dispatcher = dispatcher;
        _time = time;
        _logger = logger;
        Info = info;
        MaxFrameBytes = maxFrameBytes;
        _lastActiveAt = time.GetTimestamp();
    }

    /// <summary>Who is at the other end.</summary>
    public ConnectionInfo Info { get; }

    /// <summary>Which reasons to close a connection are worth a warning; without it all are.</summary>
    public WarningLimiter? Warnings { get; init; }

    /// <summary>Who lets the client in; null for whoever comes.</summary>
    public IListenerSecurity? Protection { get; init; }

    /// <summary>Where the connection is counted until its client is let in; null for nowhere.</summary>
    public PendingLogins? Logins { get; init; }

    /// <summary>The largest request that is taken, in bytes.</summary>
    public int MaxFrameBytes { get; }

    /// <summary>The name that the client gave itself last; null if none. Used by the receiving side alone.</summary>
    public string? ClientId { get; set; }

    /// <summary>When bytes last arrived or left, by the time provider's timestamps.</summary>
    public long LastActiveAt => Volatile.Read(ref _lastActiveAt);

    /// <inheritdoc/>
    public CancellationToken Closed
    {
        get
        {
            lock (_lock)
            {
                return _isClosed ? new CancellationToken(canceled: true) : (_closed ??= new CancellationTokenSource()).Token;
            }
        }
    }

    /// <summary>Serves the connection until either side ends it. Never throws.</summary>
    public async Task RunAsync()
    {
        try
        {
            if (await IsLetInAsync())
            {
                await ReceiveRequestsAsync();
            }
        }
        catch (Exception e)
        {
            // A request that cannot be carried out must not take the broker with it; the client may connect again.
            TransportLog.ConnectionFailed(_logger, Info.RemoteEndPoint, e);
        }
        finally
        {
            // Also when there is no memory for a line in the log.
            End();
        }
    }

    /// <summary>
    /// Ends the connection for a reason that is worth a line in the log. Requests before the one that caused it are
    /// still answered, as if they had come alone.
    /// </summary>
    public void Close(string reason)
    {
        lock (_lock)
        {
            if (_isStopping)
            {
                return;
            }
        }

        LogClosed(reason);
        Stop(leavesWaiting: false);
    }

    /// <summary>Ends the connection without a word.</summary>
    public void Abort()
    {
        TaskCompletionSource? room;
        lock (_lock)
        {
            _isAborted = true;
            (room, _room) = (_room, null);
        }

        _channel.Abort();
        _reader.Abort();
        room?.TrySetResult();
    }

    /// <summary>
    /// Takes no more requests, and ends the connection when those it has are answered, but for such as wait for others. These get no
    /// answer, as in Kafka: an error would send clients to look for somebody else, and some give up for good when they find nobody.
    /// </summary>
    public void Stop() => Stop(leavesWaiting: true);

    /// <summary>Whether the connection has neither said nor been told anything since then, and owes no answer.</summary>
    public bool IsIdleSince(long timestamp)
    {
        lock (_lock)
        {
            return _head is null && _lastActiveAt < timestamp;
        }
    }

    private async ValueTask<bool> IsLetInAsync()
    {
        LinkedListNode<Connection>? place = Logins?.Enter(this);
        try
        {
            // Like a client that says nothing, one that does not get on with it is idle.
            if (await _channel.AuthenticateAsync() is not { } principal)
            {
                if (_channel.Refusal is { } reason)
                {
                    Close(reason);
                }

                return false;
            }

            Info.Principal = principal;
            return Protection is null || await Protection.LogInAsync(this, _channel, _reader);
        }
        finally
        {
            if (place is not null)
            {
                Logins!.Leave(place);
                Volatile.Write(ref _lastActiveAt, _time.GetTimestamp());
            }
        }
    }

    private async ValueTask ReceiveRequestsAsync()
    {
        while (true)
        {
            await CarryOutReceivedAsync();
            if (_reader.RefusedBytes is int refused)
            {
                Close(ForeignProtocol.Describe(refused, Info.Protocol) ?? $"a request of {refused} bytes was announced, 1 to {MaxFrameBytes} are allowed by socket.request.max.bytes");
            }

            // Requests that are in the buffer already come before what is received next.
            bool mayReceive = !await WaitForRoomAsync() && (!_isLeftForRoom || _isAborted);
            if (mayReceive)
            {
                ReceiveStatus status = await _reader.ReceiveAsync();
                if (status != ReceiveStatus.Received)
                {
                    return;
                }

                Volatile.Write(ref _lastActiveAt, _time.GetTimestamp());
            }
        }
    }

    /// <summary>
    /// Admits every request that is in the buffer, as far as the connection may have them under way, and answers what
    /// is complete then. What these requests owe to other connections comes last.
    /// </summary>
    private ValueTask CarryOutReceivedAsync()
    {
        long bytes = 0;
        _dispatcher.BeginBurst();
        try
        {
            BeginBurst();
            while (MayBeginNext() && _reader.TryRead(MaxFrameBytes, out Frame frame))
            {
                bytes += frame.Memory.Length;
                _dispatcher.Dispatch(this, frame);
            }

            // An answer may have to wait for its client, and what its request took is for others then.
            _reader.ReleaseEmptyBuffer();
            return AnswerBurstAsync();
        }
        finally
        {
            _dispatcher.EndBurst(bytes);
        }
    }

    /// <summary>Whether the next request is there and may begin. One that may not stays in the buffer until there is room for it.</summary>
    private bool MayBeginNext()
    {
        bool isThere = _reader.TryPeek(MaxFrameBytes, out ReadOnlySpan<byte> frame);
        bool hasRoom = HasRoomFor(isThere, isThere ? _dispatcher.FindKind(frame) : null);
        _isLeftForRoom = isThere && !hasRoom;
        return isThere && hasRoom;
    }

    private void LogClosed(string reason)
    {
        LogLevel level = Warnings?.LevelOf(Info.RemoteEndPoint.Address, reason) ?? LogLevel.Warning;
        TransportLog.ConnectionClosed(_logger, level, Info.RemoteEndPoint, Info.ListenerName, reason);
    }

    private void Stop(bool leavesWaiting)
    {
        lock (_lock)
        {
            _isStopping = true;
            _leavesWaiting |= leavesWaiting;
        }

        AbortIfStopped();
    }

    private void End()
    {
        CancellationTokenSource? closed;
        lock (_lock)
        {
            _isClosed = true;
            closed = _closed;
        }

        try
        {
            Abort();
            _reader.ReleaseBuffer();
            DropAnswers();
            closed?.Cancel();
        }
        finally
        {
            _channel.Dispose();
        }
    }
}
