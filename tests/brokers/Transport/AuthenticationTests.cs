using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

/// <summary>What comes before the first request of a connection that is not plaintext.</summary>
public class AuthenticationTests
{
    private static readonly Principal Ada = new("User", "ada");

    [Fact]
    public async Task Requests_begin_once_it_is_known_who_is_there()
    {
        var handler = new HeldHandler();
        await using var server = new TestServer(handler);
        SlowChannel channel = await ConnectAsync(server);
        using var client = new TestClient(channel.Client);
        await client.SendAsync(new HeartbeatRequest { GroupId = "g" }, 4);
        Assert.Equal(0, handler.Count);

        channel.Complete(Ada);

        HeldHandler.Held held = Assert.Single(await handler.TakeAsync(1));
        Assert.Equal((Ada, SecurityProtocol.Ssl), (held.Context.Connection.Principal, held.Context.Connection.Protocol));
        held.Complete();
        await client.ReadAsync<HeartbeatResponse>(ApiKey.Heartbeat, 4);
    }

    [Fact]
    public async Task A_peer_that_fails_is_let_go()
    {
        await using var server = new TestServer();
        SlowChannel channel = await ConnectAsync(server);

        channel.Complete(null);

        await server.Server.Connections.EmptyAsync().WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Empty(server.Log.Lines);
    }

    [Fact]
    public async Task A_peer_that_does_not_get_on_with_it_is_idle()
    {
        var time = new FakeTimeProvider();
        await using var server = new TestServer(time, new ConnectionLimits { MaxIdle = TimeSpan.FromMinutes(1) });
        await ConnectAsync(server);

        time.Advance(TimeSpan.FromMinutes(2));

        await server.Server.Connections.EmptyAsync().WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static async Task<SlowChannel> ConnectAsync(TestServer server)
    {
        (MemoryChannel client, MemoryChannel accepted) = MemoryChannel.CreatePair(new IPEndPoint(IPAddress.Loopback, 50000), new IPEndPoint(IPAddress.Loopback, 9093));
        var channel = new SlowChannel(client, accepted);
        server.Server.Start("SSL", new OneChannel(channel), SecurityProtocol.Ssl);
        await channel.Begun;
        return channel;
    }

    /// <summary>Takes as long to begin with as the test says, like a TLS handshake.</summary>
    private sealed class SlowChannel(MemoryChannel client, IByteChannel channel) : IByteChannel
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource<Principal?> _principal = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public MemoryChannel Client => client;

        public Task Begun => _begun.Task;

        public IPEndPoint LocalEndPoint => channel.LocalEndPoint;

        public IPEndPoint RemoteEndPoint => channel.RemoteEndPoint;

        public void Complete(Principal? principal) => _principal.TrySetResult(principal);

        public bool TryOpen() => channel.TryOpen();

        public async ValueTask<Principal?> AuthenticateAsync()
        {
            _begun.SetResult();
            return await _principal.Task;
        }

        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => channel.ReceiveAsync(buffer);

        public int TrySend(ReadOnlySpan<byte> bytes) => channel.TrySend(bytes);

        public ValueTask<bool> SendAsync(IReadOnlyList<ReadOnlyMemory<byte>> segments) => channel.SendAsync(segments);

        public void Abort()
        {
            channel.Abort();
            Complete(null);
        }

        public void Dispose() => channel.Dispose();
    }

    private sealed class OneChannel(IByteChannel channel) : IChannelListener
    {
        private readonly TaskCompletionSource<AcceptResult> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private IByteChannel? _next = channel;

        public IPEndPoint EndPoint { get; } = channel.LocalEndPoint;

        public void Listen()
        {
        }

        public async ValueTask<AcceptResult> AcceptAsync() =>
            Interlocked.Exchange(ref _next, null) is { } next ? new AcceptResult(next, null) : await _closed.Task;

        public void Dispose() => _closed.TrySetResult(AcceptResult.Closed);
    }
}
