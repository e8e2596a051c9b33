using System.IO.Hashing;

namespace Compat.Log.Cleaning;

/// <summary>
/// Maps each key to its latest offset, and grows with the keys up to a limit. It stores a 128-bit hash of the key, so an entry takes 24 bytes
/// for any key length. Entries cannot be removed. Used by one thread.
/// </summary>
/// <remarks>
/// A hash collision would lose the older key's record. With 128 bits that does not happen by chance, and each map has a new seed, so it
/// cannot be provoked repeatedly. Kafka uses MD5. This hash is much faster and needs no cryptographic library.
/// </remarks>
internal sealed class OffsetMap
{
    /// <summary>The size of an entry: the hash and an offset.</summary>
    public const int BytesPerEntry = 24;

    private const int MinSlots = 2;
    private const int MaxInitialSlots = 1024;
    private const double LoadBeforeGrowth = 0.75;

    private readonly int _maxSlots;
    private readonly long _seed;
    private Slot[] _slots;
    private int _doublingsLeft;

    /// <summary>Creates an empty map.</summary>
    /// <param name="memoryBytes">The maximum memory. The last growth briefly needs half as much again.</param>
    /// <param name="loadFactor">The maximum load factor, 0 to 1. A fuller map is slower.</param>
    /// <param name="maxKeys">An upper bound on the number of keys. The map allocates no more memory than they need.</param>
    /// <param name="seed">The hash seed, different for each map.</param>
    public OffsetMap(long memoryBytes, double loadFactor, long maxKeys, long seed)
    {
        _seed = seed;
        double factor = Math.Clamp(loadFactor, 0.01, 1);
        long needed = (long)Math.Min(Math.Ceiling(maxKeys / factor) + 1, Array.MaxLength);
        _maxSlots = (int)Math.Clamp(memoryBytes / BytesPerEntry, MinSlots, Math.Max(needed, MinSlots));
        while (_maxSlots >> _doublingsLeft > MaxInitialSlots)
        {
            _doublingsLeft++;
        }

        _slots = new Slot[_maxSlots >> _doublingsLeft];

        // One slot always stays free, so that the search for a missing key terminates.
        Capacity = Math.Clamp((int)(_maxSlots * factor), 1, _maxSlots - 1);
    }

    /// <summary>The maximum number of keys. It drops if the process has no memory for the growth.</summary>
    public int Capacity { get; private set; }

    /// <summary>The number of keys.</summary>
    public int Count { get; private set; }

    /// <summary>The share of the maximum memory that is in use, 0 to 1.</summary>
    public double Utilization => (double)Count / _maxSlots;

    /// <summary>The offset up to which the map has every key; -1 initially. The map does not apply to later records.</summary>
    public long LatestOffset { get; set; } = -1;

    /// <summary>Stores the latest offset of a key.</summary>
    /// <returns>False if the key is new and the map is full.</returns>
    public bool TryPut(ReadOnlySpan<byte> key, long offset)
    {
        UInt128 hash = XxHash128.HashToUInt128(key, _seed);
        ref Slot slot = ref Find(hash);
        if (!slot.IsUsed)
        {
            if (Count >= Capacity)
            {
                return false;
            }

            Count++;
            slot.Hash = hash;
        }

        slot.OffsetPlusOne = offset + 1;
        if (_doublingsLeft > 0 && Count < Capacity && Count >= _slots.Length * LoadBeforeGrowth)
        {
            Grow();
        }

        return true;
    }

    /// <summary>The latest offset of a key, or -1.</summary>
    public long OffsetOf(ReadOnlySpan<byte> key) => Find(XxHash128.HashToUInt128(key, _seed)).OffsetPlusOne - 1;

    private void Grow()
    {
        Slot[] former = _slots;
        _doublingsLeft--;
        try
        {
            _slots = new Slot[_maxSlots >> _doublingsLeft];
        }
        catch (OutOfMemoryException)
        {
            // The cleaner's next pass takes the remaining keys.
            Capacity = Count;
            return;
        }

        foreach (Slot slot in former)
        {
            if (slot.IsUsed)
            {
                Find(slot.Hash) = slot;
            }
        }
    }

    // The slot of a hash, or the free one where it belongs.
    private ref Slot Find(UInt128 hash)
    {
        Slot[] slots = _slots;
        uint at = (uint)(((ulong)(uint)hash * (uint)slots.Length) >> 32);
        while (slots[at].IsUsed && slots[at].Hash != hash)
        {
            at = at + 1 == slots.Length ? 0 : at + 1;
        }

        return ref slots[at];
    }

    private struct Slot
    {
        private ulong _high;
        private ulong _low;

        /// <summary>The offset plus 1, so that zeroed memory is a free slot.</summary>
        public long OffsetPlusOne;

        public readonly bool IsUsed => OffsetPlusOne != 0;

        public UInt128 Hash
        {
            readonly get => new(_high, _low);
            set => (_high, _low) = ((ulong)(value >> 64), (ulong)value);
        }
    }
}
