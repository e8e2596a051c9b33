namespace Compat.Wire.Records.Codecs;

/// <summary>Adapts memory to the stream that a compression library reads from.</summary>
internal class MemoryReadStream(ReadOnlyMemory<byte> memory) : ForwardStream(isForWriting: false)
{
    private ReadOnlyMemory<byte> _rest = memory;

    public override int Read(Span<byte> buffer)
    {
        int count = Math.Min(buffer.Length, _rest.Length);
        _rest.Span[..count].CopyTo(buffer);
        _rest = _rest[count..];
        return count;
    }
}
