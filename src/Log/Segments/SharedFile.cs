using Compat.Log.Storage;

namespace Compat.Log.Segments;

/// <summary>
/// A handle that lives as long as it is used: by the segment that opened it, and by current reads and writes.
/// </summary>
internal sealed class SharedFile(IStorageFile file) : IDisposable
{
    private int _references = 1;

    /// <summary>The open file; only for a user that has acquired it and not disposed it yet.</summary>
    public IStorageFile File => file;

    /// <summary>Adds a user; false when the last one has gone and the handle is closed.</summary>
    public bool TryAcquire()
    {
        int references = Volatile.Read(ref _references);
        while (references > 0)
        {
            int seen = Interlocked.CompareExchange(ref _references, references + 1, references);
            if (seen == references)
            {
                return true;
            }

            references = seen;
        }

        return false;
    }

    /// <summary>Closes the handle if only the segment has it; false when it is in use.</summary>
    public bool TryCloseUnused()
    {
        bool isUnused = Interlocked.CompareExchange(ref _references, 0, 1) == 1;
        if (isUnused)
        {
            file.Dispose();
        }

        return isUnused;
    }

    /// <summary>Removes a user; the last one closes the handle.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            file.Dispose();
        }
    }
}
