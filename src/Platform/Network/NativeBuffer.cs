using System.Buffers;
using System.Runtime.InteropServices;

namespace Compat.Platform.Network;

/// <summary>
/// A growing buffer outside the managed heap. Disposing it frees the memory at once, while a pool or the collector would keep a large array for long.
/// Views of it are invalid once it grows or is disposed.
/// </summary>
public sealed unsafe class NativeBuffer : MemoryManager<byte>, IBufferWriter<byte>
{
    private byte* _bytes;
    private int _capacity;

    /// <summary>The number of bytes written. Setting it to 0 empties the buffer.</summary>
    public int Count { get; set; }

    /// <summary>The bytes written.</summary>
    public Memory<byte> Written => CreateMemory(Count);

    /// <summary>Adds bytes with undefined content, and returns them.</summary>
    public Span<byte> Append(int count)
    {
        Span<byte> added = GetSpan(count)[..count];
        Count += count;
        return added;
    }

    /// <inheritdoc/>
    public void Advance(int count) => Count += count;

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        int length = GetSpan(sizeHint).Length;
        return CreateMemory(Count, length);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint)
    {
        int needed = checked(Count + Math.Max(sizeHint, 1));
        if (needed > _capacity)
        {
            // Pages that are never written cost nothing. The C library may keep freed blocks of up to 32 MB, so a large buffer is larger than that.
            int capacity = (int)Math.Clamp(2L * needed, needed > 2 << 20 ? 48 << 20 : 4096, int.MaxValue);
            _bytes = (byte*)NativeMemory.Realloc(_bytes, (nuint)capacity);
            _capacity = capacity;
        }

        return GetSpan()[Count..];
    }

    /// <inheritdoc/>
    public override Span<byte> GetSpan() => new(_bytes, _capacity);

    /// <inheritdoc/>
    public override MemoryHandle Pin(int elementIndex = 0) => new(_bytes + elementIndex);

    /// <inheritdoc/>
    public override void Unpin()
    {
    }

    /// <summary>Frees the memory. The buffer is then empty, and may be used again.</summary>
    public void Dispose() => Dispose(disposing: true);

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        NativeMemory.Free(_bytes);
        _bytes = null;
        (_capacity, Count) = (0, 0);
    }
}
