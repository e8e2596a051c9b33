using System.Buffers;

namespace Compat.Wire.Records.Codecs;

/// <summary>Adapts a buffer writer to the stream that a compression library writes to.</summary>
internal sealed class BufferWriteStream(IBufferWriter<byte> output) : ForwardStream(isForWriting: true)
{
    public override void Write(ReadOnlySpan<byte> buffer) => output.Write(buffer);
}
