namespace Compat.Brokers.Fetching;

/// <summary>
/// A broker's fetch sessions, at most max.incremental.fetch.session.cache.slots (KIP-227). In a full cache, a new session evicts
/// the least recently used one if that has been idle for <see cref="EvictAfter"/>. Otherwise it evicts the smallest session of
/// that age that is not larger than the new one. If there is none, the client continues without a session. Followers take precedence over
/// consumers, because every replicated write waits for their fetches.
/// </summary>
internal sealed class FetchSessionCache(int slots, TimeProvider time, Random random)
{
    /// <summary>How long a session is protected from eviction.</summary>
    internal static readonly TimeSpan EvictAfter = TimeSpan.FromMinutes(2);

    private readonly Dictionary<int, FetchSession> _sessions = [];
    private readonly Lock _lock = new();

    /// <summary>How many sessions there are.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _sessions.Count;
            }
        }
    }

    /// <summary>How many partitions the sessions have together.</summary>
    public int PartitionCount
    {
        get
        {
            lock (_lock)
            {
                return _sessions.Values.Sum(session => session.Count);
            }
        }
    }

    /// <summary>How many sessions were evicted since the start.</summary>
    public long EvictionCount { get; private set; }

    /// <summary>Creates a session for <paramref name="size"/> partitions; null if the cache is full.</summary>
    public FetchSession? TryCreate(int size, bool usesTopicIds, object? grant = null, bool isOfFollower = false)
    {
        FetchSession session;
        FetchSession? evicted = null;
        lock (_lock)
        {
            if (size == 0 || (_sessions.Count >= slots && !TryEvict(size, isOfFollower, out evicted)))
            {
                return null;
            }

            int id;
            do
            {
                id = random.Next(1, int.MaxValue);
            }
            while (_sessions.ContainsKey(id));

            session = new FetchSession(id, usesTopicIds, time.GetTimestamp(), grant) { IsOfFollower = isOfFollower };
            _sessions.Add(id, session);
        }

        // Outside the cache's lock, because a request takes its session's lock first.
        evicted?.Close();
        return session;
    }

    /// <summary>Finds a session and marks it as used.</summary>
    public FetchSession? Find(int id)
    {
        lock (_lock)
        {
            if (_sessions.TryGetValue(id, out FetchSession? session))
            {
                session.LastUsedAt = time.GetTimestamp();
            }

            return session;
        }
    }

    /// <summary>Ends a session, if it exists.</summary>
    public void Remove(int id)
    {
        FetchSession? removed;
        lock (_lock)
        {
            _sessions.Remove(id, out removed);
        }

        removed?.Close();
    }

    private bool TryEvict(int newSize, bool isOfFollower, out FetchSession? evicted)
    {
        evicted = null;
        FetchSession? leastRecentlyUsed = _sessions.Values.MinBy(session => session.LastUsedAt);
        if (leastRecentlyUsed is null)
        {
            return false;
        }

        evicted = IsOld(leastRecentlyUsed.LastUsedAt)
            ? leastRecentlyUsed
            : _sessions.Values.Where(MayEvict).MinBy(session => (session.IsOfFollower, session.Count));
        if (evicted is null)
        {
            return false;
        }

        EvictionCount++;
        return _sessions.Remove(evicted.Id);

        bool MayEvict(FetchSession session) =>
            session.IsOfFollower == isOfFollower ? session.Count <= newSize && IsOld(session.CreatedAt) : isOfFollower;
    }

    private bool IsOld(long timestamp) => time.GetElapsedTime(timestamp) > EvictAfter;
}
