using System.Collections.Concurrent;
using System.Net;
using Compat.Platform;

namespace Compat.Brokers.Transport;

/// <summary>
/// All open connections of a broker: the place where they are counted against the limits and swept when idle. Like Kafka's brokers,
/// one that has as many as it may have lets new clients wait until another has left, and refuses only those of an address that has too many.
/// </summary>
internal sealed class ConnectionTable(ConnectionLimits limits)
{
    private readonly ConcurrentDictionary<long, Connection> _connections = new();
    private readonly Dictionary<IPAddress, int> _perAddress = [];
    private readonly Dictionary<string, int> _perListener = [];
    private readonly Lock _lock = new();
    private TaskCompletionSource? _whenEmpty;
    private TaskCompletionSource? _whenChanged;
    private ConnectionLimits _limits = limits;
    private long _lastId;
    private int _count;

    /// <summary>The limits. With fewer connections allowed the least recently used are closed.</summary>
    public ConnectionLimits Limits
    {
        get => Volatile.Read(ref _limits);
        set
        {
            lock (_lock)
            {
                _limits = value;
                Announce();
            }

            CloseExcess();
        }
    }

    /// <summary>How many connections are open.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>How many connections were accepted since the start.</summary>
    public long AcceptedCount => Interlocked.Read(ref _lastId);

    /// <summary>How many connections were refused because of a limit since the start.</summary>
    public long RefusedCount { get; private set; }

    /// <summary>The open connections, as far as an enumeration beside their coming and going can tell.</summary>
    public IEnumerable<Connection> Connections => _connections.Select(pair => pair.Value);

    /// <summary>A number for the next connection.</summary>
    public long NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>
    /// Counts a connection of a listener in if there is a place for it; one counted in must <see cref="Leave"/>. Else it tells the setting
    /// and the limit that are in the way, and completes <paramref name="whenChanged"/> when it is worth to try again.
    /// </summary>
    public (string Setting, int Limit)? TryEnter(string listenerName, out Task whenChanged)
    {
        whenChanged = Task.CompletedTask;
        lock (_lock)
        {
            if (FullBy(listenerName) is { } limit)
            {
                whenChanged = (_whenChanged ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
                return limit;
            }

            _count++;
            _perListener[listenerName] = _perListener.GetValueOrDefault(listenerName) + 1;
        }

        CloseExcess();
        return null;
    }

    /// <summary>Whether a setting allows a listener no further connection. A shortage of files does not count.</summary>
    public bool IsFull(string listenerName)
    {
        lock (_lock)
        {
            return FullBy(listenerName) is { Setting: not ConnectionLimits.OpenFilesLimit };
        }
    }

    /// <summary>Whether an address may have no connection at all.</summary>
    public bool IsBanned(IPAddress address) => Limits.MaxConnectionsPerIpOverrides.GetValueOrDefault(address, Limits.MaxConnectionsPerIp) == 0;

    /// <summary>Counts the address of a connection that was counted in, or tells the setting and the limit that it passes.</summary>
    public (string Setting, int Limit)? CountAddress(IPAddress address)
    {
        lock (_lock)
        {
            int count = _perAddress[address] = _perAddress.GetValueOrDefault(address) + 1;
            int limit = _limits.MaxConnectionsPerIpOverrides.GetValueOrDefault(address, _limits.MaxConnectionsPerIp);
            RefusedCount += count > limit ? 1 : 0;
            return count > limit ? ("max.connections.per.ip", limit) : null;
        }
    }

    /// <summary>Makes a connection that was counted in findable.</summary>
    public void Add(Connection connection) => _connections[connection.Info.Id] = connection;

    /// <summary>Counts a connection out that was findable.</summary>
    public void Remove(Connection connection) => _connections.TryRemove(connection.Info.Id, out _);

    /// <summary>Counts a connection out, with its address if that was counted.</summary>
    public void Leave(string listenerName, IPAddress? address)
    {
        lock (_lock)
        {
            _perListener[listenerName]--;
            if (address is not null && --_perAddress[address] == 0)
            {
                _perAddress.Remove(address);
            }

            if (--_count == 0)
            {
                _whenEmpty?.TrySetResult();
            }

            Announce();
        }
    }

    /// <summary>Closes the connection that has been idle for the longest, if that is since a time; true if there was one.</summary>
    public bool CloseIdlest(long since)
    {
        Connection? idlest = _connections.Values.Where(connection => connection.IsIdleSince(since)).MinBy(connection => connection.LastActiveAt);
        idlest?.Abort();
        return idlest is not null;
    }

    /// <summary>Completes when the last connection has left; no more may come.</summary>
    public Task EmptyAsync()
    {
        lock (_lock)
        {
            _whenEmpty ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_count == 0)
            {
                _whenEmpty.TrySetResult();
            }

            return _whenEmpty.Task;
        }
    }

    private (string Setting, int Limit)? FullBy(string listenerName)
    {
        if (_limits.MaxConnectionsByListener.TryGetValue(listenerName, out int ofListener) && _perListener.GetValueOrDefault(listenerName) >= ofListener)
        {
            return ($"listener.name.{listenerName.ToLowerInvariant()}.max.connections", ofListener);
        }

        if (listenerName == _limits.ProtectedListener)
        {
            return null;
        }

        return _count >= _limits.MaxConnections ? ("max.connections", _limits.MaxConnections)
            : _count >= _limits.MaxOpenFiles ? (ConnectionLimits.OpenFilesLimit, _limits.MaxOpenFiles)
            : null;
    }

    private void Announce()
    {
        _whenChanged?.TrySetResult();
        _whenChanged = null;
    }

    /// <summary>
    /// The brokers' listener may bring the total over max.connections, and the limit may be lowered. Then clients that were not
    /// heard of for the longest make room.
    /// </summary>
    private void CloseExcess()
    {
        ConnectionLimits current = Limits;
        if (Count <= current.MaxConnections)
        {
            return;
        }

        // Those that are closed and have not left yet are among them.
        foreach (Connection connection in _connections.Values
            .Where(connection => connection.Info.ListenerName != current.ProtectedListener).OrderBy(connection => connection.LastActiveAt).Limit(Count - current.MaxConnections))
        {
            connection.Abort();
        }
    }
}
