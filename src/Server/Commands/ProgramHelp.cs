using Compat.Tools;

namespace Compat.Server.Commands;

/// <summary>The text of <c>compat --help</c>.</summary>
internal static class ProgramHelp
{
    private const string Introduction = """
        compat is a Kafka broker for development and tests, with Kafka's tools, a web console and a schema registry.

        Examples:
          compat                     run a broker on localhost:9092; topics are created on demand, and Ctrl+C stops it
          compat --ephemeral         the same, but the data is deleted at exit
          compat --brokers 3         run a cluster
          compat run -- npm test     run a command with a temporary broker
          compat send orders hello   send a record
          compat read orders         print the records of a topic
          compat look                show topics, groups and lag; -b HOST:PORT selects another broker
          compat help COMMAND        list the options of a command

        Web console:                 http://localhost:9092
        Schema registry:             http://localhost:8081 (--override schema.registry.listeners= frees that port)

        """;

    /// <summary>The commands that <see cref="ToolList"/> lacks, because they need the broker's code.</summary>
    private static (string Name, string Description)[] ServerCommands =>
    [
        ("status", "Says whether the broker is ready; the same as --health."),
    ];

    /// <summary>Every word that can follow <c>compat</c>.</summary>
    public static IEnumerable<string> CommandNames =>
        [.. ToolList.All().Select(tool => tool.Name), .. ServerCommands.Select(command => command.Name), "help", "start", "version"];

    /// <summary>Replaces a first word that stands for an option.</summary>
    public static string[] ExpandAliases(string[] arguments) => arguments switch
    {
        ["help"] or ["help", "help" or "start"] => ["--help"],
        ["help", .. var command] => ExpandAliases([.. command, "--help"]),
        ["status", .. var rest] => ["--health", .. rest],
        ["version", .. var rest] => ["--version", .. rest],
        _ => arguments,
    };

    /// <summary>Writes the help around the description of the broker's options.</summary>
    public static void Write(TextWriter output, string brokerOptions)
    {
        Tool[] tools = ToolList.All();
        output.WriteLine(Introduction);
        output.WriteLine("Commands:");
        WriteRows(output, tools.Where(tool => !tool.IsKafkaTool).Select(RowOf).Concat(ServerCommands));
        output.WriteLine();
        output.Write(brokerOptions);
        output.WriteLine("Kafka's tools (compat links DIRECTORY adds their usual names, such as kafka-topics):");
        WriteRows(output, tools.Where(tool => tool.IsKafkaTool).Select(RowOf));
    }

    private static (string Name, string Description) RowOf(Tool tool) => (tool.Name, tool.Declare().Description.Split('\n')[0]);

    private static void WriteRows(TextWriter output, IEnumerable<(string Name, string Description)> rows)
    {
        foreach ((string name, string description) in rows.OrderBy(row => row.Name, StringComparer.Ordinal))
        {
            output.WriteLine($"  {name,-26} {description}");
        }
    }
}
