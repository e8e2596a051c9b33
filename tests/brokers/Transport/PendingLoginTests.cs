using System.Net;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Brokers.Tests.Transport;

/// <summary>Clients that connect and do not log in.</summary>
public class PendingLoginTests
{
    [Fact]
    public async Task A_connection_is_closed_when_its_login_times_out()
    {
        var time = new FakeTimeProvider();
        await using var server = new TestServer(time, limits: null);
        using MemoryChannel client = await ConnectAsync(server);
        time.Advance(PendingLogins.Patience - TimeSpan.FromSeconds(1));
        Assert.Equal(1, server.Server.Connections.Count);
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(0, await client.ReceiveAsync(new byte[1]));
        Assert.Contains("did not log in within 30 s", Assert.Single(server.Log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_too_many_the_one_that_takes_longest_makes_room()
    {
        await using var server = new TestServer(new FakeTimeProvider(), limits: null);
        List<MemoryChannel> clients = [];
        for (int i = 0; i <= PendingLogins.Most; i++)
        {
            clients.Add(await ConnectAsync(server));
        }

        Assert.Equal(0, await clients[0].ReceiveAsync(new byte[1]).AsTask().WaitAsync(Eventually.Patience));
        await Eventually.True(() => server.Server.Connections.Count == PendingLogins.Most);
        clients.ForEach(client => client.Dispose());
    }

    private static async Task<MemoryChannel> ConnectAsync(TestServer server)
    {
        var listener = new MemoryChannelListener(new IPEndPoint(IPAddress.Loopback, 9093));
        var security = new NeverSatisfied();
        server.Server.Start("SASL_PLAINTEXT", listener, SecurityProtocol.SaslPlaintext, security);
        MemoryChannel client = await listener.ConnectAsync();
        await security.Asked;
        return client;
    }

    private sealed class NeverSatisfied : IListenerSecurity
    {
        private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Asked => _asked.Task;

        public IByteChannel Protect(IByteChannel channel) => channel;

        public async ValueTask<bool> LogInAsync(Connection connection, IByteChannel channel, FrameReader reader)
        {
            _asked.SetResult();
            while (await reader.ReceiveAsync() == ReceiveStatus.Received)
            {
                // Whatever it says is not enough.
            }

            return false;
        }
    }
}
