using System.Formats.Tar;
using System.IO.Compression;

namespace Compat.Tools.Tests;

/// <summary>What only a process shows: names, signals, pipes and shells.</summary>
public sealed class ToolProcessTests(SharedKafka shared) : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    /// <summary>The program of this build.</summary>
    internal static string Built =>
        Path.Combine(Paths.Repository, "src", "Server", Path.GetRelativePath(Paths.SourceFolder(), Paths.Output), OperatingSystem.IsWindows() ? "compat.exe" : "compat");

    [Fact]
    public async Task A_link_selects_its_tool_and_bash_completes_it() => Assert.Equal("4.4.0\nmax-timestamp", await BashAsync(Built, """
        "$0" links bin >/dev/null
        bin/kafka-topics.sh --version
        eval "$("$0" completion bash)"
        COMP_LINE='kafka-get-offsets --time=max' COMP_POINT=28
        _compat kafka-get-offsets max
        echo "${COMPREPLY[@]}"
        """));

    [Fact]
    public async Task A_reader_that_leaves_ends_the_consumer()
    {
        string topic = await shared.CreateTopicAsync();
        await shared.Kafka.Topic(topic).ProduceAsync(null, new string('a', 500_000), partition: 0);

        Assert.Equal("aaa", await BashAsync(Built, $"\"$0\" console-consumer --bootstrap-server {shared.Address} --topic {topic} --partition 0 --offset 0 | head -c 3"));
    }

    [Fact]
    public async Task Ctrl_C_ends_a_waiting_tool_with_130()
    {
        SystemFeatures.RequireSignals();
        using var ports = new HeldPorts(1);

        string[] command = [.. Programs.WithDefaultSignals, Built, "topics", "--list", "--bootstrap-server", $"127.0.0.1:{ports[0]}"];
        using ChildProcess tool = ChildProcess.Start(command[0], command[1..]).Watch();
        await Wait.UntilAsync(() => tool.ErrorText.Contains("nothing listens"), () => tool.Evidence);

        tool.Interrupt();

        Assert.True(await tool.ExitsWithinAsync(Wait.Limit), tool.Evidence);
        Assert.Equal(130, tool.ExitCode);
    }

    [Fact]
    public async Task Server_start_runs_a_broker_until_it_is_terminated()
    {
        SystemFeatures.RequireSignals();
        string file = Path.Combine(_directory.Path, "server.properties"), startLine = "";
        File.WriteAllText(file, "listeners=PLAINTEXT://127.0.0.1:0\n");
        using ChildProcess broker = ChildProcess.Start(Built, ["server-start", file, "--override", $"log.dirs={_directory.Path}/data"], line => startLine += line).Watch();
        await Wait.UntilAsync(() => startLine.Contains($"data in {_directory.Path}/data"), () => broker.Evidence);

        broker.Terminate();

        Assert.True(await broker.ExitsWithinAsync(Wait.Limit), broker.Evidence);
        Assert.Equal(0, broker.ExitCode);
    }

    [Fact]
    [Trait("Needs", "Release")]
    public async Task The_archives_have_every_tool_under_Kafkas_names()
    {
        string folder = Environment.GetEnvironmentVariable("COMPAT_PACKAGES") ?? "";
        Assert.SkipWhen(folder.Length == 0, "COMPAT_PACKAGES does not name a folder that release.cs filled");
        string[] names = [.. ToolList.All().Where(tool => tool.IsKafkaTool).Select(tool => tool.Program)];
        using (var archive = new GZipStream(File.OpenRead(Directory.GetFiles(folder, "compat-*-linux-x64.tar.gz").MaxBy(File.GetLastWriteTimeUtc)!), CompressionMode.Decompress))
        {
            TarFile.ExtractToDirectory(archive, _directory.Path, overwriteFiles: false);
        }

        using ZipArchive windows = ZipFile.OpenRead(Directory.GetFiles(folder, "compat-*-win-x64.zip").MaxBy(File.GetLastWriteTimeUtc)!);

        Assert.Equivalent(names.Select(name => $"bin/{name}.bat"), windows.Entries.Select(entry => entry.FullName).Where(name => name.StartsWith("bin/")), strict: true);
        Assert.Equivalent(names.SelectMany(name => new[] { name, $"{name}.sh" }), Directory.GetFiles(Path.Combine(_directory.Path, "bin")).Select(Path.GetFileName), strict: true);
        Assert.Equal("4.4.0\n4.4.0", await BashAsync("./compat", "bin/kafka-topics.sh --version; ln \"$0\" kafka-topics; ./kafka-topics --version"));
    }

    [Fact]
    public async Task The_help_of_a_tool_on_a_full_disk_fails_with_one_line()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it needs /dev/full");

        Assert.Equal("compat: No space left on device\n1", await BashAsync(Built, "\"$0\" help topics 2>&1 >/dev/full || echo $?"));
    }

    [Fact]
    public async Task A_start_on_a_terminal_prints_the_addresses_the_data_and_a_next_step_that_works()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "it needs script of util-linux");
        Programs.Require("script");

        string output = await BashAsync(Built, """
            export COMPAT="$0" SHELL=/bin/sh
            start='echo $$ >pid; exec "$COMPAT" --ephemeral --port 0 --override schema.registry.listeners=http://127.0.0.1:0'
            script -qc "$start" /dev/null </dev/null >log &
            trap 'kill "$(cat pid)"; wait' EXIT
            until grep -qs '^  Stop:' log || ((SECONDS > 50)); do sleep 0.1; done
            tr -d '\r' <log | tee screen
            sed -n 's/^  *compat /"$COMPAT" /p' screen >steps
            sh -e steps
            """);

        Assert.Matches(@" is ready on PLAINTEXT://\S*:\d+ after \d+ ms; schema registry on http://\S+; cluster \S+; console http://\S+\n", output);
        Assert.Matches(@"\n  Data: +/.+\n +deleted at exit\n", output);
        Assert.Matches(@"(?s)\n  Stop: .*hello", output);
        Assert.Matches(@"\n  Broker: +\S+:\d+\n  Web console: +http://\S+\n  Schema registry: http://\S+", output);
    }

    public void Dispose() => _directory.Dispose();

    private async Task<string> BashAsync(string program, string script)
    {
        Programs.RequireShell("bash");
        (int exitCode, string output, string error) = (await ChildProcess.RunAsync("bash", ["-ec", $"cd \"$1\"\n{script}", program, _directory.Path]))!.Value;
        Assert.True(exitCode == 0, error);
        return output;
    }
}
