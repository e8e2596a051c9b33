using System.Net;
using System.Net.Sockets;
using System.Text;
using Compat.Brokers.Transport;
using Compat.Platform;

namespace Compat.Brokers.Tests.Transport;

public sealed class LocalPacingTests
{
    [Theory]
    [InlineData("127.0.0.1", "127.0.0.2", true)]
    [InlineData("::1", "::1", true)]
    [InlineData("::ffff:127.0.0.2", "::ffff:127.0.0.1", true)]
    [InlineData("192.0.2.1", "192.0.2.1", true)]
    [InlineData("192.0.2.1", "192.0.2.2", false)]
    [InlineData("::ffff:192.0.2.1", "::ffff:192.0.2.2", false)]
    public void A_connection_is_local_if_it_comes_from_loopback_or_from_its_own_address(string local, string remote, bool isLocal) =>
        Assert.Equal(isLocal, LocalPacing.IsLocal(IPAddress.Parse(local), IPAddress.Parse(remote)));

    [Fact]
    public void A_local_connection_starts_without_BBR_and_another_one_can_get_it_back()
    {
        using Socket listener = Bound("bbr");
        LocalPacing pacing = Assert.IsType<LocalPacing>(LocalPacing.TryDisable(listener));
        listener.Listen();
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.Connect(listener.LocalEndPoint!);
        using Socket accepted = listener.Accept();

        pacing.OnAccepted(accepted);
        Assert.Equal("reno", AlgorithmOf(accepted));

        pacing.Restore(accepted);
        Assert.Equal("bbr", AlgorithmOf(accepted));
    }

    [Fact]
    public void A_listener_without_BBR_is_left_alone()
    {
        using Socket listener = Bound("reno");

        Assert.Null(LocalPacing.TryDisable(listener));
    }

    private static Socket Bound(string algorithm)
    {
        Assert.SkipUnless(Capabilities.CanChooseCongestionControl, "only Linux has the option");
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, LocalPacing.CongestionOption, Encoding.ASCII.GetBytes(algorithm));
        }
        catch (SocketException)
        {
            socket.Dispose();
            Assert.Skip($"this kernel does not offer {algorithm}");
        }

        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private static string AlgorithmOf(Socket socket)
    {
        byte[] name = new byte[LocalPacing.NameBytes];
        socket.GetRawSocketOption((int)SocketOptionLevel.Tcp, LocalPacing.CongestionOption, name);
        return Encoding.ASCII.GetString(name).TrimEnd('\0');
    }
}
