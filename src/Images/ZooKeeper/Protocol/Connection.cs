using System.Buffers.Binary;
using Compat.Platform.Network;

namespace Compat.Images.ZooKeeper.Protocol;

/// <summary>The frames of one connection to a ZooKeeper server. One caller uses it at a time.</summary>
internal sealed class Connection(IByteChannel channel) : IAsyncDisposable
{
    /// <summary>ZooKeeper's own limit of 1 MiB for a znode, and room for the fields around it.</summary>
    private const int MaxFrameBytes = (1024 + 1) * 1024;

    private Task<byte[]?>? _next;

    /// <summary>Completes when <see cref="ReceiveAsync"/> has a result.</summary>
    public Task Readable => _next ??= ReadFrameAsync();

    /// <exception cref="ZooKeeperException">The connection has failed.</exception>
    public async Task SendAsync(Request request)
    {
        if (!await channel.SendAsync([new Request().Bytes(request.Written.Span).Written]))
        {
            throw Closed();
        }
    }

    /// <exception cref="ZooKeeperException">The connection has ended, or the frame is too large.</exception>
    public async Task<Response> ReceiveAsync()
    {
        byte[] frame = await (_next ??= ReadFrameAsync()) ?? throw Closed();
        _next = null;
        return new Response(frame);
    }

    /// <summary>Ends a send or receive that is under way.</summary>
    public void Abort() => channel.Abort();

    public async ValueTask DisposeAsync()
    {
        channel.Abort();
        await (_next ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        channel.Dispose();
    }

    private static ZooKeeperException Closed() => new("the connection ended without a response");

    private async Task<byte[]?> ReadFrameAsync()
    {
        if (await ReadAsync(sizeof(int)) is not { } prefix)
        {
            return null;
        }

        int length = BinaryPrimitives.ReadInt32BigEndian(prefix);
        return length is > 0 and <= MaxFrameBytes ? await ReadAsync(length) : throw Response.Malformed();
    }

    private async Task<byte[]?> ReadAsync(int length)
    {
        byte[] bytes = new byte[length];
        for (int filled = 0, received; filled < length; filled += received)
        {
            received = await channel.ReceiveAsync(bytes.AsMemory(filled));
            if (received <= 0)
            {
                return null;
            }
        }

        return bytes;
    }
}
