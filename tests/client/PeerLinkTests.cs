using System.Net;
using Compat.Client.Peers;
using Compat.Platform.Network;
using Compat.Wire.Messages;

namespace Compat.Client.Tests;

public class PeerLinkTests
{
    [Fact]
    public async Task A_socket_that_the_system_refuses_to_watch_fails_the_pending_requests_and_is_closed()
    {
        var channel = new UnwatchedChannel();
        var link = new PeerLink(channel, "1", TimeProvider.System);
        Task<PeerResult<ApiVersionsResponse>> pending = link.AskAsync(new ApiVersionsRequest(), 0);

        await link.RunAsync();

        using PeerResult<ApiVersionsResponse> answer = await pending;
        Assert.Equal((PeerFailure.Disconnected, UnwatchedChannel.Reason), (answer.Failure, answer.Reason));
        Assert.Equal(UnwatchedChannel.Reason, await link.Broken);
        Assert.True(channel.IsDisposed);
    }

    [Fact]
    public async Task Break_fails_all_pending_requests_even_if_closing_the_channel_throws()
    {
        var link = new PeerLink(new UnwatchedChannel { FailsToClose = true }, "1", TimeProvider.System);
        var pending = Task.WhenAll(link.AskAsync(new ApiVersionsRequest(), 0), link.AskAsync(new ApiVersionsRequest(), 0));

        link.Break("an alert");

        Assert.All(await pending, answer => Assert.Equal("an alert", answer.Reason));
    }

    /// <summary>Behaves like a polled socket after <c>fs.epoll.max_user_watches</c> is reached.</summary>
    private sealed class UnwatchedChannel : IByteChannel
    {
        public const string Reason = "epoll failed with error 28.";

        public bool FailsToClose { get; init; }

        public bool IsDisposed { get; private set; }

        public IPEndPoint LocalEndPoint { get; } = new(IPAddress.Loopback, 1);

        public IPEndPoint RemoteEndPoint { get; } = new(IPAddress.Loopback, 2);

        public bool TryOpen() => true;

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => throw new IOException(Reason);

        public int TrySend(ReadOnlySpan<byte> bytes) => bytes.Length;

        public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => new(true);

        public void Abort()
        {
            if (FailsToClose)
            {
                throw new InvalidDataException();
            }
        }

        public void Dispose() => IsDisposed = true;
    }
}
