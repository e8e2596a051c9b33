using Compat.Wire;

namespace Compat.Operations.States;

/// <summary>The content of an archive's entry. It can seek, because TarWriter asks only such a stream for its length.</summary>
internal sealed class EntryContent(string name, long length, SegmentContent content, CancellationToken cancellation)
    : ForwardStream(isForWriting: false)
{
    private const int ChunkBytes = 256 << 10;

    public override bool CanSeek => true;

    public override long Length => length;

    public override long Position { get; set; }

    public override long Seek(long offset, SeekOrigin origin)
    {
        Position = origin switch
        {
            SeekOrigin.Begin => offset,
            SeekOrigin.Current => Position + offset,
            _ => length + offset,
        };
        return Position;
    }

    public override void CopyTo(Stream destination, int bufferSize) => base.CopyTo(destination, ChunkBytes);

    public override int Read(Span<byte> buffer)
    {
        cancellation.ThrowIfCancellationRequested();
        int wanted = (int)Math.Min(buffer.Length, length - Position);
        if (wanted <= 0)
        {
            return 0;
        }

        int count = content(buffer[..wanted], Position);
        if (count == 0)
        {
            throw new IOException($"The segment {name} became shorter while it was copied. Try again.");
        }

        Position += count;
        return count;
    }
}
