namespace Compat.Tests;

/// <summary>A raw connection over a stream that the caller owns. The end of the stream is an <see cref="IOException"/>.</summary>
internal sealed class StreamConnection(Stream stream, CancellationToken cancellation = default) : RawConnection
{
    protected override Task WriteAsync(byte[] frame) => stream.WriteAsync(frame, cancellation).AsTask();

    protected override async Task<byte[]?> ReadExactlyAsync(int count)
    {
        byte[] bytes = new byte[count];
        await stream.ReadExactlyAsync(bytes, cancellation);
        return bytes;
    }
}
