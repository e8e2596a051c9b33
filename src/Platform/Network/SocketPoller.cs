using System.Runtime.InteropServices;

namespace Compat.Platform.Network;

/// <summary>
/// The request threads, which all wait on one Linux epoll instance. The woken thread receives, handles and responds, so a request
/// costs one wake-up and no thread hop. A thread that blocks on a slow disk delays no other connection while another thread is
/// free. The runtime's own sockets pass each arrival between threads, with one wake-up per hop.
/// </summary>
/// <remarks>A connection is armed for one event at a time, so two threads never serve it at once.</remarks>
public sealed unsafe partial class SocketPoller : IDisposable
{
    /// <summary>The name prefix of the threads.</summary>
    public const string ThreadName = "requests";

    private const ulong Stop = 0;

    // Kafka's default of num.io.threads, or two per CPU if that is more, so that disk waits do not block all threads.
    private const int MinThreads = 8;

    // Longer than any pause of a client that sends at full speed. A timeout below one tick of the system clock (1 to 10 ms) would
    // program a timer for each wait, which in a virtual machine costs more than the wait saves.
    private const int InlineWaitMilliseconds = 20;

    private readonly int _epoll;
    private readonly int _stopEvent = -1;
    private readonly string _name;

    // The owner and every receiver that may still be armed. The threads run until all are released.
    private int _users = 1;
    private int _threads;
    private int _unstartedThreads;

    // How many more threads may wait for a single client. Half of the threads, rounded down, stay available to all clients.
    private int _freeInlineWaits;

    private SocketPoller(int threads, string name, bool startsAtOnce)
    {
        _name = name;
        _epoll = Checked(Epoll.Create(Epoll.CloseOnExec));
        try
        {
            _stopEvent = Checked(Epoll.CreateEvent(0, Epoll.CloseOnExec));
            Checked(Epoll.Control(_epoll, Epoll.Add, _stopEvent, Epoll.Readable, Stop));
        }
        catch (IOException)
        {
            Close();
            throw;
        }

        _threads = _unstartedThreads = threads;
        _freeInlineWaits = (threads + 1) / 2;
        if (startsAtOnce)
        {
            StartThreads();
        }
    }

    /// <summary>How many threads a broker serves its connections with.</summary>
    public static int DefaultThreads => Math.Max(MinThreads, 2 * Environment.ProcessorCount);

    /// <summary>Starts the threads; null on systems without epoll, which use the runtime's own sockets.</summary>
    public static SocketPoller? TryStart(int threads) => Capabilities.HasEpoll ? new SocketPoller(threads, ThreadName, startsAtOnce: true) : null;

    /// <summary>Like <see cref="TryStart"/>, but the threads have another name and start with the first receiver.</summary>
    public static SocketPoller? TryPrepare(int threads, string name) => Capabilities.HasEpoll ? new SocketPoller(threads, name, startsAtOnce: false) : null;

    /// <summary>Counts a receiver that may be armed from now on.</summary>
    public void AddUser()
    {
        Interlocked.Increment(ref _users);
        StartThreads();
    }

    /// <summary>Makes one thread call the receiver when the socket is readable, which may be at once.</summary>
    /// <param name="socket">The receiver's socket.</param>
    /// <param name="receiver">What to call.</param>
    /// <param name="isFirst">
    /// Whether the socket was never armed before. It is added to epoll only then, because epoll reports a hang-up even if no event was requested.
    /// </param>
    /// <exception cref="IOException">The operating system's limit of watched sockets is reached.</exception>
    internal void Arm(int socket, GCHandle<PolledReceiver> receiver, bool isFirst) => Checked(Epoll.Control(
        _epoll, isFirst ? Epoll.Add : Epoll.Modify, socket, Epoll.Readable | Epoll.PeerEnded | Epoll.OneShot, Token(receiver)));

    /// <summary>Reserves the calling poller thread for one client until <see cref="LeaveInline"/>. False if half of the threads are already reserved.</summary>
    public bool TryEnterInline()
    {
        if (Interlocked.Decrement(ref _freeInlineWaits) >= 0)
        {
            return true;
        }

        LeaveInline();
        return false;
    }

    /// <summary>Makes the thread available to all clients again.</summary>
    public void LeaveInline() => Interlocked.Increment(ref _freeInlineWaits);

    /// <summary>Blocks the calling thread until the socket is readable. False after a timeout.</summary>
    public static bool WaitInline(int socket) => Epoll.WaitFor(socket, InlineWaitMilliseconds);

    /// <summary>Releases a receiver that will never be armed again.</summary>
    public void ReleaseUser()
    {
        if (Interlocked.Decrement(ref _users) != 0)
        {
            return;
        }

        if (_unstartedThreads > 0)
        {
            Close();
        }
        else
        {
            // Stays readable, so that every thread sees it.
            ulong one = 1;
            _ = Epoll.Write(_stopEvent, &one, sizeof(ulong));
        }
    }

    /// <summary>Ends the threads as soon as no receiver is left.</summary>
    public void Dispose() => ReleaseUser();

    private static ulong Token(GCHandle<PolledReceiver> receiver) => (ulong)GCHandle<PolledReceiver>.ToIntPtr(receiver);

    private void StartThreads()
    {
        int count = Interlocked.Exchange(ref _unstartedThreads, 0);
        for (int i = 0; i < count; i++)
        {
            new Thread(Serve) { IsBackground = true, Name = $"{_name} {i + 1}" }.Start();
        }
    }

    private void Serve()
    {
        // One event at a time: further events would wait for this thread while others are idle.
        Span<byte> buffer = stackalloc byte[Epoll.EventBytes];
        while (Epoll.Wait(_epoll, buffer) is not Stop and var token)
        {
            GCHandle<PolledReceiver>.FromIntPtr((nint)token).Target.OnReady();
        }

        if (Interlocked.Decrement(ref _threads) == 0)
        {
            Close();
        }
    }

    private void Close()
    {
        _ = Epoll.Close(_stopEvent);
        _ = Epoll.Close(_epoll);
    }

    private static int Checked(int result) =>
        result >= 0 ? result : throw new IOException($"epoll failed with error {Marshal.GetLastPInvokeError()}.");
}
