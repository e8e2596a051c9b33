using Compat.Clients.Tests.Broker;
using Compat.Clients.Tests.Drivers;

namespace Compat.Clients.Tests;

/// <summary>The tool as somebody gets it who has the SDK, a folder with the packages, and nothing of ours before.</summary>
[Trait("Needs", "Packages")]
public sealed class ToolPackageTests : IDisposable
{
    private readonly TemporaryDirectory _home = new();

    [Fact]
    public async Task Installed_from_a_folder_it_is_a_broker()
    {
        string tools = Path.Combine(_home.Path, "tools");
        await DotnetAsync("tool", "install", "compat", "--tool-path", tools, "--source", Packages());

        await using BrokerProcess broker = await BrokerProcess.StartAsync(binary: Path.Combine(tools, "compat"));

        await Reference.ProduceAsync(broker.Bootstrap, "first", ["hello"]);
        Assert.Equal("hello", Assert.Single(await Reference.ReadAsync(broker.Bootstrap, "first", 1)).Text);
        Assert.Equal(0, await broker.StopAsync());
    }

    [Fact]
    public async Task It_can_be_tried_without_installing() =>
        Assert.StartsWith("compat ", await DotnetAsync("tool", "exec", "compat", "--yes", "--source", Packages(), "--", "--version"), StringComparison.Ordinal);

    public void Dispose() => _home.Dispose();

    private static string Packages()
    {
        string folder = Environment.GetEnvironmentVariable("COMPAT_PACKAGES") ?? "";
        if (folder.Length == 0)
        {
            Assert.Skip("COMPAT_PACKAGES does not name a folder that release.cs filled");
        }

        return folder;
    }

    private Task<string> DotnetAsync(params string[] arguments)
    {
        // Another package of the same version may have been installed on this machine before.
        Dictionary<string, string> environment = new() { ["HOME"] = _home.Path, ["DOTNET_CLI_HOME"] = _home.Path, ["NUGET_PACKAGES"] = Path.Combine(_home.Path, "packages") };
        return ChildProcess.DotnetAsync(Paths.Output, arguments, environment);
    }
}
