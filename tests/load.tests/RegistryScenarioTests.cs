using Compat.Load.CommandLine;
using Compat.Load.Model;
using Compat.Load.Scenarios;

namespace Compat.Load.Tests;

public class RegistryScenarioTests
{
    [Fact]
    public async Task It_counts_each_request_and_finds_the_last_schema_after_the_restart()
    {
        using var ports = new HeldPorts(2);
        using var directory = new TemporaryDirectory();
        var (broker, registry) = ($"127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        var command = $"dotnet \"{Path.Combine(AppContext.BaseDirectory, "compat.dll")}\" --override listeners=PLAINTEXT://{broker} "
            + $"--override schema.registry.listeners={registry} --override log.dirs=\"{directory.Path}\"";
        var options = Options.Parse(["--command", command, "--registry", registry, "--schemas", "10", "--lookups", "50", "--connections", "16", "--pipeline", "3"]);
        var scenario = new RegistryScenario();

        await scenario.RunAsync(new LoadContext(broker, options, LoadSimulation.KeepConstant(1, TimeSpan.Zero, TimeSpan.Zero), CancellationToken.None), 0);

        Assert.Equal([10, 50, 50], scenario.Steps.Select(step => step.Count));
        Assert.Contains("seconds from the restart to the last schema", scenario.Figures.Keys);
    }
}
