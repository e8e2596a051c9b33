namespace Compat.Log.Segments;

/// <summary>
/// Tracks the segments with an open file. Above a limit, files that were not used recently are closed, and reopened on their next use. A
/// file in use stays open, so the count can exceed the limit by the number of reading and writing threads.
/// </summary>
/// <remarks>Its lock may be taken while holding a segment's file lock, never the other way round.</remarks>
internal sealed class OpenSegments
{
    // Each candidate may be in use. The next open continues the search.
    private const int AttemptsAtOnce = 8;

    private readonly Lock _lock = new();
    private readonly LinkedList<RecordFile> _segments = new();
    private int _kept;

    /// <summary>How many files may be open.</summary>
    public int Limit { get; set; } = int.MaxValue;

    /// <summary>How many are open.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _segments.Count + _kept;
            }
        }
    }

    /// <summary>Registers an opened segment file.</summary>
    public LinkedListNode<RecordFile> Add(RecordFile file)
    {
        lock (_lock)
        {
            return _segments.AddLast(file);
        }
    }

    /// <summary>Unregisters a closed file.</summary>
    public void Remove(LinkedListNode<RecordFile>? segment)
    {
        lock (_lock)
        {
            if (segment?.List is not null)
            {
                _segments.Remove(segment);
            }
        }
    }

    /// <summary>Closes files if too many are open. The caller must hold no segment's file lock.</summary>
    public void CloseIdle()
    {
        for (int attempt = 0; attempt < AttemptsAtOnce && TakeIdle(Limit) is { } idle; attempt++)
        {
            idle.TryCloseIdle();
        }
    }

    /// <summary>Closes one file regardless of the limit; false if all are in use. The caller must hold no segment's file lock.</summary>
    public bool TryCloseOne()
    {
        for (int attempt = 0; attempt < AttemptsAtOnce && TakeIdle(0) is { } idle; attempt++)
        {
            if (idle.TryCloseIdle())
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Counts the file of a removed segment that a response still reads. Such files may use half of the limit.</summary>
    public bool TryKeep()
    {
        lock (_lock)
        {
            bool mayKeep = _kept < Limit / 2;
            _kept += mayKeep ? 1 : 0;
            return mayKeep;
        }
    }

    /// <summary>Releases a file that <see cref="TryKeep"/> counted.</summary>
    public void ReleaseKept()
    {
        lock (_lock)
        {
            _kept--;
        }
    }

    // Second chance: takes the oldest file that was not used since the last pass.
    private RecordFile? TakeIdle(int limit)
    {
        lock (_lock)
        {
            for (int left = _segments.Count; left >= 0 && _segments.Count > 0 && _segments.Count + _kept > limit; left--)
            {
                LinkedListNode<RecordFile> first = _segments.First!;
                _segments.Remove(first);
                if (!first.Value.TakeUsed())
                {
                    return first.Value;
                }

                _segments.AddLast(first);
            }

            return null;
        }
    }
}
