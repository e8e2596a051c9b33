using System.Runtime.InteropServices;

namespace Compat.Platform;

/// <summary>
/// The threads that carry out requests, all waiting at one epoll instance of Linux. Whichever is woken receives, works
/// and answers: a request costs one wake-up and no hop, and a thread that is kept by a slow disk keeps nobody else, as
/// long as another is free. The runtime's own sockets hand every arrival from one thread to another, with a wake-up each.
/// </summary>
/// <remarks>A connection is armed for one arrival at a time, so it is never with two threads at once.</remarks>
public sealed unsafe partial class SocketPoller : IDisposable
{
    /// <summary>What the names of the threads begin with.</summary>
    public const string ThreadName = "requests";

    private const ulong Stop = 0;

    // As many as Kafka's num.io.threads has by default, or two a processor: what waits for a disk may not hold all of them.
    private const int LeastThreads = 8;

    // Longer than a client that sends at full speed ever pauses. A limit of less than a tick of the system's clock (1 to 10 ms)
    // would have a timer of its own programmed for each wait, which in a virtual machine costs more than the wait saves.
    private const int InlineWaitMilliseconds = 20;

    private readonly int _epoll;
    private readonly int _stopEvent;
    private readonly string _name;

    // The owner, and every receiver that may still be armed: the threads serve until all are gone.
    private int _users = 1;
    private int _threads;
    private int _unstartedThreads;

    // How many more threads may wait for one client each. The other half is there for everybody.
    private int _freeInlineWaits;

    private SocketPoller(int threads, string name, bool startsAtOnce)
    {
        _name = name;
        _epoll = Checked(Epoll.Create(Epoll.CloseOnExec));
        _stopEvent = Checked(Epoll.CreateEvent(0, Epoll.CloseOnExec));
        Checked(Epoll.Control(_epoll, Epoll.Add, _stopEvent, Epoll.Readable, Stop));
        _threads = _unstartedThreads = threads;
        _freeInlineWaits = threads / 2;
        if (startsAtOnce)
        {
            StartThreads();
        }
    }

    /// <summary>How many threads a broker serves its connections with.</summary>
    public static int DefaultThreads => Math.Max(LeastThreads, 2 * Environment.ProcessorCount);

    /// <summary>Starts the threads; null where there is no epoll, and the runtime's own sockets have to do.</summary>
    public static SocketPoller? TryStart(int threads) => OperatingSystem.IsLinux() ? new SocketPoller(threads, ThreadName, startsAtOnce: true) : null;

    /// <summary>Like <see cref="TryStart"/>, but the threads have another name and start with the first receiver.</summary>
    public static SocketPoller? TryPrepare(int threads, string name) => OperatingSystem.IsLinux() ? new SocketPoller(threads, name, startsAtOnce: false) : null;

    /// <summary>Counts a receiver that may be armed from now on.</summary>
    public void AddUser()
    {
        Interlocked.Increment(ref _users);
        StartThreads();
    }

    /// <summary>Has one thread call the receiver once there is something to receive, even if there is already.</summary>
    /// <param name="socket">The receiver's socket.</param>
    /// <param name="receiver">What to call.</param>
    /// <param name="isFirst">Whether the socket was never armed before. One that is not armed is not known to epoll,
    /// which would tell of its end whether asked or not.</param>
    /// <exception cref="IOException">The operating system has no room for one more.</exception>
    internal void Arm(int socket, GCHandle<PolledReceiver> receiver, bool isFirst) => Checked(Epoll.Control(
        _epoll, isFirst ? Epoll.Add : Epoll.Modify, socket, Epoll.Readable | Epoll.PeerEnded | Epoll.OneShot, Token(receiver)));

    /// <summary>
    /// Whether the calling thread, one of the poller's, may be kept for one client until <see cref="LeaveInline"/>. False when half of the threads are kept already.
    /// </summary>
    public bool TryEnterInline()
    {
        if (Interlocked.Decrement(ref _freeInlineWaits) >= 0)
        {
            return true;
        }

        LeaveInline();
        return false;
    }

    /// <summary>Has the thread serve everybody again.</summary>
    public void LeaveInline() => Interlocked.Increment(ref _freeInlineWaits);

    /// <summary>Waits on the calling thread until there is something to receive. False when there was nothing for too long.</summary>
    public static bool WaitInline(int socket) => Epoll.WaitFor(socket, InlineWaitMilliseconds);

    /// <summary>Counts a receiver out that will never be armed again.</summary>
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
        // One at a time: what a thread took and has not come to yet, no other could serve.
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
