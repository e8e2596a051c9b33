using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;

namespace Compat.Platform.Network;

/// <summary>
/// Receives from a socket through a <see cref="SocketPoller"/>. The awaiting code continues on the thread that detected the data.
/// Errors are returned as values.
/// </summary>
internal sealed class PolledReceiver : IValueTaskSource<int>, IDisposable
{
    /// <summary>The maximum number of consecutive receives on one thread. Without it, a client that sends continuously would keep its thread forever.</summary>
    internal const int MaxConsecutiveReceives = 128;

    /// <summary>A receive of this size indicates that the client is streaming and that more data follows.</summary>
    internal const int FlowBytes = 16 * 1024;

    /// <summary>
    /// The number of announced bytes to collect before the waiting thread is woken. Otherwise a client that sends small pieces, as with
    /// TLS, would cost one wake-up per piece. A new socket buffers more than this, so the client is not blocked meanwhile.
    /// </summary>
    /// <remarks>A fixed SO_RCVLOWAT of 128 or 256 KiB in place of this wait took more CPU time: 0.93 against 0.76 s per GiB.</remarks>
    internal const int GatheredBytes = 64 * 1024;

    private const int WouldBlock = -2;

    private readonly Socket _socket;
    private readonly int _descriptor;
    private readonly SocketPoller _poller;
    private readonly GCHandle<PolledReceiver> _self;
    private ManualResetValueTaskSourceCore<int> _completion;
    private Memory<byte> _buffer;
    private int _consecutiveReceives;
    private bool _isDrained;
    private bool _isFlowing;
    private bool _wasArmed;

    // The number of bytes at which the socket counts as readable; null if that cannot be set, as in sandboxes that emulate Linux.
    private int? _lowWater = 1;

    // The poller thread that is serving this connection, or 0.
    private int _servingThread;

    /// <summary>Makes the socket non-blocking.</summary>
    public PolledReceiver(Socket socket, SocketPoller poller)
    {
        socket.Blocking = false;
        _socket = socket;
        _descriptor = (int)socket.Handle;
        _poller = poller;
        _self = new GCHandle<PolledReceiver>(this);
        poller.AddUser();
    }

    /// <summary>Receives once; see <see cref="IByteChannel.ReceiveAsync"/> and <see cref="IByteChannel.ReceiveAnnouncedAsync"/>.</summary>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer, bool isAnnounced)
    {
        if (_consecutiveReceives < MaxConsecutiveReceives
            && ReceiveSoon(buffer.Span, isAnnounced ? LowWaterFor(buffer.Length) : 1) is not WouldBlock and var received)
        {
            _consecutiveReceives++;
            return new ValueTask<int>(received);
        }

        // No more data may follow for a while, so a single byte must wake the thread.
        SetLowWater(1);
        _buffer = buffer;
        _completion.Reset();
        short version = _completion.Version;
        bool isFirst = !_wasArmed;
        _wasArmed = true;

        // After this call, another thread may already run OnReady.
        _poller.Arm(_descriptor, _self, isFirst);
        return new ValueTask<int>(this, version);
    }

    /// <summary>Receives without a long wait; see <see cref="IByteChannel.TryReceiveAnnounced"/>.</summary>
    public int TryReceiveAnnounced(Span<byte> buffer)
    {
        int received = _consecutiveReceives < MaxConsecutiveReceives ? ReceiveSoon(buffer, LowWaterFor(buffer.Length)) : WouldBlock;
        _consecutiveReceives += received > 0 ? 1 : 0;
        return Math.Max(received, 0);
    }

    /// <summary>Called by a thread of the poller, once for each time the socket was armed.</summary>
    public void OnReady()
    {
        int received;
        try
        {
            received = Receive(_buffer.Span);
            if (received == WouldBlock)
            {
                _poller.Arm(_descriptor, _self, isFirst: false);
                return;
            }
        }
        catch (Exception exception)
        {
            // The connection logs it and closes. On the poller's thread it would end the process.
            _buffer = default;
            _completion.SetException(exception);
            return;
        }

        _consecutiveReceives = 0;
        _buffer = default;
        int thread = Environment.CurrentManagedThreadId;
        Volatile.Write(ref _servingThread, thread);
        _completion.SetResult(received);
        Interlocked.CompareExchange(ref _servingThread, 0, thread);
    }

    public int GetResult(short token) => _completion.GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _completion.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _completion.OnCompleted(continuation, state, token, flags & ~ValueTaskSourceOnCompletedFlags.UseSchedulingContext);

    /// <summary>Call it when no receive is in progress, before the socket is closed.</summary>
    public void Dispose()
    {
        _self.Dispose();
        _poller.ReleaseUser();
    }

    // A frame smaller than FlowBytes arrives in one piece.
    private static int LowWaterFor(int announced) => announced < FlowBytes ? 1 : Math.Min(announced, GatheredBytes);

    /// <summary>
    /// Receives the available bytes, and waits briefly for more if the client is streaming. Between two pieces of a large frame,
    /// waking another thread would take longer, and its CPU cache would have neither the frame nor its pooled buffer.
    /// </summary>
    /// <param name="buffer">The destination.</param>
    /// <param name="least">The number of bytes that ends a wait.</param>
    private int ReceiveSoon(Span<byte> buffer, int least)
    {
        // A receive that did not fill its buffer has emptied the socket, so the next one would most likely find nothing.
        if (!_isDrained && Receive(buffer) is not WouldBlock and var received)
        {
            return received;
        }

        // Only the poller thread that serves this connection may wait. Any other thread has its own work to return to.
        _isFlowing = _isFlowing && Volatile.Read(ref _servingThread) == Environment.CurrentManagedThreadId && WaitInline(least);
        return _isFlowing ? Receive(buffer) : WouldBlock;
    }

    private bool WaitInline(int least)
    {
        if (!_poller.TryEnterInline())
        {
            return false;
        }

        try
        {
            SetLowWater(least);
            return SocketPoller.WaitInline(_descriptor);
        }
        finally
        {
            _poller.LeaveInline();
        }
    }

    private void SetLowWater(int bytes)
    {
        if (_lowWater is null || _lowWater == bytes)
        {
            return;
        }

        try
        {
            _socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReceiveLowWater, bytes);
            _lowWater = bytes;
        }
        catch (SocketException)
        {
            // Without the option, the thread is just woken more often.
            _lowWater = null;
        }
    }

    private int Receive(Span<byte> buffer)
    {
        int received = _socket.Receive(buffer, SocketFlags.None, out SocketError error);
        _isDrained = received < buffer.Length;
        if (received >= FlowBytes)
        {
            _isFlowing = true;
        }
        else if (_isDrained && error == SocketError.Success)
        {
            _isFlowing = false;
        }

        return error switch
        {
            SocketError.Success => received,
            SocketError.WouldBlock => WouldBlock,
            _ => IByteChannel.Failed,
        };
    }
}
