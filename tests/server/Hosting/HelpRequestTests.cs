using Compat.Server.Commands;
using Compat.Tools;
using Compat.Tools.Framework;
using Compat.Tools.Tests;

namespace Compat.Server.Tests.Hosting;

/// <summary>Every command answers a request for its help, and does nothing else.</summary>
public sealed class HelpRequestTests
{
    public static TheoryData<string> Commands => [.. ProgramHelp.CommandNames];

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task A_command_prints_its_help_whatever_its_other_arguments_are(string name)
    {
        Command? tool = ToolList.Find(name)?.Declare();
        foreach (Command? subcommand in (Command?[])[null, .. tool?.Subcommands ?? []])
        {
            string[] command = subcommand is null ? [name] : [name, subcommand.Name!];
            ToolResult help = await RunAsync([.. command, "--help"]);
            string text = help.Out + help.Error;
            Assert.Contains("usage: ", text, StringComparison.Ordinal);
            Assert.Contains((subcommand ?? tool)?.Description ?? "", text, StringComparison.Ordinal);

            // An option that takes a value lacks it here.
            IEnumerable<string> options = (subcommand ?? tool ?? BrokerCommands.DeclareBroker()).Options.Select(option => $"--{option.Name}");
            foreach (string option in options.Append("--nonsense"))
            {
                Assert.Equal(help, await RunAsync([.. command, option, "--help"]));
            }

            if (text.Contains("--help, -h", StringComparison.Ordinal))
            {
                Assert.Equal(help, await RunAsync([.. command, "-h"]));
            }
        }
    }

    [Theory]
    [InlineData("--ephemeral|start|--smp|1|-h")]
    [InlineData("redpanda|start|--smp 1 --help")]
    [InlineData("rpk|topic|create|a|--help")]
    [InlineData("/opt/kafka/bin/kafka-server-start.sh|server.properties|--help")]
    [InlineData("/entrypoint.sh|/run.sh|--help")]
    [InlineData("bash|--help")]
    [InlineData("sh|-c|sleep 1; rpk redpanda start --help")]
    [InlineData("help|redpanda")]
    public async Task The_start_command_of_another_image_prints_the_help(string line) =>
        Assert.Equal(await RunAsync(["--help"]), await RunAsync(line.Split('|')));

    [Theory]
    [InlineData("sh|-c|df -h; /etc/confluent/docker/run")]
    [InlineData("kafka-server-start|server.properties|--override|broker.rack=a -h b")]
    public void Other_parts_of_a_start_command_ask_for_no_help(string line) => Assert.NotNull(CommandLine.Parse(line.Split('|'), TextWriter.Null));

    [Theory]
    [InlineData("run", "-- npm --help")]
    [InlineData("run", "--brokers 3 npm --help")]
    [InlineData("check", "--input a.jsonl app -h")]
    [InlineData("send", "t -- --help")]
    [InlineData("send", "t v --key=--help")]
    [InlineData("send", "t v --key -h")]
    public void A_value_or_the_users_own_command_asks_for_no_help(string tool, string line) =>
        Assert.False(ToolList.Find(tool)!.Declare().Parse(line.Split(' ')).Has("help"));

    [Fact]
    public async Task A_tool_in_the_image_prints_its_help_without_asking_ZooKeeper()
    {
        using var process = ServerProcess.Start(["topics", "--zookeeper", "no address", "--help"], new Dictionary<string, string> { ["COMPAT_IMAGE"] = "1" });

        await process.ExitAsync();

        Assert.Contains("usage: kafka-topics [options]", process.Errors);
    }

    [Fact]
    public async Task The_commands_of_the_image_print_their_usage()
    {
        Programs.RequireShell("bash");

        // These are no commands, or get their help from the program at its place in the image.
        string[] others = ["install", "step", "health", "health-functions", "entrypoint", "start"];
        IEnumerable<string> scripts = Directory.GetFiles(Path.Combine(Paths.Repository, "docker")).Where(path => !Path.HasExtension(path));
        foreach (string script in scripts.ExceptBy(others, Path.GetFileName))
        {
            using var process = ServerProcess.StartCommand(["bash", script, "--help"]);

            Assert.Equal(0, await process.ExitAsync());
            Assert.StartsWith("usage: ", process.Output[0], StringComparison.Ordinal);
            Assert.Empty(process.Errors);
        }
    }

    private static async Task<ToolResult> RunAsync(string[] typed)
    {
        string[] words = ProgramHelp.ExpandAliases(typed);
        if (ToolList.Find(words[0]) is { } tool)
        {
            return await ToolCall.RunAsync(tool.Name, words[1..]);
        }

        using var output = new StringWriter();
        Assert.Null(CommandLine.Parse(words, output));
        return new ToolResult(0, output.ToString());
    }
}
