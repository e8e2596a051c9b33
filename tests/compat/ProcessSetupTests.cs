using Compat.Clients.Tests.Broker;

namespace Compat.Clients.Tests;

/// <summary>What the shells of macOS and Windows leave to the program.</summary>
public sealed class ProcessSetupTests
{
    // The runtime of the other builds raises the limit by itself.
    [Fact]
    [Trait("Needs", "NativeBinary")]
    public async Task Run_raises_the_limit_of_open_files()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test reads /proc.");
        string limits = await RunAsync(BrokerBinary.Native, """ulimit -Sn 256 && "$@" run -- sh -c 'cat /proc/$PPID/limits' """);
        Assert.Matches(@"Max open files +(\d+) +\1 ", limits);
    }

    [Fact]
    [Trait("Needs", "Time")]
    public async Task Paths_may_begin_with_a_tilde()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "No variable moves the home directory of Windows.");
        string output = await RunAsync(BrokerBinary.FromBuild, """
            cd && echo '{"value":"pear"}' > t.jsonl && "$@" run --from '~/t.jsonl' -- sh -ec '
                "$@" send t --file "~/t.jsonl"
                "$@" pull -b $KAFKA_BROKERS t --to "~/t.tar"
                test -f t.tar' sh "$@"
            """);
        Assert.Contains("Wrote 2 record(s)", output, StringComparison.Ordinal);
    }

    private static async Task<string> RunAsync(string binary, string script)
    {
        using var home = new TemporaryDirectory();
        (string file, string[] before) = BrokerBinary.Command(BrokerBinary.Require(binary));
        Dictionary<string, string> variables = new() { ["HOME"] = home.Path };
        (int exitCode, string output, string error) = Assert.NotNull(await ChildProcess.RunAsync("sh", ["-c", script, "sh", file, .. before], variables));
        Assert.True(exitCode == 0, error);
        return output;
    }
}
