using Compat.Schemas.Values;
using Compat.Tools.Framework;

namespace Compat.Tools.Tests;

public sealed class FrameworkTests
{
    [Theory]
    [InlineData("--name=a=b -flag stray", "a=b|True|7||stray")]
    [InlineData("--name --flag --count -2", "--flag|False|-2||")]
    [InlineData("--codec --flag -- --name", "|True|7|none|--name")]
    [InlineData("--codec lz4", "|False|7|lz4|")]
    public async Task Jopt_reads_values(string arguments, string expected) => Assert.Equal($"{expected}\n", (await RunAsync(Jopt(), arguments)).Succeeded());

    [Theory]
    [InlineData("--nam x", "nam is not a recognized option\nDid you mean --name?")]
    [InlineData("-xyz", "x is not a recognized option")]
    [InlineData("--gone", "gone is not a recognized option\nKafka has removed --gone: use --name.")]
    [InlineData("--name", "Option name requires an argument")]
    [InlineData("--name a --name b", "Found multiple arguments for option name, but you asked for only one")]
    [InlineData("--count 3000000000", "Cannot parse argument '3000000000' of option count")]
    [InlineData("--count 1 --codec", "Option \"[count]\" can't be used with option \"[codec]\"")]
    [InlineData("--old a --name b", "Options --old and --name cannot be specified together.")]
    public async Task Jopt_reports_errors(string arguments, string expected)
    {
        ToolResult result = await RunAsync(Jopt(), arguments);

        Assert.Equal((1, ""), (result.ExitCode, result.Out));
        Assert.StartsWith($"{expected}\n", result.Error);
    }

    [Fact]
    public async Task An_old_name_works_and_warns_on_stderr() => Assert.Equal(
        new ToolResult(0, "a|False|7||\n", "Option --old is deprecated and will be removed in a future version. Use --name instead.\n"), await RunAsync(Jopt(), "--old a"));

    [Theory]
    [InlineData("--serv s show -i 1 --id -2 --set a=1 b=2 --all", "s|-2|a=1,b=2")]
    [InlineData("--server=s sh -i3 --none", "s|3|")]
    public async Task Argparse_reads_prefixes_and_subcommands(string arguments, string expected) => Assert.Equal($"{expected}\n", (await RunAsync(Argparse(), arguments)).Succeeded());

    [Theory]
    [InlineData("--server s", "too few arguments")]
    [InlineData("--se s", "ambiguous option: --se could match --seed, --server")]
    [InlineData("--seed 3", "argument --seed: invalid choice: '3' (choose from {1,2})")]
    [InlineData("hide", "invalid choice: 'hide' (choose from 'show')")]
    [InlineData("show --server s", "unrecognized arguments: '--server'")]
    [InlineData("show --all", "argument --id/-i is required")]
    [InlineData("show --id --all", "argument --id/-i: expected one argument")]
    [InlineData("show --id x", "argument --id/-i: could not convert 'x' to Integer (For input string: \"x\")")]
    [InlineData("show --id 1", "one of the arguments --all --none is required")]
    [InlineData("show --id 1 --all --none", "argument --none: not allowed with argument --all")]
    public async Task Argparse_reports_errors_after_the_usage(string arguments, string expected)
    {
        ToolResult result = await RunAsync(Argparse(), arguments);

        Assert.Equal((1, "", $"tool: error: {expected}"), (result.ExitCode, result.Out, result.Error.Split('\n')[1]));
        Assert.StartsWith("usage: tool", result.Error);
    }

    [Fact]
    public async Task Help_and_version_follow_the_dialect()
    {
        ToolResult jopt = await RunAsync(Jopt(), "--help"), argparse = await RunAsync(Argparse(), "show -h");

        Assert.Equal((1, "", 0, ""), (jopt.ExitCode, jopt.Out, argparse.ExitCode, argparse.Error));
        Assert.Matches(@"--count N +a number; default: 7\n", jopt.Error);
        Assert.Matches(@"--id, -i N +an id; required\n", argparse.Out);
        Assert.Equal("4.4.0\n", (await RunAsync(Jopt(), "--version")).Succeeded());
    }

