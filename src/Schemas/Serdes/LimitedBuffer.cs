using System.Buffers;
using System.Runtime.InteropServices;

namespace Compat.Schemas.Serdes;

/// <summary>A buffer that stops its writer with <see cref="FullException"/> soon after a limit. The written bytes stay.</summary>
internal sealed class LimitedBuffer : IBufferWriter<byte>
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private int _limit;

    public Span<byte> Written => MemoryMarshal.AsMemory(_bytes.WrittenMemory).Span;

    public void Reset(int limit)
    {
        _bytes.ResetWrittenCount();
        _limit = limit;
    }

    public void Advance(int count) => _bytes.Advance(count);

    public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public Memory<byte> GetMemory(int sizeHint = 0)
    {
        int left = _limit - _bytes.WrittenCount;
        if (left <= 0)
        {
            throw new FullException();
        }

        Memory<byte> free = _bytes.GetMemory(sizeHint);
        return free[..Math.Clamp(left, sizeHint, free.Length)];
    }

    internal sealed class FullException : Exception;
}
