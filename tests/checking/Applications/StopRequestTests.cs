using Compat.Checking.Applications;
using Compat.Checking.Histories;
using Compat.Platform.Processes;

namespace Compat.Checking.Tests.Applications;

[Trait("Needs", "Time")]
public sealed class StopRequestTests
{
    // The exit code of its worker shows which signal came first. A `wait` outside the trap could consume that code.
    private const string Parent = """
        sleep 600 & trap 'sleep 0.2; kill -9 $!; wait $!; echo "worker: $?"; exit' TERM
        echo ready; while :; do sleep 0.1; done
        """;

    [Theory]
    [InlineData("exec sh -c \"$0\"", "worker: 137")]
    [InlineData("sh -c \"$0\"; true", "worker: 137")]
    [InlineData("trap : TERM; sh -c \"$0\"; true", "worker: 143")]
    public async Task Workers_get_the_signal_only_if_the_launcher_ignores_it(string launcher, string expected)
    {
        SystemFeatures.RequireProcFiles();
        var command = new ChildCommand(["sh", "-c", launcher, Parent]);
        await using var application = new Application(command, new Timeline(TimeProvider.System), TestContext.Current.CancellationToken);
        application.Start();
        await Wait.UntilAsync(() => application.Log.ToString().Contains("ready", StringComparison.Ordinal), "the start");

        application.Terminate();

        Assert.True(await application.WaitForStopAsync(TimeSpan.FromMinutes(1), () => false));
        Assert.Contains(expected, application.Log.ToString());
    }
}
