using System.Buffers;

namespace Compat.Wire.Records;

/// <summary>A growable, contiguous buffer from the shared array pool. Not thread-safe.</summary>
public sealed class PooledBufferWriter : IBufferWriter<byte>, IDisposable
{
    private const int FirstSize = 4096;

    private byte[] _array;

    /// <summary>Rents the first array.</summary>
    public PooledBufferWriter(int capacity = FirstSize)
    {
        _array = ArrayPool<byte>.Shared.Rent(capacity);
    }

    /// <summary>The number of bytes written.</summary>
    public int Count { get; private set; }

    /// <summary>The bytes written.</summary>
    public Span<byte> Written => _array.AsSpan(0, Count);

    /// <summary>The bytes written, as memory.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => _array.AsMemory(0, Count);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)count, (uint)(_array.Length - Count), nameof(count));
        Count += count;
    }

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        EnsureCapacity(Math.Max(sizeHint, 1));
        return _array.AsMemory(Count);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0)
    {
        EnsureCapacity(Math.Max(sizeHint, 1));
        return _array.AsSpan(Count);
    }

    internal void Clear() => Count = 0;

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_array.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_array);
            _array = [];
            Count = 0;
        }
    }

    private void EnsureCapacity(int size)
    {
        if (_array.Length - Count >= size)
        {
            return;
        }

        int doubled = (int)Math.Min(2L * _array.Length, Array.MaxLength);
        byte[] larger = ArrayPool<byte>.Shared.Rent(Math.Max(checked(Count + size), doubled));
        Written.CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_array);
        _array = larger;
    }
}
