namespace Compat.Platform.Files;

/// <summary>A file operation that has not returned.</summary>
/// <param name="Path">Its file or directory.</param>
/// <param name="Checks">For how many intervals between checks it has made no progress.</param>
public readonly record struct StalledOperation(string Path, int Checks);

/// <summary>
/// The file operations in progress. An operation takes a slot that its thread rarely shares, and needs no lock, clock or allocation.
/// </summary>
public sealed class PendingOperations
{
    // An operation that finds no free slot is not watched. If its disk hangs, a later one will be.
    private const int Capacity = 256;

    private readonly Slot?[] _slots = new Slot?[Capacity];

    /// <summary>Returns the operation that has been without progress for the most checks, or null. Calls must not overlap.</summary>
    public StalledOperation? Check()
    {
        StalledOperation? longest = null;
        foreach (Slot? slot in _slots)
        {
            if (slot?.Check() is { } stalled && stalled.Checks > (longest?.Checks ?? 0))
            {
                longest = stalled;
            }
        }

        return longest;
    }

    /// <summary>Registers an operation until the result is disposed.</summary>
    /// <param name="path">Its file or directory.</param>
    /// <param name="flushed">The file if the operation flushes it.</param>
    internal Scope Begin(string path, IStorageFile? flushed = null)
    {
        int first = Environment.CurrentManagedThreadId;
        for (int i = 0; i < Capacity; i++)
        {
            Slot slot = LazyInitializer.EnsureInitialized(ref _slots[(first + i) % Capacity], static () => new Slot());
            if (slot.TryTake(path, flushed))
            {
                return new Scope(slot);
            }
        }

        return default;
    }

    internal readonly struct Scope(Slot? slot) : IDisposable
    {
        public void Dispose() => slot?.Release();
    }

    internal sealed class Slot
    {
        private volatile string? _path;
        private volatile IStorageFile? _flushed;
        private volatile int _completed;

        // Only the checks use these.
        private (int Completed, int FlushProgress)? _seen;
        private int _checks;

        public bool TryTake(string path, IStorageFile? flushed)
        {
            if (Interlocked.CompareExchange(ref _path, path, null) is not null)
            {
                return false;
            }

            _flushed = flushed;
            return true;
        }

        public void Release()
        {
            _flushed = null;
            _completed++;
            _path = null;
        }

        public StalledOperation? Check()
        {
            if (_path is not { } path)
            {
                _seen = null;
                return null;
            }

            (int, int) progress = (_completed, _flushed?.FlushProgress ?? 0);
            _checks = progress == _seen ? _checks + 1 : 0;
            _seen = progress;
            return new StalledOperation(path, _checks);
        }
    }
}
