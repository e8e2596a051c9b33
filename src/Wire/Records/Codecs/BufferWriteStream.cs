using System.Buffers;

namespace Compat.Wire.Records.Codecs;

/// <summary>A buffer writer as the stream that a library wants to write to.</summary>
internal sealed class BufferWriteStream(IBufferWriter<byte> output) : ForwardStream(isForWriting: true)
{
    public override void Write(ReadOnlySpan<byte> buffer) => output.Write(buffer);
}
