namespace Compat.Wire;

#pragma warning disable CS1591 // Stream documents these members.

/// <summary>A stream without a position. A subclass overrides the span form of Read or of Write.</summary>
public abstract class ForwardStream(bool isForWriting) : Stream
{
    public override bool CanRead => !isForWriting;

    public override bool CanWrite => isForWriting;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override int Read(Span<byte> buffer) => throw new NotSupportedException();

    public override void Write(ReadOnlySpan<byte> buffer) => throw new NotSupportedException();

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush()
    {
    }
}
