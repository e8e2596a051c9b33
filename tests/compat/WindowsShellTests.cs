using System.Collections.Concurrent;
using Compat.Clients.Tests.Broker;
using Compat.Platform.Shells;

namespace Compat.Clients.Tests;

/// <summary>The Windows binary with batch files, pipes and a console, under wine.</summary>
[Trait("Needs", "Release")]
public sealed class WindowsShellTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    private static string Binary => Path.GetFullPath(BrokerBinary.Require(BrokerBinary.Windows)!);

    /// <summary>The program, for a line of a batch file.</summary>
    private static string Exe => $"\"{OnDrive(Binary)}\"";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_batch_file_in_the_current_folder_gets_its_arguments_and_JSON_keeps_its_quotes()
    {
        const string Json = """{"id":2,"item":"ripe pear"}""";
        string[] values = ["paid|refunded", "a&echo second", "x\"&echo second", "^(a)>b", @"C:\a b\"];
        Write("gradlew", "#!/bin/sh");
        Write("gradlew.bat", $"@{Exe} send seen {Json} %*", $"@{Exe} read seen");

        string output = await RunAsync(0, Wine(["run", "--", "gradlew", .. values]));

        Assert.Equal([Json, .. values], output.Split('\n').Where(line => line.Contains('\t')).Select(line => line.Split('\t')[^1]));
    }

    [Fact]
    public async Task A_line_break_for_a_batch_file_is_refused()
    {
        Write("tool.cmd", "@echo started");
        Assert.Contains("cannot receive a line break", await RunAsync(126, Wine("run", "--", "tool", "a\necho second")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_console_passes_text_in_both_directions()
    {
        Write("copy.cmd", $"@{Exe} send cities -K :", $"@{Exe} read cities --output json > read.json", $"@{Exe} read cities");
        string line = string.Join(' ', Wine("run", "--", "./copy").Select(ShellQuoting.ForSh));
        ConcurrentQueue<string> screen = [];

        // Until wine switches to raw mode, the terminal would turn Enter into a line feed, which ends no line.
        using ChildProcess terminal = ChildProcess.Start("script", ["-qec", $"stty -icrnl cols 200 rows 40; {line}", "/dev/null"], screen.Enqueue);
        await Wait.UntilAsync(() => screen.Any(text => text.Contains("Ctrl+Z", StringComparison.Ordinal)), () => string.Join('\n', screen));

        // Wine does not pass Ctrl+Z on, so a line without a key ends the command.
        await terminal.Input.WriteAsync("1:Köln,Москва\rend\r");

        Assert.True(await terminal.ExitsWithinAsync(Wait.Limit), string.Join('\n', screen));
        Assert.Contains("Köln,Москва", File.ReadAllText(Path.Combine(_folder.Path, "read.json")), StringComparison.Ordinal);
        Assert.Matches("0@0.*Köln,Москва", string.Join('\n', screen));
    }

    [Fact]
    public async Task A_follower_ends_when_its_reader_has_left()
    {
        Write("follow.cmd", $"@{Exe} send t a", $"@{Exe} read t --follow", "@echo ended> ended.txt");

        string output = await RunAsync(0, ["sh", "-c", "\"$@\" | true", "sh", .. Wine("run", "--", "follow")]);

        Assert.True(File.Exists(Path.Combine(_folder.Path, "ended.txt")), output);
        Assert.DoesNotContain("incomplete", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task COMPAT_DATA_HOME_moves_the_data_directory()
    {
        string home = OnDrive(_folder.Path);
        string[] save = Wine("save", "state.tar", "--override", "listeners=PLAINTEXT://127.0.0.1:0");
        Assert.Contains($@"{home}\compat\data", await RunAsync(1, ["env", $"COMPAT_DATA_HOME={home}", .. save]), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_restarts_the_application_with_Ctrl_C()
    {
        string output = await CheckRestartAsync();

        // The consumer prints its total only at a clean shutdown: once without faults, and twice in the scenario.
        string[] stops = File.ReadAllLines(Path.Combine(_folder.Path, "stops.txt"));
        Assert.Equal(3, stops.Count(line => line.StartsWith("Processed a total", StringComparison.Ordinal)));
        Assert.Matches("restart +passed", output);
    }

    private static string OnDrive(string path) => $"Z:{path.Replace('/', '\\')}";

    private static async Task<string> RunAsync(int exitCode, string[] command)
    {
        ConcurrentQueue<string> lines = [];
        using ChildProcess process = ChildProcess.Start(command[0], command[1..], lines.Enqueue);
        process.Input.Close();
        bool hasEnded = await process.ExitsWithinAsync(Wait.Limit);
        string output = string.Join('\n', lines.Concat(process.ErrorLines));
        Assert.True(hasEnded && process.ExitCode == exitCode, $"{process.Evidence}\n{output}");
        return output;
    }

    private Task<string> CheckRestartAsync()
    {
        const string Options = "-b %KAFKA_BROKERS% --topic orders --group g --from-beginning --command-property auto.commit.interval.ms=200";
        Write("orders.jsonl", """{"value": "{id}"}""");
        Write("app.cmd", $"@{Exe} console-consumer {Options} > nul 2>> stops.txt");

        // Only the stop is under test, so the inputs serve as the results.
        return RunAsync(0, Wine(
            "check", "--strict", "--input", "orders.jsonl", "--scenario", "restart", "--artifacts", "report",
            "--results", $"{Exe} read orders", "--", "app"));
    }

    private string[] Wine(params string[] arguments)
    {
        (string file, string[] before) = BrokerBinary.Command(Binary);
        return ["env", "-C", _folder.Path, "LC_ALL=C.UTF-8", file, .. before, .. arguments];
    }

    private void Write(string name, params string[] lines) => File.WriteAllText(Path.Combine(_folder.Path, name), string.Join("\r\n", lines) + "\r\n");
}
