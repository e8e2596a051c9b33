using Compat.Platform;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>
/// One client's connection. A request begins when those before it are answered, unless its kind may run beside them
/// (<see cref="RequestKind.MayRunBeside"/>), and requests are answered in the order in which they arrived. This part receives;
/// Connection.Answers.cs answers.
/// </summary>
internal sealed partial class Connection(
    IByteChannel channel, ConnectionInfo info, int maxFrameBytes, IRequestDispatcher dispatcher, TimeProvider time, ILogger logger, RequestMemory? memory = null) : IRequestOwner
{
    private readonly IByteChannel _channel = channel;
    private readonly TimeProvider _time = time;
    private readonly FrameReader _reader = new(channel, memory);
    private readonly Lock _lock = new();
    private CancellationTokenSource? _closed;

    // Changed only under the lock.
    private ConnectionState _state;
    private long _lastActiveAt = time.GetTimestamp();

    /// <summary>Who is at the other end.</summary>
    public ConnectionInfo Info => info;

    /// <summary>Which reasons to close a connection are worth a warning; without it all are.</summary>
    public WarningLimiter? Warnings { get; init; }

    /// <summary>Who lets the client in; null for whoever comes.</summary>
    public IListenerSecurity? Protection { get; init; }

    /// <summary>Counts the connection until its client has authenticated. Optional.</summary>
    public PendingLogins? Logins { get; init; }

    /// <summary>Whether a client that begins with HTTP is left to the console.</summary>
    public bool TakesHttp { get; init; }

    /// <summary>The first four bytes of a client that speaks HTTP. If it is set, <see cref="RunAsync"/> has left the channel open.</summary>
    public int? HttpStart { get; private set; }

    /// <summary>The largest request that is taken, in bytes.</summary>
    public int MaxFrameBytes => maxFrameBytes;

    /// <summary>The name that the client gave itself last; null if none.</summary>
    public string? ClientId => info.ClientId;

    /// <summary>When bytes last arrived or left, by the time provider's timestamps.</summary>
    public long LastActiveAt => Volatile.Read(ref _lastActiveAt);

    /// <inheritdoc/>
    public CancellationToken Closed
    {
        get
        {
            lock (_lock)
            {
                return Is(ConnectionState.Closed) ? new CancellationToken(canceled: true) : (_closed ??= new CancellationTokenSource()).Token;
            }
        }
    }

    /// <summary>Serves the connection until either side ends it. Never throws.</summary>
    public async Task RunAsync()
    {
        try
        {
            if (Info.IsOfConsole || (await IsLetInAsync() && !(TakesHttp && await BeginsWithHttpAsync())))
            {
                Info.IsLetIn = true;
                await ReceiveRequestsAsync();
            }
        }
        catch (Exception e)
        {
            // A request that cannot be carried out must not take the broker with it; the client may connect again.
            TransportLog.ConnectionFailed(logger, Info.RemoteEndPoint, e);
        }
        finally
        {
            // Also when there is no memory for a line in the log.
            if (HttpStart is null)
            {
                End();
            }
        }
    }

    /// <summary>Sets <see cref="HttpStart"/> if the connection's first bytes are for the console.</summary>
    public bool LeaveToHttp(int firstBytes)
    {
        HttpStart = TakesHttp && ForeignProtocol.IsHttp(firstBytes) ? firstBytes : null;
        return HttpStart is not null;
    }

    /// <summary>
    /// Ends the connection for a reason that is worth a line in the log. Requests before the one that caused it are
    /// still answered, as if they had come alone.
    /// </summary>
    public void Close(string reason)
    {
        lock (_lock)
        {
            if (Is(ConnectionState.Closing))
            {
                return;
            }
        }

        LogClosed(reason);
        Stop(ConnectionState.Closing);
    }

    /// <summary>Ends the connection without a word.</summary>
    public void Abort()
    {
        TaskCompletionSource? room;
        lock (_lock)
        {
            _state |= ConnectionState.Aborted;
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
    public void Stop()
    {
        info.IsStopped = true;
        Stop(ConnectionState.Stopping);
    }

    /// <summary>Whether the connection has neither said nor been told anything since then, and owes no answer.</summary>
    public bool IsIdleSince(long timestamp)
    {
        lock (_lock)
        {
            return _head is null && _lastActiveAt < timestamp;
        }
    }

    private bool Is(ConnectionState state) => (_state & state) == state;

    private bool IsAny(ConnectionState states) => (_state & states) != 0;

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

    /// <summary>Receives the length of the first request, which the reader keeps. A SASL login has already looked at it.</summary>
    private async ValueTask<bool> BeginsWithHttpAsync()
    {
        if (Info.Protocol is SecurityProtocol.SaslPlaintext or SecurityProtocol.SaslSsl)
        {
            return false;
        }

        while (_reader is { IsBetweenFrames: true, RefusedBytes: null } && await _reader.ReceiveAsync() == ReceiveStatus.Received)
        {
            _reader.TryPeek(Math.Min(MaxFrameBytes, ForeignProtocol.BelowHttp), out _);
        }

        return _reader.RefusedBytes is int refused && LeaveToHttp(refused);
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
            bool mayReceive = !await WaitForRoomAsync() && (_next is null || Is(ConnectionState.Aborted));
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
        dispatcher.BeginBurst();
        try
        {
            BeginBurst();
            while (MayBeginNext() && _reader.TryRead(MaxFrameBytes, out Frame frame))
            {
                bytes += frame.Memory.Length;
                dispatcher.Dispatch(this, frame);
            }

            // An answer may have to wait for its client, and what its request took is for others then.
            _reader.ReleaseEmptyBuffer();
            return AnswerBurstAsync();
        }
        finally
        {
            dispatcher.EndBurst(bytes);
        }
    }

    /// <summary>Whether the next request is there and may begin. One that may not stays in the buffer until there is room for it.</summary>
    private bool MayBeginNext()
    {
        RequestKind? next = _reader.TryPeek(MaxFrameBytes, out ReadOnlySpan<byte> frame) ? dispatcher.FindKind(frame) ?? UnknownKind.Instance : null;
        return HasRoomFor(next) && next is not null;
    }

    private void LogClosed(string reason)
    {
        Info.CloseReason ??= reason;
        LogLevel level = Warnings?.LevelOf(Info.RemoteEndPoint.Address, reason) ?? LogLevel.Warning;
        TransportLog.ConnectionClosed(logger, level, Info.RemoteEndPoint, Info.ListenerName, reason);
    }

    private void Stop(ConnectionState how)
    {
        lock (_lock)
        {
            _state |= how;
        }

        AbortIfStopped();
    }

    private void End()
    {
        CancellationTokenSource? closed;
        lock (_lock)
        {
            _state |= ConnectionState.Closed;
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
