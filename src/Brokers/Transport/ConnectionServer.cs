using System.Net;
using Compat.Platform.Background;
using Compat.Platform.Network;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Transport;

/// <summary>Accepts and serves connections on every listener until it is stopped. One timer checks all connections for timeouts.</summary>
internal sealed partial class ConnectionServer : IAsyncDisposable
{
    /// <summary>How many connections beyond a limit or quota are held aside. Further ones are closed at once, or wait to be accepted.</summary>
    internal const int MaxHeldAside = 200;

    private static readonly TimeSpan MaxSweepInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MinSweepInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The pause after a failed accept. A shortage of file handles lasts until a connection closes, and retrying without a pause
    /// would take a CPU from the connected clients.
    /// </summary>
    internal static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    /// <summary>The idle time after which a connection may be closed to free a file handle. It is longer than a group member's heartbeat interval.</summary>
    internal static readonly TimeSpan MinIdleToEvict = TimeSpan.FromSeconds(10);

    // How often a waiting connection looks for an idle one to replace.
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FullWarningInterval = TimeSpan.FromMinutes(1);

    private readonly ConnectionLimits _limits;
    private readonly RequestMemory? _memory;
    private readonly IRequestDispatcher _dispatcher;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly List<(IChannelListener Socket, Task Accepting)> _listeners = [];
    private readonly WarningLimiter _warnings;
    private readonly ITimer _sweeper;
    private readonly CancellationTokenSource _stopping = new();
    private long _warnedFullAt;
    private int _held;

    // Null while all listeners are PLAINTEXT.
    private PendingLogins? _logins;

    public ConnectionServer(ConnectionLimits limits, IRequestDispatcher dispatcher, TimeProvider time, ILogger logger)
    {
        _limits = limits;
        _memory = limits.MaxBytesOfRequests is long most ? new RequestMemory(most, time) : null;
        _dispatcher = dispatcher;
        _time = time;
        _logger = logger;
        _warnings = new WarningLimiter(time);
        Connections = new ConnectionTable(limits);
        TimeSpan sweep = TimeSpan.FromTicks(Math.Clamp((limits.MaxIdle ?? TimeSpan.MaxValue).Ticks / 4, MinSweepInterval.Ticks, MaxSweepInterval.Ticks));
        _sweeper = time.CreateTimer(static state => ((ConnectionServer)state!).Sweep(), this, sweep, sweep);
    }

    /// <summary>Whether a request waits for memory under queued.max.request.bytes.</summary>
    public bool IsShortOfMemory => _memory is { IsShort: true };

    /// <summary>The open connections.</summary>
    public ConnectionTable Connections { get; }

    /// <summary>The limit on the connection rate; null for none. Set before the start.</summary>
    public IConnectionQuota? Quota { get; set; }

    /// <summary>Called for each connection that has closed or was refused. Set before the start.</summary>
    public Action<ConnectionInfo>? OnClosed { get; set; }

    /// <summary>Starts accepting connections on <paramref name="socket"/>, one of a listener's sockets, and takes ownership of it.</summary>
    public void Start(
        string listenerName, IChannelListener socket, SecurityProtocol protocol = SecurityProtocol.Plaintext, IListenerSecurity? security = null)
    {
        PendingLogins? logins = security is null ? null : _logins ??= new PendingLogins(_time);
        var listener = new Listener(listenerName, protocol, security, logins);
        _listeners.Add((socket, Task.Run(() => _time.RunWorkAsync("listener", OnFailure.Retry, () => AcceptAsync(listener, socket), _stopping.Token))));
    }

