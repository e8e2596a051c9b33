using Compat.Replication.Partitions;

namespace Compat.Brokers.Fetching;

/// <summary>
/// A partition of a session, which is active or idle. After a read without news it subscribes to its replica. It becomes idle if the
/// next request also finds nothing, so no change can fall between the last read and the subscription. The first notification makes it
/// active and ends the subscription, so an abandoned session does not slow down writes. Guarded by the session's lock.
/// </summary>
internal abstract class SessionEntry(ActivePartitions active) : IPartitionWaiter
{
    private Partition? _subscribed;

    /// <summary>Whether fetches skip the partition.</summary>
    public bool IsIdle { get; private set; }

    /// <summary>Whether the partition has left the session.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Whether <see cref="ActivePartitions"/> lists the entry.</summary>
    public bool IsListed { get; set; }

    /// <summary>The position in the read order.</summary>
    public long Order { get; set; }

    /// <summary>The fetches that skipped the partition; null before its first subscription.</summary>
    public SkippedFetches? Skipped { get; private set; }

    /// <inheritdoc/>
    public void OnChanged(Partition partition)
    {
        lock (active.SessionLock)
        {
            Activate();
        }
    }

    /// <summary>Records the result of a request, at most once for each.</summary>
    /// <param name="settled">The replica, if it had no news and can get none without a notification; otherwise null.</param>
    public void OnRead(Partition? settled)
    {
        if (settled is null || active.IsClosed)
        {
            Activate();
            return;
        }

        Skipped ??= new SkippedFetches(active.Fetches);
        if (settled == _subscribed)
        {
            IsIdle = true;
            Skipped.Start();
            return;
        }

        Activate();
        settled.AddWaiter(this);
        _subscribed = settled;
    }

    /// <summary>Makes fetches read the partition again.</summary>
    public void Activate()
    {
        if (_subscribed is not { } partition)
        {
            return;
        }

        if (IsIdle)
        {
            active.OnActivated(this, partition);
            Skipped!.Stop();
            IsIdle = false;
        }

        partition.RemoveWaiter(this);
        _subscribed = null;
    }

    /// <summary>Activates the partition for a different reader, whose fetches must not count for the previous one.</summary>
    public void Reset()
    {
        Activate();
        Skipped = null;
    }

    /// <summary>Takes the partition out of the session.</summary>
    public void Remove()
    {
        Activate();
        IsRemoved = true;
    }
}
