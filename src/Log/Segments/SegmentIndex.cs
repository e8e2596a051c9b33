using Compat.Platform.Files;

namespace Compat.Log.Segments;

/// <summary>
/// An index of sorted, fixed-size entries. The active segment's index is in memory, in the file format, and is written when the segment is
/// rolled or closed. After a crash it is rebuilt during recovery, which reads the segment anyway. Other segments' indexes are searched in
/// their files. Nothing is preallocated or mapped, so an idle log costs only empty arrays.
/// </summary>
/// <remarks>One writer and any number of concurrent readers.</remarks>
internal abstract class SegmentIndex(SegmentFiles files, string kind, int entrySize)
{
    /// <summary>The number of entries in the first allocation.</summary>
    private const int SmallestCapacity = 4;

    private const int LargestEntry = TimeIndex.EntrySize;

    private byte[]? _bytes;
    private int _count;
    private bool _isDirty;

    /// <summary>The base offset of the segment, from which the offsets of entries count.</summary>
    protected long BaseOffset => files.BaseOffset;

    /// <summary>The number of entries in memory; only meaningful while <see cref="IsInMemory"/>.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether the entries are in memory, so that they may be added to.</summary>
    public bool IsInMemory => Volatile.Read(ref _bytes) is not null;

    /// <summary>Whether a file for the index exists.</summary>
    public bool FileExists => files.Exists(kind);

    /// <summary>Whether an index of this size has no space for another entry.</summary>
    public virtual bool IsFull(int maxIndexBytes) => Count >= maxIndexBytes / entrySize;

    /// <summary>Removes all entries, in memory.</summary>
    public void Reset()
    {
        Publish([], 0);
        _isDirty = true;
    }

    /// <summary>Brings the entries of the file into memory; a missing file has none.</summary>
    /// <returns>False when the file has an impossible length: the index has to be rebuilt.</returns>
    public bool TryLoad()
    {
        byte[] bytes = files.ReadAllBytes(kind) ?? [];
        if (bytes.Length % entrySize != 0)
        {
            return false;
        }

        Publish(bytes, bytes.Length / entrySize);
        _isDirty = false;
        return true;
    }

    /// <summary>Writes the entries to the file if it does not hold them yet; they stay in memory.</summary>
    public void Persist(bool flush)
    {
        if (!_isDirty || _bytes is null)
        {
            return;
        }

        files.WriteAllBytes(kind, _bytes.AsSpan(0, _count * entrySize), flush);
        _isDirty = false;
    }

    /// <summary>Makes the file durable, if there is one.</summary>
    public void FlushFile()
    {
        using IStorageFile? file = files.OpenIfExists(kind);
        file?.Flush();
    }

    /// <summary>Releases the entries in memory. Later searches read the file.</summary>
    public void Unload() => Volatile.Write(ref _bytes, null);

    /// <summary>
    /// Keeps only the first entries. The file is rewritten when the segment is rolled or closed. After an earlier crash, recovery rebuilds
    /// it, because a truncated segment is always the last one.
    /// </summary>
    protected void KeepFirst(int count)
    {
        // A new array: another thread may be reading the old one.
        Publish(_bytes.AsSpan(0, count * entrySize).ToArray(), count);
        _isDirty = true;
    }

    /// <summary>Appends an entry.</summary>
    protected void Add(ReadOnlySpan<byte> entry)
    {
        byte[] bytes = _bytes!;
        int end = _count * entrySize;
        if (end + entrySize > bytes.Length)
        {
            Array.Resize(ref bytes, Math.Max(SmallestCapacity * entrySize, bytes.Length * 2));
            Volatile.Write(ref _bytes, bytes);
        }

        entry.CopyTo(bytes.AsSpan(end));
        Volatile.Write(ref _count, _count + 1);
        _isDirty = true;
    }

    /// <summary>
    /// Finds the last entry that <paramref name="isAtMost"/> accepts; entries it accepts come before those it does not.
    /// </summary>
    /// <returns>The number of the entry, or -1 when it accepts none; the entry's bytes are in <paramref name="entry"/>.</returns>
    protected int FindLast(long argument, EntryTest isAtMost, Span<byte> entry)
    {
        // The count first: an array read later holds at least as many entries.
        int count = Volatile.Read(ref _count);
        byte[]? bytes = Volatile.Read(ref _bytes);
        using IStorageFile? file = bytes is null ? files.OpenIfExists(kind) : null;
        int low = 0;
        int high = (bytes is null ? (int)Math.Min((file?.Length ?? 0) / entrySize, int.MaxValue) : Math.Min(count, bytes.Length / entrySize)) - 1;
        Span<byte> buffer = stackalloc byte[LargestEntry];
        while (low <= high)
        {
            int middle = low + ((high - low) / 2);
            Span<byte> probe = bytes is null ? buffer[..entrySize] : bytes.AsSpan(middle * entrySize, entrySize);
            if ((file is null || file.Read(probe, (long)middle * entrySize) == entrySize) && isAtMost(probe, argument))
            {
                low = middle + 1;
                probe.CopyTo(entry);
            }
            else
            {
                high = middle - 1;
            }
        }

        return high;
    }

    /// <summary>Reads an entry by number; negative numbers count from the end.</summary>
    protected bool TryRead(int number, Span<byte> entry)
    {
        int count = Volatile.Read(ref _count);
        byte[]? bytes = Volatile.Read(ref _bytes);
        if (bytes is not null)
        {
            // A truncation may have published a shorter array after the count was read.
            count = Math.Min(count, bytes.Length / entrySize);
            int index = number < 0 ? count + number : number;
            if (index < 0 || index >= count)
            {
                return false;
            }

            bytes.AsSpan(index * entrySize, entrySize).CopyTo(entry);
            return true;
        }

        using IStorageFile? file = files.OpenIfExists(kind);
        long entries = (file?.Length ?? 0) / entrySize;
        long at = number < 0 ? entries + number : number;
        return at >= 0 && at < entries && file!.Read(entry, at * entrySize) == entrySize;
    }

    // Lower the count before replacing the array, and raise it afterwards: readers read the count first and the array second.
    private void Publish(byte[] bytes, int count)
    {
        if (count < _count)
        {
            Volatile.Write(ref _count, count);
        }

        Volatile.Write(ref _bytes, bytes);
        Volatile.Write(ref _count, count);
    }

    /// <summary>Whether an entry is at or before the search target.</summary>
    protected delegate bool EntryTest(ReadOnlySpan<byte> entry, long argument);
}
