using System.Collections.Concurrent;
using System.Net;

namespace Compat.Brokers.Transport;

/// <summary>
/// A broker's open connections and their limits. As in Kafka, new clients of a full broker wait until a connection closes. Only
/// connections over the per-address limit are refused.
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

    /// <summary>The limits. Lowering max.connections closes the least recently used connections.</summary>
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

    /// <summary>The open connections. The enumeration may miss concurrent changes.</summary>
    public IEnumerable<Connection> Connections => _connections.Select(pair => pair.Value);

    /// <summary>Allocates a connection id.</summary>
    public long NextId() => Interlocked.Increment(ref _lastId);

    /// <summary>
    /// Takes a slot on a listener and returns null; the caller must then <see cref="Leave"/>. If the listener is full, it returns
    /// the limit and its setting, and <paramref name="whenChanged"/> completes when a retry may succeed.
    /// </summary>
    public (string Setting, int Limit)? TryEnter(string listenerName, out Task whenChanged)
    {
        whenChanged = Task.CompletedTask;
        lock (_lock)
        {
            if (FindReachedLimit(listenerName) is { } limit)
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
            return FindReachedLimit(listenerName) is { Setting: not ConnectionLimits.OpenFilesLimit };
        }
    }

    /// <summary>Whether an address may have no connection at all.</summary>
    public bool IsBanned(IPAddress address) => Limits.MaxConnectionsPerIpOverrides.GetValueOrDefault(address, Limits.MaxConnectionsPerIp) == 0;

    /// <summary>Counts the address of a connection that has a slot. Returns the limit that it exceeds and its setting, or null.</summary>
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

    /// <summary>Registers a connection that has a slot.</summary>
    public void Add(Connection connection) => _connections[connection.Info.Id] = connection;

    /// <summary>Unregisters a connection.</summary>
    public void Remove(Connection connection) => _connections.TryRemove(connection.Info.Id, out _);

    /// <summary>Frees a connection's slot, and its address's count if that was counted.</summary>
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

    /// <summary>Closes the longest-idle connection among those idle since the given time; true if there was one.</summary>
    public bool CloseIdlest(long since)
    {
        Connection? idlest = _connections.Values.Where(connection => connection.IsIdleSince(since)).MinBy(connection => connection.LastActiveAt);
        idlest?.Abort();
        return idlest is not null;
    }

    /// <summary>Completes when the last connection has closed. Call it after accepting has stopped.</summary>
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

    private (string Setting, int Limit)? FindReachedLimit(string listenerName)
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
    /// Closes the least recently used client connections while the total exceeds max.connections. That happens through the
    /// inter-broker listener, or when the limit is lowered.
    /// </summary>
    private void CloseExcess()
    {
        ConnectionLimits current = Limits;
        if (Count <= current.MaxConnections)
        {
            return;
        }

        // The selection includes connections that are closed but still counted.
        foreach (Connection connection in _connections.Values
            .Where(connection => connection.Info.ListenerName != current.ProtectedListener).OrderBy(connection => connection.LastActiveAt).Take(Count - current.MaxConnections))
        {
            connection.Abort();
        }
    }
}
