using Compat.Load.CommandLine;
using Compat.Load.Model;
using Compat.Load.Report;
using Compat.Load.Scenarios;
using Compat.Testing;
using Spectre.Console;

namespace Compat.Load.Tests;

/// <summary>The scenarios of share groups, on a broker in this process.</summary>
public class ShareScenarioTests
{
    [Fact]
    public async Task Workers_of_one_partition_do_each_record_once()
    {
        var result = await RunAsync(new ShareScenario(), copies: 3, rate: 0);

        Assert.Equal(0, result.Scenario.Figures["records delivered again"]);
    }

    [Fact]
    public async Task A_waiting_worker_is_timed_beside_a_waiting_consumer()
    {
        var result = await RunAsync(new ShareEndToEndScenario(), copies: 1, rate: 200);

        Assert.All(result.Scenario.Steps, step => Assert.True(step.Milliseconds(50) > 0, step.Name));
    }

    private static async Task<ScenarioResult> RunAsync(Scenario scenario, int copies, double rate)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the packaged librdkafka is looked up for Linux only");
        await using var broker = await TestKafka.StartAsync();
        var result = await ScenarioRunner.RunAsync(
            scenario,
            broker.BootstrapServers,
            Options.Parse(["--records", "500000", "--workers", "2", "--group-setting", "share.delivery.count.limit=3"]),
            LoadSimulation.Inject(copies, rate, TimeSpan.Zero, TimeSpan.FromSeconds(0.3)),
            new LiveLine("share", AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(TextWriter.Null) })));

        Assert.All(result.Scenario.Steps, step => Assert.True(step.Count > 0, step.Name));

        // A fast machine does all records before the time is over, and is told so.
        Assert.All(result.Scenario.Steps, step => Assert.True(step.Failures == 0 || step.LastFailure!.EndsWith("--records", StringComparison.Ordinal), step.LastFailure));
        return result;
    }
}
