namespace Compat.Log.Segments;

/// <summary>
/// The segments whose file is open. Above a limit, files that have not been used lately are closed, and opened again by their next use. A file
/// in use stays open, so the limit may be passed by as many as there are threads that read and write.
/// </summary>
/// <remarks>Its lock may be taken within that of a segment's files, never the other way round.</remarks>
internal sealed class OpenSegments
{
    // Each may turn out to be in use; the next file that is opened goes on from there.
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

    /// <summary>Notes that the file of a segment was opened.</summary>
    public LinkedListNode<RecordFile> Add(RecordFile file)
    {
        lock (_lock)
        {
            return _segments.AddLast(file);
        }
    }

    /// <summary>Notes that it was closed.</summary>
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

    /// <summary>Closes files if too many are open. To be called without the lock of any segment's files.</summary>
    public void CloseIdle()
    {
        for (int attempt = 0; attempt < AttemptsAtOnce && TakeIdle(Limit) is { } idle; attempt++)
        {
            idle.TryCloseIdle();
        }
    }

    /// <summary>Closes a file although there are not too many; false when all are in use. To be called without the lock of any segment's files.</summary>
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

    /// <summary>Counts the file of a segment that has left its log and is still being sent. They may have half of the limit.</summary>
    public bool TryKeep()
    {
        lock (_lock)
        {
            bool mayKeep = _kept < Limit / 2;
            _kept += mayKeep ? 1 : 0;
            return mayKeep;
        }
    }

    /// <summary>One that was kept is closed.</summary>
    public void LetGo()
    {
        lock (_lock)
        {
            _kept--;
        }
    }

    // The one that was opened first and not used since it was last looked at here.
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
