namespace Compat.Replication.Partitions;

/// <summary>A number of fetches of one session. The times are timestamps of the broker's time provider.</summary>
/// <param name="Count">The number of fetches.</param>
/// <param name="LastAt">When the latest one arrived.</param>
/// <param name="PreviousAt">When the session's fetch before that one arrived.</param>
public readonly record struct FetchTimes(long Count, long LastAt, long PreviousAt);

/// <summary>Counts the fetches of a session once for all its idle partitions. Thread-safe.</summary>
public sealed class SessionFetches
{
    internal Lock Gate { get; } = new();

    internal FetchTimes Times { get; private set; }

    /// <summary>Counts a fetch.</summary>
    public void Add(long timestamp)
    {
        lock (Gate)
        {
            Times = new FetchTimes(Times.Count + 1, timestamp, Times.LastAt);
        }
    }
}

/// <summary>
/// The fetches that did not read a partition because it was idle in their session. Each one stands for a repetition of the partition's
/// last read, over the same connection and with the same result. Thread-safe.
/// </summary>
public sealed class SkippedFetches(SessionFetches session)
{
    private FetchTimes _earlier;
    private long? _countAtStart;

    /// <summary>All skipped fetches so far.</summary>
    public FetchTimes Times
    {
        get
        {
            lock (session.Gate)
            {
                FetchTimes all = session.Times;
                return _countAtStart is { } start && all.Count > start ? all with { Count = _earlier.Count + all.Count - start } : _earlier;
            }
        }
    }

    /// <summary>Counts the session's later fetches as skipped.</summary>
    public void Start()
    {
        lock (session.Gate)
        {
            _countAtStart = session.Times.Count;
        }
    }

    /// <summary>Stops counting, because the partition has changed or has left the session.</summary>
    public void Stop()
    {
        lock (session.Gate)
        {
            _earlier = Times;
            _countAtStart = null;
        }
    }
}
