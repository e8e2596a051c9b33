using Compat.Brokers.Hosting;
using Compat.Server.Commands;
using Compat.Server.TestClusters;
using Compat.Testing;
using Compat.Tools;
using Compat.Tools.Framework;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Hosting;

/// <summary>All of compat's own commands have the same help and errors.</summary>
public sealed class OwnCommandsTests
{
    private const string BadBrokers = "--brokers must be a number from 1 to 32; got \"three\"";
    private const string BadPort = "--port must be a number from 0 to 65535; got \"x\"";
    private const string BadPartition = "--partition must be a whole number; got \"x\"";

    private static readonly Dictionary<string, Row> Table = new()
    {
        ["compat"] = new("--prot", "--port", "--brokers three", BadBrokers),
        ["compat status"] = new("--confg", "--config", "-b here", "--bootstrap-server must be HOST:PORT or PORT; got \"here\""),
        ["compat run"] = new("--secrue", "--secure", "--brokers three -- true", BadBrokers),
        ["compat check"] = new("--overide", "--override", "--input a.jsonl --port x -- true", BadPort, ExitCode: 2),
        ["compat save"] = new("--po", "--port", "a.tar --port x", BadPort),
        ["compat restore"] = new("--udno", "--undo", "a.tar --brokers three", BadBrokers),
        ["compat apply"] = new("--dryrun", "--dry-run", "a.yaml --delete-topic", "--delete-topic needs a value"),
        ["compat test-server"] = new("--max-cluster", "--max-clusters", "--max-clusters 0", "--max-clusters must be a number from 1 to 10000; got \"0\""),
        ["compat send"] = new("--haeder", "--header", "t v --partition x", BadPartition),
        ["compat read"] = new("--folow", "--follow", "t --partition x", BadPartition),
        ["compat trace"] = new("--folow", "--follow", "--key 7 --output xml", "--output must be text or json; got \"xml\""),
        ["compat empty"] = new("--dryrun", "--dry-run", "t --partition x", BadPartition),
        ["compat look"] = new("--internl", "--internal", "--output xml", "--output must be text or json; got \"xml\""),
        ["compat pull"] = new("--dryrun", "--dry-run", "t --to a.tar --offsets x", "--offsets must be FIRST-LAST, such as 100-199; got \"x\""),
        ["compat redrive"] = new("--limt", "--limit", "t --limit x", "--limit must be a number; got \"x\""),
        ["compat schema"] = new("--agianst", "--against", "list --output xml", "--output must be text or json; got \"xml\"", ExitCode: 2),
        ["compat links"] = new("--traget", "--target", "bin --target", "--target needs a value"),
        ["compat completion"] = new("--lien", "--line", "csh", "needs one of bash, zsh, fish and powershell."),
    };

    public static TheoryData<string> Commands => [.. Table.Keys];

