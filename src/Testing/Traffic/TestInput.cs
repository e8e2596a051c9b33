using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>A record that the test has sent, or is sending. It is thread-safe.</summary>
/// <param name="partition">Its partition.</param>
/// <param name="number">Its place among all sends.</param>
/// <param name="scope">The suffix of the scope that owns its topic; null for a shared topic.</param>
internal sealed class TestInput(TopicPartition partition, long number, string? scope)
{
    private readonly Lock _lock = new();
    private long? _offset;

    // The span of the fetches during the send. The offset is not known before its end.
    private long _fetchedFrom = long.MaxValue;
    private long _fetchedUntil;
    private bool _isFetched;
    private bool _isAwaited;

    public TopicPartition Partition => partition;

    public long Number => number;

    public string? Scope => scope;

    /// <summary>Whether a client has fetched any record of its topic since the test's first one.</summary>
    public bool IsTopicRead { get; set; }

    /// <summary>Its offset if it is stored.</summary>
    public long? Offset
    {
        get
        {
            lock (_lock)
            {
                return _offset;
            }
        }
    }

    /// <summary>Its offset if it is stored, and no client has fetched it.</summary>
    public long? UnreadOffset
    {
        get
        {
            lock (_lock)
            {
                return _isFetched ? null : _offset;
            }
        }
    }

    /// <summary>Its offset if it is stored, and the test has not waited for the application since.</summary>
    public long? UnawaitedOffset
    {
        get
        {
            lock (_lock)
            {
                return _isAwaited ? null : _offset;
            }
        }
    }

    public void NoteWait()
    {
        lock (_lock)
        {
            _isAwaited = true;
        }
    }

    public void NoteStored(long offset)
    {
        lock (_lock)
        {
            _offset = offset;
            _isFetched = offset >= _fetchedFrom && offset < _fetchedUntil;
        }
    }

    public void NoteFetch(long from, long until)
    {
        lock (_lock)
        {
            _isFetched |= _offset >= from && _offset < until;
            _fetchedFrom = Math.Min(_fetchedFrom, from);
            _fetchedUntil = Math.Max(_fetchedUntil, until);
        }
    }
}
