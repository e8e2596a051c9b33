using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>
/// The queue of requests under way and their answers. Whoever finds the oldest request complete drains: it encodes
/// every answer that is ready and sends them in one flush. There is one drainer at a time, and none during a burst of
/// requests that are in the buffer together, so that their answers leave together.
/// </summary>
internal sealed partial class Connection
{
    /// <summary>The most requests of one connection that are under way; beyond it nothing is received.</summary>
    internal const int MaxRequestsUnderWay = 128;

    /// <summary>The most bytes of requests under way; one request may exceed it alone.</summary>
    /// <remarks>
    /// Followers fetch what these requests have appended, and more of it than this has left the processor's cache by then. With 64 MiB,
    /// replication took a sixth more CPU time.
    /// </remarks>
    internal const long MaxBytesUnderWay = 8 * 1024 * 1024;

    /// <summary>Encoded answers beyond this are sent before more are encoded.</summary>
    internal const long FlushBytes = 1024 * 1024;

    private readonly ResponseWriter _writer = new(channel);
    private PendingRequest? _head;
    private PendingRequest? _tail;
    private int _underWay;

    // The kind of the request that arrived last.
    private RequestKind? _newest;

    // The kind of the request that waits in the buffer; null if there is none. Only the receive loop changes it.
    private RequestKind? _next;
    private long _bytesUnderWay;
    private TaskCompletionSource? _room;

    // How many quotas have the client wait.
    private int _mutes;

    private bool HasRoomUnderLock =>
        !IsAny(ConnectionState.Closing | ConnectionState.Aborted) && _mutes == 0
        && (_underWay == 0 || (_underWay < MaxRequestsUnderWay && _bytesUnderWay < MaxBytesUnderWay && MayNextBegin));

    // Whatever is under way may run beside the newest, so the newest speaks for all. An answer that its client does not read is under way as well.
    private bool MayNextBegin => _next is null || (_newest is not null && _next.MayRunBeside(_newest));

    // A client that has to wait may leave, and only a receive tells. So the length of its next request is received, and the request itself is not.
    private bool MayAwaitNext => _mutes > 0 && !Is(ConnectionState.Closing) && _reader.IsBetweenFrames;

    /// <summary>Gives a request its place in the order of answers. Called in the order of arrival.</summary>
    public void Enqueue(PendingRequest request)
    {
        lock (_lock)
        {
            _underWay++;
            _newest = request.Kind;
            _bytesUnderWay += request.Frame.Memory.Length;
            if (_tail is null)
            {
                _head = request;
            }
            else
            {
                _tail.Next = request;
            }

            _tail = request;
        }
    }

    /// <summary>The request whose response is due next; null if there is none.</summary>
    /// <param name="isSending">Whether an earlier response is being sent.</param>
    public PendingRequest? FindOldest(out bool isSending)
    {
        lock (_lock)
        {
            isSending = Is(ConnectionState.Draining);
            return _head is { IsComplete: false } ? _head : null;
        }
    }

    /// <inheritdoc/>
    public void Complete(PendingRequest request)
    {
        bool isDropped;
        lock (_lock)
        {
            request.IsComplete = true;
            isDropped = Is(ConnectionState.Released);
            if (!Is(ConnectionState.Closed))
            {
                if (IsAny(ConnectionState.Draining | ConnectionState.InBurst) || _head != request)
                {
                    return;
                }

                _state |= ConnectionState.Draining;
            }
            else if (!isDropped)
            {
                // The end of the connection is about to let go of it; one of the two must, and only one.
                return;
            }
        }

        if (isDropped)
        {
            // Nobody waits for the answer; only the buffer has to go home.
            request.Release();
            return;
        }

        _ = DrainFromOutsideAsync();
    }

    /// <inheritdoc/>
    public void Mute(TimeSpan duration)
    {
        lock (_lock)
        {
            _mutes++;
        }

        _ = UnmuteAsync(duration);
    }

    /// <inheritdoc/>
    public void Fail(PendingRequest request, Exception exception)
    {
        if (exception is OutOfMemoryException)
        {
            // The handler may be at work, with no memory for anybody to wait for it.
            request.Frame.Buffer.Abandon();
        }

        try
        {
            if (exception is not OperationCanceledException)
            {
                Info.CloseReason ??= "a request failed inside the broker, whose log has the exception";
                TransportLog.RequestFailed(logger, request, Info.RemoteEndPoint, exception);
            }
        }
        finally
        {
            // No answer is better than a wrong one: a producer that is told of an unknown error may give its records up.
            Abort();
            Complete(request);
        }
    }

    /// <summary>
    /// Whether the next request may begin, or be received if it is not there. What is in its way is told that somebody waits.
    /// </summary>
    private bool HasRoomFor(RequestKind? next)
    {
        Action? onNext;
        lock (_lock)
        {
            _next = next;
            if (HasRoomUnderLock)
            {
                return true;
            }

            onNext = next is not null ? _tail?.OnNext : null;
        }

        onNext?.Invoke();
        return false;
    }

    private void BeginBurst()
    {
        lock (_lock)
        {
            _state |= ConnectionState.InBurst;
        }
    }

    private ValueTask AnswerBurstAsync()
    {
        lock (_lock)
        {
            _state &= ~ConnectionState.InBurst;
            if (Is(ConnectionState.Draining) || _head is not { IsComplete: true })
            {
                return default;
            }

            _state |= ConnectionState.Draining;
        }

        return DrainAsync();
    }

