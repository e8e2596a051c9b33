namespace Compat.Platform.Files;

/// <summary>
/// Bytes in small arrays, so that growth needs no large copy. Bytes that were never written read as zeros. Used by one thread at a time.
/// </summary>
internal sealed class PagedBytes
{
    /// <summary>Small, because up to one page stays unused in each file and in each region of the heap.</summary>
    internal const int PageBytes = 8 * 1024;

    private readonly List<Page> _pages = [];

    /// <summary>A copy that shares each page until either side changes it.</summary>
    public PagedBytes Copy()
    {
        for (int index = 0; index < _pages.Count; index++)
        {
            _pages[index] = _pages[index] with { IsShared = true };
        }

        PagedBytes copy = new();
        copy._pages.AddRange(_pages);
        return copy;
    }

    public void Read(Span<byte> destination, long position)
    {
        while (!destination.IsEmpty)
        {
            (int index, int start) = Locate(position);
            int count = Math.Min(destination.Length, PageBytes - start);
            ReadOnlySpan<byte> page = index < _pages.Count ? _pages[index].Bytes : [];
            ReadOnlySpan<byte> stored = page[Math.Min(start, page.Length)..Math.Min(start + count, page.Length)];
            stored.CopyTo(destination);
            destination[stored.Length..count].Clear();
            destination = destination[count..];
            position += count;
        }
    }

    public void Write(ReadOnlySpan<byte> source, long position)
    {
        while (!source.IsEmpty)
        {
            (int index, int start) = Locate(position);
            int count = Math.Min(source.Length, PageBytes - start);
            source[..count].CopyTo(WritablePage(index, start + count).AsSpan(start));
            source = source[count..];
            position += count;
        }
    }

    /// <summary>Releases the bytes from a position on, so that they read as zeros.</summary>
    public void DiscardFrom(long position)
    {
        (int index, int start) = Locate(position);
        if (index >= _pages.Count)
        {
            return;
        }

        int kept = start == 0 ? index : index + 1;
        _pages.RemoveRange(kept, _pages.Count - kept);

        // A rejected write is truncated when memory is short, so a shared page is copied only if it must change.
        if (start > 0 && start < _pages[index].Bytes.Length && _pages[index].Bytes.AsSpan(start).ContainsAnyExcept((byte)0))
        {
            WritablePage(index, start).AsSpan(start).Clear();
        }
    }

    private static (int Index, int Start) Locate(long position) => (checked((int)(position / PageBytes)), (int)(position % PageBytes));

    private byte[] WritablePage(int index, int length)
    {
        while (_pages.Count <= index)
        {
            _pages.Add(new Page([], IsShared: false));
        }

        (byte[] bytes, bool isShared) = _pages[index];
        if (!isShared && length <= bytes.Length)
        {
            return bytes;
        }

        // Most files are small, so the first page grows in steps.
        int grown = index == 0 ? Math.Clamp(2 * bytes.Length, length, PageBytes) : PageBytes;
        byte[] own = new byte[length <= bytes.Length ? bytes.Length : grown];
        bytes.CopyTo(own, 0);
        _pages[index] = new Page(own, IsShared: false);
        return own;
    }

    private readonly record struct Page(byte[] Bytes, bool IsShared);
}
