using Compat.Platform.Processes;
using Compat.Tools;
using Compat.Tools.Framework;

namespace Compat.Server.Commands;

/// <summary>The text of <c>compat --help</c>.</summary>
internal static class ProgramHelp
{
    /// <summary>Every word that can follow <c>compat</c>.</summary>
    public static IEnumerable<string> CommandNames =>
        [.. ToolList.All().Select(tool => tool.Name), BrokerCommands.Status, "help", "start", "version"];

    /// <summary>Replaces a first word that stands for an option.</summary>
    public static string[] ExpandAliases(string[] arguments) => arguments switch
    {
        ["help"] or ["help", "help" or "start"] => ["--help"],
        ["help", "tools", ..] => ["help", "tools"],
        ["help", .. var command] => ExpandAliases([.. command, "--help"]),
        ["version", .. var rest] => ["--version", .. rest],
        _ => arguments,
    };

    /// <summary>The usage, compat's own commands and the broker's options.</summary>
    public static string Describe()
    {
        IEnumerable<string> commands = RowsOf(areKafkaTools: false).Append(RowOf(BrokerCommands.Status, BrokerCommands.DeclareStatus()));
        string description = $"""
            compat is a Kafka broker for development and tests. Without a command, it runs the broker.

            Examples:
              compat                       run a broker on localhost:9092; topics are created on demand, and Ctrl+C stops it
              compat run -- npm test       run a command with a temporary broker
              compat send orders hello     send a record
              compat read orders           print the records of a topic
              compat look                  show topics, groups and lag; -b HOST:PORT selects another broker
              compat help COMMAND          list the options of a command
              compat help tools            list Kafka's tools, such as compat topics

            Web console:                   http://localhost:9092
            Schema registry:               http://localhost:8081 (--override schema.registry.listeners= frees that port)
            Data:                          {DefaultDataDirectory()} (another --port has its own; log.dirs moves it)

            Commands:
            {string.Join('\n', commands.Order(StringComparer.Ordinal))}
            """;
        return BrokerCommands.DeclareBroker(description).Help("compat [COMMAND]");
    }

    /// <summary>Writes the text of <c>compat help tools</c>.</summary>
    public static void WriteKafkaTools(TextWriter output)
    {
        output.Write("usage: compat TOOL [options]\n\nKafka's tools (compat links DIRECTORY adds their usual names, such as kafka-topics):\n");
        output.WriteLine(string.Join('\n', RowsOf(areKafkaTools: true).Order(StringComparer.Ordinal)));
    }

    private static string DefaultDataDirectory() => HostMachine.DetectProfile(HostMachine.ReadEnvironment()).DataDirectory;

    private static IEnumerable<string> RowsOf(bool areKafkaTools) =>
        ToolList.All().Where(tool => tool.IsKafkaTool == areKafkaTools).Select(tool => RowOf(tool.Name, tool.Declare()));

    private static string RowOf(string name, Command command) => $"  {name,-28} {command.Description.Split('\n')[0]}";
}
