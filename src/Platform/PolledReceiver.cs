using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Threading.Tasks.Sources;

namespace Compat.Platform;

/// <summary>
/// Receives from a socket with the help of a <see cref="SocketPoller"/>. What awaits a receive continues on the thread
/// that learned of the arrival. Errors are values.
/// </summary>
internal sealed class PolledReceiver : IValueTaskSource<int>, IDisposable
{
    /// <summary>
    /// After so many receives on one thread, waited for or not, others get a turn: a client that sends without a pause
    /// would otherwise keep its thread for itself.
    /// </summary>
    internal const int ReceivesInARow = 128;

    /// <summary>A receive of so many bytes says that the client is sending, and that more is about to come.</summary>
    internal const int FlowBytes = 16 * 1024;

    /// <summary>
    /// So much of what a client has announced is gathered before the thread that waits for it is woken. One that sends in small pieces, as with TLS, would
    /// pay for a wake-up with each of them. A new socket holds more than this, so the client can go on meanwhile.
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
    private int _inARow;
    private bool _isDrained;
    private bool _isFlowing;
    private bool _wasArmed;

    // How many bytes the socket has to hold to count as readable; null where that cannot be set, as in sandboxes that imitate Linux.
    private int? _lowWater = 1;

    // The thread of the poller that is at work for this connection now, 0 for none.
    private int _servingThread;

    /// <summary>Makes the socket one that never blocks.</summary>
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
        if (_inARow < ReceivesInARow && ReceiveSoon(buffer.Span, isAnnounced ? LeastOf(buffer.Length) : 1) is not WouldBlock and var received)
        {
            _inARow++;
            return new ValueTask<int>(received);
        }

        // What is there may be all that comes for a while.
        SetLowWater(1);
        _buffer = buffer;
        _completion.Reset();
        short version = _completion.Version;
        bool isFirst = !_wasArmed;
        _wasArmed = true;

        // From here on another thread may be at it.
        _poller.Arm(_descriptor, _self, isFirst);
        return new ValueTask<int>(this, version);
    }

    /// <summary>Receives without a long wait; see <see cref="IByteChannel.TryReceiveAnnounced"/>.</summary>
    public int TryReceiveAnnounced(Span<byte> buffer)
    {
        int received = _inARow < ReceivesInARow ? ReceiveSoon(buffer, LeastOf(buffer.Length)) : WouldBlock;
        _inARow += received > 0 ? 1 : 0;
        return Math.Max(received, 0);
    }

    /// <summary>Called by a thread of the poller, once for each time the socket was armed.</summary>
    public void OnReady()
    {
        int received = Receive(_buffer.Span);
        if (received == WouldBlock)
        {
            _poller.Arm(_descriptor, _self, isFirst: false);
            return;
        }

        _inARow = 0;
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

    /// <summary>Called when no receive is under way, before the socket is closed.</summary>
    public void Dispose()
    {
        _self.Dispose();
        _poller.ReleaseUser();
    }

    // What is less than a flow comes in one piece.
    private static int LeastOf(int announced) => announced < FlowBytes ? 1 : Math.Min(announced, GatheredBytes);

    /// <summary>
    /// Receives what is there or, from a client that is sending, is there soon. Between two pieces of a large frame another
    /// thread would take longer to wake, and have neither the frame nor its pooled buffer in its processor's cache.
    /// </summary>
    /// <param name="buffer">Where to.</param>
    /// <param name="least">How much has to be there, if it has to be waited for, before the thread is woken.</param>
    private int ReceiveSoon(Span<byte> buffer, int least)
    {
        // A receive that left room has emptied the socket, so the next would most likely be in vain.
        if (!_isDrained && Receive(buffer) is not WouldBlock and var received)
        {
            return received;
        }

        // Any other thread has work of its own to go back to.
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
            // The thread is woken more often.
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
