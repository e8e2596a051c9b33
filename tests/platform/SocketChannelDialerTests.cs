using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;

namespace Compat.Platform.Tests;

/// <summary>Names with several addresses, and a resolver that does not answer.</summary>
public sealed class SocketChannelDialerTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task DialAsync_reaches_the_second_address_if_the_first_refuses_or_is_silent(bool isSilent, bool isStreaming)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux has further loopback addresses");
        using var second = new TcpListener(IPAddress.Loopback, 0);
        second.Start();
        var firstAddress = new IPEndPoint(IPAddress.Parse("127.0.0.2"), ((IPEndPoint)second.LocalEndpoint).Port);
        using var first = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        using var queued = new Socket(SocketType.Stream, ProtocolType.Tcp);
        first.Bind(firstAddress);
        if (isSilent)
        {
            // A full accept queue drops further attempts.
            first.Listen(backlog: 0);
            await queued.ConnectAsync(firstAddress);
        }

        using SocketChannelDialer dialer = DialerWith(_ => [firstAddress.Address, IPAddress.Loopback]);
        using var limit = new CancellationTokenSource(Eventually.Patience);
        DialResult dialled = await (isStreaming ? dialer.Streaming : dialer).DialAsync("node", firstAddress.Port, limit.Token);

        using IByteChannel? channel = dialled.Channel;
        Assert.Equal(second.LocalEndpoint, channel?.RemoteEndPoint);
    }

    [Fact]
    public async Task DialAsync_ends_at_a_cancellation_while_the_resolver_blocks()
    {
        var answer = new TaskCompletionSource<IPAddress[]>();
        int lookups = 0;
        using SocketChannelDialer dialer = DialerWith(_ =>
        {
            Interlocked.Increment(ref lookups);
            return answer.Task.Result;
        });
        using var cancellation = new CancellationTokenSource();
        Task<DialResult> cancelled = dialer.DialAsync("node", 1, cancellation.Token).AsTask();
        Task<DialResult> patient = dialer.Streaming.DialAsync("node", 1, default).AsTask();

        await cancellation.CancelAsync();

        Assert.Equal("no answer in time", (await cancelled.WaitAsync(Eventually.Patience)).Reason);
        answer.SetResult([]);
        Assert.Equal(SocketError.NoData, (await patient).Error);
        Assert.Equal(1, lookups);

        await dialer.DialAsync("node", 1, default);
        Assert.Equal(2, lookups);
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("node", -1)]
    public async Task DialAsync_returns_an_invalid_address_as_a_failure(string host, int port)
    {
        using SocketChannelDialer dialer = DialerWith(_ => port < 0 ? [IPAddress.Loopback] : []);
        Assert.Equal("that is not a valid host and port", (await dialer.DialAsync(host, port, default)).Reason);
    }

    private static SocketChannelDialer DialerWith(Func<string, IPAddress[]> resolve) =>
        new(new SocketOptions(-1, -1, 0)) { Lookups = new HostLookups(resolve) };
}
