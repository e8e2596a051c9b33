using System.Collections.Concurrent;

namespace Compat.Coordination.Connections;

/// <summary>The client connections of all brokers in this process. A consumer usually fetches from other brokers than its coordinator.</summary>
internal sealed class ProcessConnections
{
    // All groups share one reading for this long, so that many groups do not multiply its cost.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<int, Func<List<ConnectionUse>>> _brokers = new();
    private readonly Lock _lock = new();
    private WeakReference<ConnectionIndex>? _index;
    private long _readAt;

    /// <summary>Adds a broker with the reader of its open and recently closed connections. It replaces an earlier run of that broker.</summary>
    public void Add(int brokerId, Func<List<ConnectionUse>> read) => _brokers[brokerId] = read;

    public bool Includes(int brokerId) => _brokers.ContainsKey(brokerId);

    public ConnectionIndex Read(TimeProvider time)
    {
        lock (_lock)
        {
            if (_index is not null && time.GetElapsedTime(_readAt) < MaxAge && _index.TryGetTarget(out ConnectionIndex? recent))
            {
                return recent;
            }

            var index = new ConnectionIndex(_brokers.Values.SelectMany(read => read()), time);
            _index = new WeakReference<ConnectionIndex>(index);
            _readAt = time.GetTimestamp();
            return index;
        }
    }
}
