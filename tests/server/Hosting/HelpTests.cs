using System.Text.RegularExpressions;
using Compat.Checking.Scenarios;
using Compat.Server.Commands;
using Compat.Tools;
using Compat.Tools.Framework;

namespace Compat.Server.Tests.Hosting;

/// <summary>Compares the printed help of each command and subcommand with its parser.</summary>
public sealed partial class HelpTests
{
    private const string BrokerName = "start";

    public static TheoryData<string> Commands => [BrokerName, BrokerCommands.Status, .. ToolList.All().Select(tool => tool.Name)];

    [Theory]
    [MemberData(nameof(Commands))]
    public void The_help_lists_the_options_that_the_parser_accepts(string name)
    {
        Command command = Declare(name);
        Command?[] subcommands = [null, .. command.Subcommands];
        foreach (Command? subcommand in subcommands)
        {
            IEnumerable<string> listed = OptionRow().Matches(HelpText.Of(name, command, subcommand))
                .SelectMany(row => row.Groups["spelling"].Captures.Select(spelling => spelling.Value));
            IEnumerable<string> accepted =
                from option in command.OptionsOf(subcommand)
                from spelling in SpellingsOf(option)
                where Accepts(command, subcommand, option, spelling)
                select spelling;

            Assert.Equal(accepted.Order(), listed.Concat(UnlistedIn(name)).Order());
        }
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void The_descriptions_of_options_name_only_options_of_the_command(string name)
    {
        Command command = Declare(name);
        Option[] options = [.. command.OptionsOf(null), .. command.Subcommands.SelectMany(subcommand => subcommand.Options)];
        IEnumerable<string> named = options.SelectMany(option => OptionName().Matches(option.Help)).Select(match => match.Value);

        Assert.Empty(named.Except(options.Where(option => option.RemovalAdvice is null).SelectMany(SpellingsOf)));
    }

    [Fact]
    public void The_help_of_check_names_every_scenario()
    {
        Option option = Declare("check").Options.Single(each => each.Name == "scenario");

        Assert.EndsWith($": {string.Join(", ", Scenario.All.Select(scenario => scenario.Name))}", option.Help, StringComparison.Ordinal);
    }

    private static string[] UnlistedIn(string name) => name switch
    {
        // A health check may repeat the broker's whole command line.
        BrokerCommands.Status => ["--cluster-secret-file", "--certificates", "--from", "--dry-run", "--no-flush", "--durable", "--health", "--version"],

        // In these commands, it only makes a closed output pipe an error.
        "run" or "test-server" or "links" or "completion" or "send" or "look" or "trace" or "redrive" or "save" or "restore" or "schema" =>
            ["--strict"],
        _ => [],
    };

    private static Command Declare(string name) => name switch
    {
        BrokerName => BrokerCommands.DeclareBroker(),
        BrokerCommands.Status => BrokerCommands.DeclareStatus(),
        _ => ToolList.Find(name)!.Declare(),
    };

    private static string[] SpellingsOf(Option option) =>
        option.ShortName is null ? [$"--{option.Name}"] : [$"--{option.Name}", $"-{option.ShortName}"];

    private static bool Accepts(Command command, Command? subcommand, Option option, string spelling)
    {
        List<string> words = subcommand is null ? [spelling] : [subcommand.Name!, spelling];
        if (option.Arity != Arity.None)
        {
            words.Add(option.AllowedValues.FirstOrDefault("1"));
        }

        try
        {
            return command.Parse(words).Has(option.Name);
        }
        catch (UsageException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^(?<spelling>--\w[\w.-]*)(, (?<spelling>-\w))?", RegexOptions.Multiline)]
    private static partial Regex OptionRow();

    [GeneratedRegex(@"--\w+([.-]\w+)*")]
    private static partial Regex OptionName();
}
