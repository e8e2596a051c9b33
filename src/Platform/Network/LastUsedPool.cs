using System.Buffers;
using System.Numerics;

namespace Compat.Platform.Network;

/// <summary>
/// A pool that hands out the most recently returned large array, on any thread. Its bytes were just written to a file or socket,
/// so they are still in a CPU cache. The runtime's pool, which serves the smaller sizes, prefers a per-thread array, but a
/// client's frames arrive on many threads in turn. Arrays that stay unused are freed.
/// </summary>
public sealed class LastUsedPool : ArrayPool<byte>
{
    /// <summary>The smallest array in this pool. A smaller one is cheap to load into a cache.</summary>
    internal const int LeastBytes = 64 * 1024;

    /// <summary>The largest array that is pooled. Larger ones have the exact requested size, not the next power of two.</summary>
    internal const int MostBytes = 16 * 1024 * 1024;

    /// <summary>The maximum number of idle arrays of one size.</summary>
    internal const int Limit = 8;

    /// <summary>The maximum total bytes of idle arrays of one size.</summary>
    internal const int LimitBytes = 16 * 1024 * 1024;

    // One for each power of two.
    private readonly Shelf[] _shelves = [.. Enumerable.Range(0, BitOperations.Log2(MostBytes / LeastBytes) + 1).Select(power => new Shelf(LeastBytes << power))];

    /// <summary>The pool of this process.</summary>
    public static new LastUsedPool Shared { get; } = new();

    /// <inheritdoc/>
    public override byte[] Rent(int minimumLength)
    {
        if (minimumLength <= LeastBytes / 2)
        {
            return ArrayPool<byte>.Shared.Rent(minimumLength);
        }

        if (minimumLength > MostBytes)
        {
            return Allocate(minimumLength);
        }

        int length = (int)BitOperations.RoundUpToPowerOf2((uint)minimumLength);
        return ShelfOf(length).Take() ?? Allocate(length);
    }

    /// <inheritdoc/>
    public override void Return(byte[] array, bool clearArray = false)
    {
        if (array.Length <= LeastBytes / 2)
        {
            ArrayPool<byte>.Shared.Return(array, clearArray);
        }
        else if (array.Length <= MostBytes)
        {
            ShelfOf(array.Length).Put(array);
        }
    }

    /// <summary>Frees the arrays that were not needed since the last call.</summary>
    public void Trim()
    {
        foreach (Shelf shelf in _shelves)
        {
            shelf.Trim(all: false);
        }
    }

    /// <summary>Frees all idle arrays.</summary>
    public void Clear()
    {
        foreach (Shelf shelf in _shelves)
        {
            shelf.Trim(all: true);
        }
    }

    private byte[] Allocate(int length)
    {
        try
        {
            return GC.AllocateUninitializedArray<byte>(length);
        }
        catch (OutOfMemoryException)
        {
            // Idle arrays of other sizes, or the free regions of the heap, may hold the memory.
            Clear();
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            return GC.AllocateUninitializedArray<byte>(length);
        }
    }

    private Shelf ShelfOf(int length) => _shelves[BitOperations.Log2((uint)(length / LeastBytes))];

    /// <summary>The idle arrays of one size.</summary>
    private sealed class Shelf(int length)
    {
        private readonly int _limit = Math.Min(Limit, LimitBytes / length);
        private readonly Stack<byte[]> _idle = new(Limit);
        private int _unneeded;

        public byte[]? Take()
        {
            lock (_idle)
            {
                _ = _idle.TryPop(out byte[]? array);
                _unneeded = Math.Min(_unneeded, _idle.Count);
                return array;
            }
        }

        public void Put(byte[] array)
        {
            lock (_idle)
            {
                if (_idle.Count < _limit)
                {
                    _idle.Push(array);
                }
            }
        }

        public void Trim(bool all)
        {
            lock (_idle)
            {
                for (int count = all ? _idle.Count : _unneeded; count > 0; count--)
                {
                    _idle.Pop();
                }

                _unneeded = _idle.Count;
            }
        }
    }
}
