using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>A reference-counted file handle. The segment that opened it and each running read or write hold a reference.</summary>
internal sealed class SharedFile(IStorageFile file) : IDisposable
{
    private int _references = 1;

    /// <summary>The open file. The caller must hold a reference.</summary>
    public IStorageFile File => file;

    /// <summary>Whether the file is known to be pinned. The handle caches this, because a segment that moves gets another file.</summary>
    public bool IsPinned { get; set; }

    /// <summary>Adds a reference; false if the handle is already closed.</summary>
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

    /// <summary>Releases a reference. The last one closes the handle.</summary>
    public void Dispose()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            file.Dispose();
        }
    }
}