    /// <summary>Waits until more requests may be under way. False when there was no need to wait.</summary>
    private async ValueTask<bool> WaitForRoomAsync()
    {
        AbortIfStopped();
        Task room;
        lock (_lock)
        {
            if (HasRoomUnderLock || Is(ConnectionState.Aborted) || MayAwaitNext)
            {
                return false;
            }

            _room ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            room = _room.Task;
        }

        // A client over its quota may wait for an hour, and what its last request took is for others meanwhile.
        _reader.ReleaseEmptyBuffer();
        await room;
        return true;
    }

    private TaskCompletionSource? TakeWaiterIfRoom() => _room is not null && HasRoomUnderLock ? Interlocked.Exchange(ref _room, null) : null;

    private async Task UnmuteAsync(TimeSpan delay)
    {
        await Task.Delay(delay, _time, Closed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        TaskCompletionSource? room;
        lock (_lock)
        {
            _mutes--;
            room = TakeWaiterIfRoom();
        }

        room?.TrySetResult();
    }

    private async Task DrainFromOutsideAsync()
    {
        try
        {
            await DrainAsync();
        }
        catch (Exception e)
        {
            // An answer that cannot be encoded or read from disk: the receiving side ends the connection.
            try
            {
                TransportLog.ConnectionFailed(logger, Info.RemoteEndPoint, e);
            }
            finally
            {
                Abort();
            }
        }
    }

    private async ValueTask DrainAsync()
    {
        int answered;
        long bytes;
        do
        {
            try
            {
                (answered, bytes) = EncodeReady();
                await SendEncodedAsync();
            }
            catch
            {
                // The connection ends: half an answer is none.
                _writer.Drop();
                throw;
            }
        }
        while (!IsDrained(answered, bytes));
    }

    private async ValueTask SendEncodedAsync()
    {
        while (_writer.UnsentBytes > 0)
        {
            if (!await _writer.SendAsync())
            {
                Abort();
            }

            // A slow client is not an idle one.
            Volatile.Write(ref _lastActiveAt, _time.GetTimestamp());
        }
    }

    private (int Answered, long Bytes) EncodeReady()
    {
        int answered = 0;
        long bytes = 0;
        while (_writer.UnsentBytes < FlushBytes && TakeReady() is PendingRequest request)
        {
            answered++;
            bytes += request.Frame.Memory.Length;
            try
            {
                request.Kind?.Encode(request, _writer);
                if (request.Resources is { } resources && _writer.UnsentBytes > 0)
                {
                    // The answer's records are still in their files.
                    _writer.KeepUntilSent(resources);
                    request.Resources = null;
                }
            }
            finally
            {
                request.Release();
            }
        }

        return (answered, bytes);
    }

    private PendingRequest? TakeReady()
    {
        lock (_lock)
        {
            if (_head is not { IsComplete: true } request)
            {
                return null;
            }

            _head = request.Next;
            _tail = _head is null ? null : _tail;
            request.Next = null;
            return request;
        }
    }

    /// <summary>Ends the drain if nothing more is ready, and makes room for the requests that were answered.</summary>
    private bool IsDrained(int answered, long bytes)
    {
        TaskCompletionSource? room;
        bool isDone;
        lock (_lock)
        {
            _underWay -= answered;
            _bytesUnderWay -= bytes;
            isDone = _head is not { IsComplete: true };
            _state = isDone ? _state & ~ConnectionState.Draining : _state;
            room = TakeWaiterIfRoom();
        }

        room?.TrySetResult();
        AbortIfStopped();
        return isDone;
    }

    /// <summary>
    /// Ends the connection if others wait for memory that it has held since then: for a request that is still arriving, or for some whose
    /// answers its client does not read.
    /// </summary>
    public void EndIfStalled(long since)
    {
        bool isStalled;
        lock (_lock)
        {
            isStalled = _reader.HoldsMemorySince(since) || (Is(ConnectionState.Draining) && LastActiveAt < since && KeepsLargeRequest());
        }

        if (isStalled)
        {
            LogClosed("its client is too slow, and others wait for the memory that its requests hold");
            Abort();
        }
    }

    // Those that are answered have given theirs back.
    private bool KeepsLargeRequest()
    {
        PendingRequest? request = _head;
        while (request is not null && (request.Frame.Memory.Length <= FrameReader.SharedReadBytes || !request.HoldsFrame))
        {
            request = request.Next;
        }

        return request is not null;
    }

    /// <summary>Ends the connection when it takes no more requests and owes no answer.</summary>
    private void AbortIfStopped()
    {
        bool isOver;
        lock (_lock)
        {
            isOver = Is(ConnectionState.Closing) && !IsAny(ConnectionState.Aborted | ConnectionState.Draining | ConnectionState.InBurst) && !OwesAnswer();
        }

        if (isOver)
        {
            Abort();
        }
    }

    private bool OwesAnswer()
    {
        PendingRequest? request = _head;
        while (Is(ConnectionState.Stopping) && request is { IsComplete: false, Kind.WaitsForOthers: true })
        {
            request = request.Next;
        }

        return request is not null;
    }

    /// <summary>Lets go of answers that were not sent; requests still under way let go of theirs when they complete.</summary>
    private void DropAnswers()
    {
        lock (_lock)
        {
            for (PendingRequest? request = _head; request is not null; request = request.Next)
            {
                if (request.IsComplete)
                {
                    request.Release();
                }
            }

            _head = _tail = null;
            _state |= ConnectionState.Released;
        }
    }

    /// <summary>Stands for a buffered request that has no handler. It runs beside no other request and has no response.</summary>
    private sealed class UnknownKind : RequestKind
    {
        public static readonly UnknownKind Instance = new();

        internal override void Encode(PendingRequest request, ResponseWriter output) => throw new NotSupportedException();
    }
}
