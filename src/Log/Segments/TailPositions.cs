namespace Compat.Log.Segments;

/// <summary>
/// The positions of a segment's latest batches. A consumer that keeps up fetches exactly these, and then needs neither the index nor a
/// header from the file. Each slot is written atomically, so readers take no lock.
/// </summary>
internal sealed class TailPositions
{
    private const int Slots = 16;
    private const long Unused = -1;

    private readonly long[] _slots = new long[Slots];
    private int _next;

    public TailPositions()
    {
        Clear();
    }

    /// <summary>Records the position of the batch with this relative base offset.</summary>
    public void Add(int relativeOffset, int position)
    {
        Volatile.Write(ref _slots[_next], ((long)relativeOffset << 32) | (uint)position);
        _next = (_next + 1) % Slots;
    }

    /// <summary>The latest recorded batch that starts at or before an offset; false if all start after it.</summary>
    public bool TryFind(long relativeOffset, out int foundOffset, out int position)
    {
        long best = Unused;
        for (int slot = 0; slot < Slots; slot++)
        {
            long each = Volatile.Read(ref _slots[slot]);
            if (each > best && each >> 32 <= relativeOffset)
            {
                best = each;
            }
        }

        foundOffset = (int)(best >> 32);
        position = (int)best;
        return best != Unused;
    }

    /// <summary>Clears all slots after a truncation.</summary>
    public void Clear()
    {
        for (int slot = 0; slot < Slots; slot++)
        {
            _slots[slot] = Unused;
        }
    }
}
