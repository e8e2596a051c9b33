using Compat.Brokers.Hosting;
using Compat.Platform.Network;
using Compat.Wire;

namespace Compat.Web.Console.Hosting;

/// <summary>A response with records. The console reads the logs directly, so this stream applies the user's consumer_byte_rate.</summary>
internal sealed class MeteredBody(Stream body, ConsoleHost host, Principal user, CancellationToken aborted) : ForwardStream(isForWriting: true)
{
    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await Task.Delay(host.CountRead(user, buffer.Length), host.Time, aborted);
        await body.WriteAsync(buffer, cancellationToken);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) => WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => body.FlushAsync(cancellationToken);

    public override void Flush() => body.Flush();
}
