using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>
/// The partitions of a session that a fetch has to read: all that are not idle (<see cref="SessionEntry"/>). Its lists hold each partition
/// at most once. Guarded by the session's lock. Notifications take that lock, so its holder must not lock a log or a leader's state.
/// </summary>
internal sealed class ActivePartitions(object sessionLock)
{
    private readonly List<SessionEntry> _entries = [];

    // The replicas that became active during the current request, and that its wait does not watch yet.
    private readonly List<Partition> _activated = [];
    private IWaitingRead? _waiting;
    private bool _isInRequest;
    private long _lastOrder;

    public object SessionLock => sessionLock;

    /// <summary>The session's fetches.</summary>
    public SessionFetches Fetches { get; } = new();

    /// <summary>Whether the session has ended. No partition becomes idle then.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Adds a new partition at the end of the read order.</summary>
    public void Add(SessionEntry entry)
    {
        MoveToEnd(entry);
        Include(entry);
    }

    /// <summary>Moves a partition to the end of the read order.</summary>
    public void MoveToEnd(SessionEntry entry) => entry.Order = ++_lastOrder;

    /// <summary>The active partitions in read order. The list is valid while the lock is held.</summary>
    public List<SessionEntry> InOrder()
    {
        Prune();
        _entries.Sort(static (first, second) => first.Order.CompareTo(second.Order));
        return _entries;
    }

    /// <summary>Drops the entries that have become idle or were removed.</summary>
    public void Prune()
    {
        foreach (SessionEntry entry in _entries)
        {
            entry.IsListed = !entry.IsIdle && !entry.IsRemoved;
        }

        _entries.RemoveAll(static entry => !entry.IsListed);
    }

    /// <summary>Starts a request, after its changes were applied. An earlier request stops waiting, because it gets no more notifications.</summary>
    public void BeginRequest(long timestamp)
    {
        CancelRequest();
        _isInRequest = true;
        Fetches.Add(timestamp);
    }

    /// <summary>Ends the current request and its wait.</summary>
    public void CancelRequest()
    {
        _waiting?.End();
        EndRequest();
    }

    /// <summary>Ends the current request.</summary>
    public void EndRequest()
    {
        _waiting = null;
        _isInRequest = false;
        _activated.Clear();
    }

    /// <summary>Adds the partitions that have become active to the current request's wait, and notifies it of later ones. False if there are none.</summary>
    public bool Extend(IWaitingRead waiting)
    {
        _waiting = waiting;
        if (_activated.Count == 0)
        {
            return false;
        }

        foreach (Partition partition in _activated)
        {
            waiting.Watch(partition);
        }

        _activated.Clear();
        return true;
    }

    /// <summary>Lists a partition that was idle.</summary>
    public void OnActivated(SessionEntry entry, Partition partition)
    {
        Include(entry);
        if (_isInRequest)
        {
            _activated.Add(partition);
            _waiting?.OnChanged(partition);
        }
    }

    /// <summary>Ends all subscriptions. A fetch that still waits then watches every partition itself.</summary>
    public void Close(IEnumerable<SessionEntry> all)
    {
        IsClosed = true;
        foreach (SessionEntry entry in all)
        {
            entry.Activate();
        }
    }

    private void Include(SessionEntry entry)
    {
        if (!entry.IsListed)
        {
            _entries.Add(entry);
            entry.IsListed = true;
        }
    }
}