    [Theory]
    [InlineData(TableLayout.Padded, "text", "NAME   LOG-END\na      1\nlonger -\n")]
    [InlineData(TableLayout.FullyPadded, "text", "NAME   LOG-END  \na      1        \nlonger -        \n")]
    [InlineData(TableLayout.Tabbed, "text", "NAME  \tLOG-END  \t\na     \t1        \t\nlonger\t-        \t\n")]
    [InlineData(TableLayout.List, "text", "a\nlonger\n")]
    [InlineData(TableLayout.List, "json", "[\n{\"name\":\"a\",\"logEnd\":1},\n{\"name\":\"longer\",\"logEnd\":null}\n]\n")]
    public async Task Tables_have_Kafkas_layouts(TableLayout layout, string format, string expected)
    {
        var table = new Table(layout, new Column("NAME"), new Column("LOG-END", 9));
        table.Add("a", 1);
        table.Add("longer", null);

        Assert.Equal(expected, (await RunAsync(Printing(run => run.Print(table)), $"--output {format}")).Succeeded());
    }

    [Theory]
    [InlineData(true, "a\\x1B[2J\\r\t\\u009B\n")]
    [InlineData(false, "a\u001b[2J\r\t\u009b\n")]
    public async Task Control_characters_are_escaped_only_on_a_terminal(bool isTerminal, string expected)
    {
        using var call = new ToolCall { IsTerminal = isTerminal };

        ToolResult result = await call.StartAsync(context => ToolRunner.RunAsync("tool", Printing(run => run.Out.WriteData("a\u001b[2J\r\t\u009b\n"u8)), [], context));

        Assert.Equal(expected, result.Succeeded());
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("1", 1)]
    public async Task A_broken_pipe_is_a_failure_only_in_strict_mode(string strict, int exitCode)
    {
        using var call = new ToolCall { Variables = { ["COMPAT_STRICT"] = strict } };
        call.BreakPipe();

        Assert.Equal(new ToolResult(exitCode, ""), await call.StartAsync(context => ToolRunner.RunAsync("tool", Printing(run => run.Out.WriteLine("a")), [], context)));
    }

    [Theory]
    [InlineData(1024, "1024.0")]
    [InlineData(-12.5, "-12.5")]
    [InlineData(0, "0.0")]
    [InlineData(0.001, "0.001")]
    [InlineData(0.00012, "1.2E-4")]
    [InlineData(9_999_999, "9999999.0")]
    [InlineData(2e7, "2.0E7")]
    [InlineData(1.25e300, "1.25E300")]
    public void Doubles_look_as_in_Java(double number, string expected) => Assert.Equal(expected, JavaNumber.Print(number));

    [Fact]
    public void Fixed_numbers_round_a_half_up() => Assert.Equal(("0.13", "Infinity"), (JavaText.Fixed(0.125, 2), JavaText.Fixed(double.PositiveInfinity, 2)));

    private static async Task<ToolResult> RunAsync(Command tool, string arguments)
    {
        using var call = new ToolCall();
        return await call.StartAsync(context => ToolRunner.RunAsync("tool", tool, arguments.Split(' '), context));
    }

    private static Func<ToolRun, Task<int>> Doing(Action<ToolRun> action) => run =>
    {
        action(run);
        return Task.FromResult(0);
    };

    private static Func<ToolRun, Task<int>> Showing(Func<ParsedArguments, object?[]> values) => Doing(run => run.Out.WriteLine(string.Join('|', values(run.Arguments))));

    private static Command Printing(Action<ToolRun> action) => new(Dialect.Jopt, "", Doing(action)) { Options = [Option.Output()], RunsWithoutArguments = true };

    private static Command Jopt() => new(Dialect.Jopt, "", Showing(given =>
        [given.Text("name") ?? "", given.Has("flag"), given.Int("count"), given.Has("codec") ? given.Text("codec") ?? "none" : "", string.Join(',', given.Words)]))
    {
        Options =
        [
            Option.Value("name", "NAME", ""),
            Option.Value("old", "NAME", "").DeprecatedFor("name"),
            Option.Removed("gone", "use --name"),
            Option.Flag("flag", ""),
            Option.Value("count", "N", "a number").Default("7").Excludes("codec"),
            Option.OptionalValue("codec", "CODEC", ""),
        ],
    };

    private static Command Argparse() => new(Dialect.Argparse, "")
    {
        HelpExitCode = 0,
        Options = [Option.Value("server", "HOST", ""), Option.Value("seed", "N", "").Choices("1", "2")],
        Subcommands =
        [
            new("show", "", Showing(given => [given.Text("server"), given.Int("id"), string.Join(',', given.All("set"))]))
            {
                Options =
                [
                    Option.Value("id", "N", "an id").Short('i').Integer().Required(),
                    Option.Values("set", "NAME=VALUE", ""),
                    Option.Flag("all", "").InGroup("scope", required: true),
                    Option.Flag("none", "").InGroup("scope", required: true),
                ],
            },
        ],
    };
}
