namespace Compat.Load.Tests;

public class ProgramTests
{
    [Fact]
    public async Task An_unreachable_broker_gives_one_line_and_exit_code_3()
    {
        using var ports = new HeldPorts(1);

        var result = await ChildProcess.RunAsync("dotnet", [Path.Combine(AppContext.BaseDirectory, "compat-load.dll"), "frames", "--bootstrap", $"127.0.0.1:{ports[0]}"]);

        Assert.Equal(3, result?.ExitCode);
        Assert.Matches(@"^compat-load: the run ended early: .+ Check the broker's address and its log\.$", result!.Value.Error.Trim());
    }
}