    [Fact]
    public void The_table_has_every_command()
    {
        string[] aliases = ["help", "start", "version"];
        IEnumerable<string> own = ProgramHelp.CommandNames.Except(aliases).Where(name => ToolList.Find(name) is not { IsKafkaTool: true });

        Assert.Equal(own.Select(name => $"compat {name}").Append("compat").Order(), Table.Keys.Order());
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public Task An_unknown_option_is_named_without_its_value(string command) =>
        AssertRefusedAsync(command, "--nonsense=secret", "unknown option --nonsense; --help lists the options");

    [Theory]
    [MemberData(nameof(Commands))]
    public Task A_misspelt_option_gets_the_nearest_one(string command) =>
        AssertRefusedAsync(command, Table[command].Misspelt, $"unknown option {Table[command].Misspelt}; did you mean {Table[command].Meant}?");

    [Theory]
    [MemberData(nameof(Commands))]
    public Task A_bad_value_is_explained(string command) => AssertRefusedAsync(command, Table[command].BadLine, Table[command].Error);

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task The_help_begins_with_the_usage(string command)
    {
        ToolResult result = await RunAsync($"{command} --help");

        Assert.Equal((0, ""), (result.ExitCode, result.Error));
        Assert.StartsWith($"usage: {command} ", result.Out, StringComparison.Ordinal);
        Assert.Contains($"\n{Table[command].Meant}", result.Out, StringComparison.Ordinal);
        Assert.Equal(result, await RunAsync($"{command} -h"));
    }

    [Theory]
    [InlineData("compat read")]
    [InlineData("compat pull")]
    [InlineData("compat redrive")]
    public Task A_time_range_has_only_one_end(string command) =>
        AssertRefusedAsync(command, "t --until 1h --before 2h", "--before cannot be used with --until");

    [Theory]
    [InlineData("--until")]
    [InlineData("--before")]
    public Task A_read_with_an_end_cannot_follow(string end) =>
        AssertRefusedAsync("compat read", $"t {end} 1h --follow", $"{end} cannot be used with --follow");

    [Theory]
    [InlineData("500ms")]
    [InlineData("45")]
    [InlineData("1.5m")]
    [InlineData("1d")]
    public async Task Send_and_check_accept_the_same_durations(string duration)
    {
        // Each command reads its second duration after the first, and that error ends it before any work.
        await AssertRefusedAsync(
            "compat send",
            $"t v --duration {duration} --max-catch-up 31d",
            "--max-catch-up must be a time from 1ms to 720h, such as 30s or 5m; got \"31d\"");
        await AssertRefusedAsync(
            "compat check",
            $"--input a.jsonl --settle {duration} --start-timeout 2d -- true",
            "--start-timeout must be a time from 1ms to 24h, such as 30s or 5m; got \"2d\"");
    }

    [Fact]
    public void The_option_allows_as_many_brokers_as_a_process_can_run() => Assert.Equal(LocalCluster.MaxBrokers, ClusterOptions.MaxBrokers);

    [Fact]
    public void The_settings_of_run_and_check_reach_the_cluster()
    {
        using var directory = new TemporaryDirectory();
        string file = Path.Combine(directory.Path, "server.properties");
        File.WriteAllText(file, "a=file\nb=file\nlisteners=PLAINTEXT://localhost:0\n");

        TestKafkaOptions run = OptionsOf("run", "--override", "b=option", "--config", file);

        Assert.Equal(("file", "option"), (run.Settings["a"], run.Settings["b"]));
        Assert.Equal("1", OptionsOf("check", "--override", "a=1").Settings["a"]);
        FormatException conflict = Assert.Throws<FormatException>(() => OptionsOf("run", "--config", file, "--port", "1"));
        Assert.StartsWith("--port cannot be used with listeners (line 3", conflict.Message, StringComparison.Ordinal);
    }

    private static TestKafkaOptions OptionsOf(string command, params string[] arguments) =>
        ProgramCluster.OptionsOf(new ClusterArguments(ToolList.Find(command)!.Declare().Parse(arguments)));

    private static async Task AssertRefusedAsync(string command, string arguments, string message) =>
        Assert.Equal(new ToolResult(Table[command].ExitCode, "", $"{command}: {message}\n"), await RunAsync($"{command} {arguments}"));

    private static async Task<ToolResult> RunAsync(string line)
    {
        string[] words = line.Split(' ')[1..];
        if (ToolList.Find(words[0]) is { } tool)
        {
            using var call = new ToolCall();
            return await call.StartAsync(context => tool.RunAsync(words[1..], context with { Check = run => new CheckCommand(run).RunAsync() }));
        }

        using var output = new StringWriter();
        using var error = new StringWriter { NewLine = "\n" };
        int exitCode = await BrokerProcess.RunAsync(words, output, error);
        return new ToolResult(exitCode, output.ToString(), error.ToString());
    }

    private sealed record Row(string Misspelt, string Meant, string BadLine, string Error, int ExitCode = 1);
}
