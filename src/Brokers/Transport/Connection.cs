using Compat.Platform.Network;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>
/// One client's connection. A request starts when the earlier ones are answered, unless its kind may run concurrently with them
/// (<see cref="RequestKind.MayRunConcurrentlyWith"/>). Responses are sent in request order. This file receives requests, and Connection.Responses.cs sends responses.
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

    /// <summary>The client and its listener.</summary>
    public ConnectionInfo Info => info;

    /// <summary>Limits the warnings about closed connections. Without it, each one is a warning.</summary>
    public WarningLimiter? Warnings { get; init; }

    /// <summary>Authenticates the client; null if the listener accepts all clients.</summary>
    public IListenerSecurity? Protection { get; init; }

    /// <summary>Counts the connection until its client has authenticated. Optional.</summary>
    public PendingLogins? Logins { get; init; }

    /// <summary>Whether a client that begins with HTTP is left to the console.</summary>
    public bool TakesHttp { get; init; }

    /// <summary>The first four bytes of a client that speaks HTTP. If it is set, <see cref="RunAsync"/> has left the channel open.</summary>
    public int? HttpStart { get; private set; }

    /// <summary>The maximum request size in bytes.</summary>
    public int MaxFrameBytes => maxFrameBytes;

    /// <summary>The client id of the latest request, or null.</summary>
    public string? ClientId => info.ClientId;

    /// <summary>When bytes were last received or sent, as a timestamp of the time provider.</summary>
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
            if (Info.IsFromConsole || (await IsAuthenticatedAsync() && !(TakesHttp && await BeginsWithHttpAsync())))
            {
                Info.IsAdmitted = true;
                await ReceiveRequestsAsync();
            }
        }
        catch (Exception e)
        {
            // A failing request must not stop the broker. The client can reconnect.
            LogFailure(e);
        }
        finally
        {
            // This also runs if logging fails for lack of memory.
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

    /// <summary>Closes the connection for a reason that no setting prevents.</summary>
    public void Close(string reason) => Close(CloseReason.Other(reason));

    /// <summary>Closes the connection and logs the reason. Requests before the one that caused it still get their responses.</summary>
    public void Close(CloseReason reason)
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

    /// <summary>Closes the connection at once, without logging.</summary>
    public void Abort()
    {
        TaskCompletionSource? room;
        lock (_lock)
        {
            _state |= ConnectionState.Aborted;
            (room, _capacityAvailable) = (_capacityAvailable, null);
        }

        _channel.Abort();
        _reader.Abort();
        room?.TrySetResult();
    }

    /// <summary>
    /// Stops accepting requests, and closes the connection once the pending ones are answered. Requests that wait for other clients get no
    /// response, as in Kafka: an error would make clients look for another broker, and some give up permanently if they find none.
    /// </summary>
    public void Stop()
    {
        info.IsStopped = true;
        Stop(ConnectionState.Stopping);
    }

    /// <summary>Whether the connection has had no traffic since the given time and has no pending request.</summary>
    public bool IsIdleSince(long timestamp)
    {
        lock (_lock)
        {
            return _head is null && _lastActiveAt < timestamp;
        }
    }

    private bool Is(ConnectionState state) => (_state & state) == state;

    private bool IsAny(ConnectionState states) => (_state & states) != 0;

    private async ValueTask<bool> IsAuthenticatedAsync()
    {
        LinkedListNode<Connection>? place = Logins?.Enter(this);
        try
        {
            // A client that stalls its handshake counts as idle.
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
            await DispatchBufferedAsync();
            if (_reader.RefusedBytes is int refused)
            {
                Close(ForeignProtocol.Describe(refused, Info.Protocol) ?? new CloseReason(
                    CloseKind.RequestTooLarge, $"a request of {refused} bytes was announced, 1 to {MaxFrameBytes} are allowed by socket.request.max.bytes"));
            }

            // Buffered requests are dispatched before more bytes are received.
            bool mayReceive = !await WaitForCapacityAsync() && (_next is null || Is(ConnectionState.Aborted));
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
    /// Dispatches the buffered requests up to the in-flight limits, and sends the responses that are ready. Work that the
    /// requests trigger for other connections runs last.
    /// </summary>
    private ValueTask DispatchBufferedAsync()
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

            // Sending may wait for a slow client, so other connections get the buffer memory first.
            _reader.ReleaseEmptyBuffer();
            return AnswerBurstAsync();
        }
        finally
        {
            dispatcher.EndBurst(bytes);
        }
    }

    /// <summary>Whether the next request is buffered and may start. Otherwise it stays in the buffer.</summary>
    private bool MayBeginNext()
    {
        RequestKind? next = _reader.TryPeek(MaxFrameBytes, out ReadOnlySpan<byte> frame) ? dispatcher.FindKind(frame) ?? UnknownKind.Instance : null;
        return HasCapacityForRequest(next) && next is not null;
    }

    private void LogClosed(CloseReason reason)
    {
        Info.CloseReason ??= reason;
        LogLevel level = Warnings?.LevelOf(Info.RemoteEndPoint.Address, reason.Text) ?? LogLevel.Warning;
        TransportLog.ConnectionClosed(logger, level, Info.RemoteEndPoint, Info.ListenerName, reason.Text);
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
            DropResponses();
            closed?.Cancel();
        }
        finally
        {
            _channel.Dispose();
        }
    }
}
