using Compat.Clients.Tests.Broker;
using Compat.Server.Tests.Hosting;

namespace Compat.Cluster.Tests.Maintenance;

/// <summary>Runs the program's commands against one cluster, as its operator does.</summary>
/// <param name="connection">The options that name the cluster and the login.</param>
internal sealed class Commands(params string[] connection)
{
    public static string[] Program => BrokerBinary.Command(null) is var (file, arguments) ? [file, .. arguments] : [];

    /// <summary>Returns what the command has printed. The test fails if the command does.</summary>
    public Task<string> RunAsync(params string[] arguments) => ExpectAsync(0, arguments);

    public Task<string> RefuseAsync(params string[] arguments) => ExpectAsync(1, arguments);

    public ServerProcess Start(params string[] arguments) => ServerProcess.StartCommand([.. Program, .. arguments, .. connection]);

    public Task HealthyAsync(int brokers) => RunAsync("cluster", "health", "--wait", "120", "--brokers", $"{brokers}");

    private async Task<string> ExpectAsync(int expected, string[] arguments)
    {
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync(Program[0], [.. Program[1..], .. arguments, .. connection]))!.Value;
        Assert.True(exitCode == expected, $"{string.Join(' ', arguments)} exits with {exitCode}:\n{output}\n{error}");
        return $"{output}\n{error}";
    }
}