    /// <summary>
    /// Stops accepting connections, waits at most <paramref name="patience"/> for the responses to in-flight requests, and then
    /// closes the remaining connections.
    /// </summary>
    public async Task StopAsync(TimeSpan patience)
    {
        _stopping.Cancel();
        foreach ((IChannelListener socket, _) in _listeners)
        {
            socket.Dispose();
        }

        await Task.WhenAll(_listeners.Select(each => each.Accepting));
        foreach (Connection connection in Connections.Connections)
        {
            connection.Stop();
        }

        if (patience > TimeSpan.Zero)
        {
            await Connections.EmptyAsync().WaitAsync(patience, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        foreach (Connection connection in Connections.Connections)
        {
            connection.Abort();
        }
    }

    /// <summary>Closes everything at once, if <see cref="StopAsync"/> has not done so before.</summary>
    public async ValueTask DisposeAsync()
    {
        _sweeper.Dispose();
        await StopAsync(TimeSpan.Zero);
    }

    private async Task AcceptAsync(Listener listener, IChannelListener socket)
    {
        bool hasFailed = false;
        while (await socket.AcceptAsync() is { } accepted && accepted != AcceptResult.Closed)
        {
            if (accepted.Channel is not IByteChannel channel)
            {
                // Consecutive failures are logged once.
                if (!hasFailed)
                {
                    TransportLog.AcceptFailed(_logger, listener.Name, accepted.Failure!);
                }

                hasFailed = true;
                Connections.CloseIdlest(TimestampBefore(MinIdleToEvict));
                await Task.Delay(AcceptPause, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            hasFailed = false;
            if (MayHoldAside(channel) && Connections.IsFull(listener.Name))
            {
                _time.StartWork("connection", OnFailure.Continue, () => WaitAsideAsync(listener, channel));
                continue;
            }

            if (!await EnterAsync(listener.Name))
            {
                channel.Dispose();
                continue;
            }

            ThreadPool.UnsafeQueueUserWorkItem(
                static accepted => accepted.Server.Serve(accepted.Listener, accepted.Channel),
                (Server: this, Listener: listener, Channel: channel),
                preferLocal: false);
        }
    }

    /// <summary>
    /// Waits for a free slot on the listener and takes it. Meanwhile, new clients wait in the operating system's backlog. False
    /// if the server stops, or if a connection that is held aside turns out to be HTTP.
    /// </summary>
    private async ValueTask<bool> EnterAsync(string listenerName, PeekedChannel? aside = null)
    {
        if (Quota?.CountOfListener(listenerName) is { Ticks: > 0 } wait)
        {
            await Task.Delay(wait, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        while (Connections.TryEnter(listenerName, out Task whenChanged) is (string setting, int limit))
        {
            WarnFull(listenerName, setting, limit);
            bool hasEvicted = setting == ConnectionLimits.OpenFilesLimit && Connections.CloseIdlest(TimestampBefore(MinIdleToEvict));
            whenChanged = aside is { Peeking.IsCompleted: false } ? Task.WhenAny(whenChanged, aside.Peeking) : whenChanged;
            if (aside?.HttpStart is not null)
            {
                return false;
            }

            await whenChanged.WaitAsync(hasEvicted ? Timeout.InfiniteTimeSpan : RecheckInterval, _time, _stopping.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_stopping.IsCancellationRequested)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Logs at most one line a minute.</summary>
    private void WarnFull(string listenerName, string setting, int limit)
    {
        long last = Interlocked.Read(ref _warnedFullAt);
        if ((last == 0 || _time.GetElapsedTime(last) >= FullWarningInterval) && Interlocked.CompareExchange(ref _warnedFullAt, _time.GetTimestamp(), last) == last)
        {
            TransportLog.ConnectionsFull(_logger, listenerName, limit, setting);
        }
    }

    private void Serve(Listener listener, IByteChannel channel) => _time.StartWork("connection", OnFailure.Continue, () => ServeAsync(listener, channel));

    private async Task ServeAsync(Listener listener, IByteChannel channel)
    {
        if (!channel.TryOpen())
        {
            channel.Dispose();
            Connections.Leave(listener.Name, null);
            return;
        }

        IPAddress address = channel.RemoteEndPoint.Address;
        if (Quota?.CountOfAddress(listener.Name, address) is { Ticks: > 0 } wait)
        {
            Connections.Leave(listener.Name, null);
            await CloseLaterAsync(channel, listener, wait);
            return;
        }

        if (Connections.CountAddress(address) is (string setting, int limit))
        {
            TransportLog.ConnectionRefused(_logger, _warnings.LevelOf(address, setting), channel.RemoteEndPoint, listener.Name, limit, setting);
            Connections.Leave(listener.Name, address);
            var reason = new CloseReason(CloseKind.TooManyConnections, $"its address has the {limit} connections that {setting} allows");
            await RefuseUnlessHttpAsync(listener, channel, reason);
            return;
        }

        IListenerSecurity? security = channel.IsInProcess ? null : listener.Security;
        channel = security is null || channel is PeekedChannel ? channel : security.Protect(channel);
        var info = new ConnectionInfo(Connections.NextId(), listener.Name, channel.LocalEndPoint, channel.RemoteEndPoint)
        {
            Protocol = listener.Protocol,
            OpenedAt = _time.GetTimestamp(),
        };
        var connection = new Connection(channel, info, _limits.MaxRequestBytes, _dispatcher, _time, _logger, _memory)
        {
            Warnings = _warnings,
            Protection = security,
            Logins = listener.Logins,
            TakesHttp = ServeHttp is not null,
        };
        Connections.Add(connection);
        if (_stopping.IsCancellationRequested)
        {
            connection.Stop();
        }

        try
        {
            await connection.RunAsync();
        }
        finally
        {
            Connections.Remove(connection);
            Connections.Leave(listener.Name, address);
            OnClosed?.Invoke(info);
        }

        // The console has its own limit, so a browser takes no slot from a Kafka client.
        if (connection.HttpStart is int firstBytes)
        {
            await ServeHttp!(channel, info, firstBytes);
        }
    }

    /// <summary>Closes a throttled connection after a delay. It holds no slot meanwhile, and at most <see cref="MaxHeldAside"/> connections wait.</summary>
    private async Task CloseLaterAsync(IByteChannel channel, Listener listener, TimeSpan wait)
    {
        TransportLog.AddressThrottled(_logger, _warnings.LevelOf(channel.RemoteEndPoint.Address, "connects too often"), channel.RemoteEndPoint, listener.Name);
        if (Interlocked.Increment(ref _held) <= MaxHeldAside)
        {
            await Task.Delay(wait, _time, _stopping.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        Interlocked.Decrement(ref _held);
        var reason = new CloseReason(CloseKind.ConnectionRate, "its address connects more often than its connection_creation_rate allows");
        await RefuseUnlessHttpAsync(listener, channel, reason);
    }

    private void Sweep()
    {
        if (_limits.MaxIdle is TimeSpan maxIdle)
        {
            CloseIdle(TimestampBefore(maxIdle));
        }

        _logins?.EndOverdue();
        LastUsedPool.Shared.Trim();
        if (_memory is { IsShort: true })
        {
            long since = TimestampBefore(RequestMemory.Patience);
            foreach (Connection connection in Connections.Connections)
            {
                connection.EndIfStalled(since);
            }
        }
    }

    private long TimestampBefore(TimeSpan age) => _time.GetTimestamp() - (long)(age.TotalSeconds * _time.TimestampFrequency);

    private void CloseIdle(long since)
    {
        foreach (Connection connection in Connections.Connections)
        {
            if (connection.IsIdleSince(since))
            {
                // This is the normal end of a pooled connection, so it is not logged.
                connection.Abort();
            }
        }
    }

    private sealed record Listener(string Name, SecurityProtocol Protocol, IListenerSecurity? Security, PendingLogins? Logins);
}
