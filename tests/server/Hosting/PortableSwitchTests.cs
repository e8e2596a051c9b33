using Compat.Platform;
using Compat.Platform.Network;

namespace Compat.Server.Tests.Hosting;

public sealed class PortableSwitchTests
{
    [Theory]
    [InlineData("0", true)]
    [InlineData("1", false)]
    public async Task The_switch_decides_whether_a_broker_uses_epoll_and_an_abstract_socket(string value, bool usesShortcuts)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has the shortcuts.");
        using var directory = new TemporaryDirectory();
        string control = Path.Combine(directory.Path, ".control");

        using ServerProcess process = ServerProcess.Start(
            ["--override", "listeners=PLAINTEXT://127.0.0.1:0", "--override", $"log.dirs={directory.Path}"],
            new Dictionary<string, string> { [Capabilities.PortableVariable] = value });
        await process.ReadyAsync();
        await process.UntilAsync(() => new FileInfo(control) is { Exists: true, Length: > 0 }, "a control file");

        Assert.Equal(usesShortcuts, ProcessThreads.Count(process.Id, $"{SocketPoller.ThreadName} 1") > 0);
        Assert.Equal(usesShortcuts, File.ReadAllText(control).StartsWith("compat-", StringComparison.Ordinal));
        Assert.DoesNotContain(process.Output, line => line.Contains("compat.portable", StringComparison.Ordinal));
        Assert.DoesNotContain(process.Output, line => line.Contains(Capabilities.PortableVariable, StringComparison.Ordinal));
    }
}
