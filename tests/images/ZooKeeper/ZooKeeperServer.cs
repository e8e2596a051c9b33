using Compat.Images.ZooKeeper.Protocol;
using Compat.Platform.Network;

namespace Compat.Images.Tests.ZooKeeper;

/// <summary>Debian's ZooKeeper on a free loopback port. It starts with the first test that needs it, and each test uses its own chroot.</summary>
public sealed class ZooKeeperServer : IDisposable
{
    private const string Jar = "/usr/share/java/zookeeper.jar";

    private readonly HeldPorts _port = new(1);
    private readonly TemporaryDirectory _directory = new();
    private ChildProcess? _process;

    public int Port => _port[0];

    /// <summary>Waits until the server grants sessions. Without the package the test is skipped, unless COMPAT_REQUIRE_CLIENTS is 1.</summary>
    public async Task RequireAsync()
    {
        RequireInstallation();
        _process ??= Start();
        _process.Watch();
        using var dialer = new SocketChannelDialer(new SocketOptions(-1, -1, 0));
        await using var client = new ZooKeeperClient(new ConnectString([("127.0.0.1", Port)], ""), 60_000, dialer, TimeProvider.System);
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(() => client.ConnectAsync(TestContext.Current.CancellationToken)) is null,
            () => Task.FromResult($"ZooKeeper serves; {_process.Evidence}"));
    }

    public void Dispose()
    {
        _process?.Dispose();
        _directory.Dispose();
        _port.Dispose();
    }

    /// <summary>Skips before the project has a directory, because xunit does not dispose of a test that skips while it starts.</summary>
    internal ComposeProject CreateProject()
    {
        RequireInstallation();
        return new ComposeProject(Port);
    }

    private static void RequireInstallation()
    {
        if (!File.Exists(Jar))
        {
            Programs.Missing("ZooKeeper", $"{Jar} does not exist");
        }

        Programs.Require("java");
    }

    private ChildProcess Start()
    {
        string config = Path.Combine(_directory.Path, "zoo.cfg");
        File.WriteAllLines(config,
        [
            $"dataDir={_directory.Path}", "clientPortAddress=127.0.0.1", $"clientPort={Port}", "tickTime=250", "maxSessionTimeout=600000", "maxClientCnxns=0",
            "admin.enableServer=false", "forceSync=no", "preAllocSize=64",
        ]);
        return ChildProcess.Start("java", ["-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", Jar, "org.apache.zookeeper.server.ZooKeeperServerMain", config]);
    }
}
