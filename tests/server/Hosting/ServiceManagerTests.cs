using System.Net.Sockets;
using System.Text;

namespace Compat.Server.Tests.Hosting;

public class ServiceManagerTests
{
    [Fact]
    public async Task A_unit_of_the_type_notify_hears_of_readiness_and_of_the_stop()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has systemd.");
        string name = $"compat-{Guid.NewGuid():N}";
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        using var broker = ServerProcess.Start(["--ephemeral", "--port", "0"], new Dictionary<string, string> { ["NOTIFY_SOCKET"] = $"@{name}" });

        Assert.Equal("READY=1", await ReceiveAsync(systemd));
        await broker.SignalAsync("TERM");
        Assert.Equal("STOPPING=1", await ReceiveAsync(systemd));
        Assert.Equal(0, await broker.ExitAsync());
    }

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        byte[] message = new byte[100];
        int length = await socket.ReceiveAsync(message).WaitAsync(Wait.Limit);
        return Encoding.UTF8.GetString(message, 0, length);
    }
}
