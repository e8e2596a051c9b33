using System.Net;
using System.Net.Sockets;
using Compat.Platform.Network;
using Compat.Platform.Processes;

namespace Compat.Platform.Tests;

/// <summary>The reservation of macOS and Windows, which runs on every system.</summary>
public sealed class PortReservationTests : IDisposable
{
    // Linux has the lowest default. macOS and Windows start at 49152.
    private const int FirstEphemeralPort = 32_768;

    private readonly PortReservation _reserved = PortReservation.Claim(IPAddress.Loopback, HostMachine.CreateRandom());

    [Fact]
    public void The_system_does_not_assign_the_port_to_other_sockets() => Assert.InRange(_reserved.Port, 1024, FirstEphemeralPort - 1);

    [Fact]
    public void Another_search_that_draws_the_port_takes_a_different_one()
    {
        using PortReservation other = PortReservation.Claim(IPAddress.Loopback, new StartingWith(_reserved.Port));

        Assert.NotEqual(_reserved.Port, other.Port);
        Assert.NotEqual(_reserved.Port, FreePorts.Find(new StartingWith(_reserved.Port), _ => { }));
    }

    [Fact]
    public async Task Connections_are_refused_until_the_owner_listens()
    {
        using var early = new TcpClient();
        SocketException refusal = await Assert.ThrowsAsync<SocketException>(() => early.ConnectAsync(IPAddress.Loopback, _reserved.Port));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);

        using var listener = new TcpListener(IPAddress.Loopback, _reserved.Port);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, _reserved.Port);
        Assert.True(client.Connected);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("0.0.0.0")]
    public void A_port_with_a_listener_is_skipped(string address)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        int taken = ((IPEndPoint)listener.LocalEndpoint).Port;

        using PortReservation other = PortReservation.Claim(IPAddress.Parse(address), new StartingWith(taken));

        Assert.NotEqual(taken, other.Port);
    }

    public void Dispose() => _reserved.Dispose();

    private sealed class StartingWith(int first) : Random
    {
        private int _draws;

        public override int Next(int minValue, int maxValue) => _draws++ == 0 ? first : base.Next(minValue, maxValue);
    }
}
