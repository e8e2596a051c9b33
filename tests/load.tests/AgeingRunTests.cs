using Compat.Load.Ageing;
using Compat.Load.CommandLine;

namespace Compat.Load.Tests;

[Trait("Needs", "Time")]
public class AgeingRunTests
{
    [Theory]
    [InlineData("", "60", 0, "of")]
    [InlineData("--override log.cleaner.enable=false", "1", 1, "EXCEEDS")]
    [Trait("Runs", "Weekly")]
    public async Task The_run_fails_only_if_the_offsets_keep_their_history(string arguments, string settle, int exitCode, string verdict)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The run reads /proc.");
        var command = $"dotnet \"{Path.Combine(AppContext.BaseDirectory, "compat.dll")}\" {arguments}";
        using var output = new StringWriter();
        var run = new AgeingRun(Options.Parse(["--command", command, "--rounds", "1", "--cycles", "15", "--settle", settle])) { Output = output };

        Assert.Equal(exitCode, await run.RunAsync());
        Assert.Matches($@"\| 1 (\| [0-9.]+ ){{4}}\| [0-9.]+ {verdict} 1\.", output.ToString());
    }
}
