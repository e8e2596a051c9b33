using Compat.Log;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Nodes;

/// <summary>Reads the identity of a new voter from its configuration file and its metadata directory.</summary>
internal static class ControllerFile
{
    public static AddRaftVoterRequest ReadVoter(ToolRun run)
    {
        Dictionary<string, string> settings = run.Files.ReadProperties(run.Arguments.Text("command-config")
            ?? throw new ToolException("You must supply the configuration file of the controller you are adding when using add-controller."));
        int id = JavaText.ParseInt(First("node.id") ?? throw Invalid("node.id not found in configuration file."));
        if (id < 0 || !ListOf("process.roles").Contains("controller"))
        {
            throw Invalid(id < 0 ? "node.id was negative in configuration file." : "process.roles did not contain 'controller' in configuration file.");
        }

        string directory = First("metadata.log.dir") ?? First("log.dirs") ?? First("log.dir") ?? throw Invalid("Neither metadata.log.dir nor log.dirs were found.");
        string[] names = ListOf("controller.listener.names"), listeners = [.. ListOf("advertised.listeners"), .. ListOf("listeners")];
        return new AddRaftVoterRequest
        {
            ClusterId = null,
            VoterId = id,
            VoterDirectoryId = DirectoryIdOf(run, directory),
            Listeners = names.Length == 0 ? throw Invalid("controller.listener.names was not found.") : [.. names.Select(name => FindListener(listeners, name.ToUpperInvariant()))],
        };

        string[] ListOf(string name) => SettingText.ListOf(settings.GetValueOrDefault(name));

        string? First(string name) => ListOf(name).FirstOrDefault();
    }

    private static Uuid DirectoryIdOf(ToolRun run, string directory)
    {
        string path = Path.Combine(directory, MetaProperties.FileName);
        return !run.Files.Exists(path) ? throw new ToolException($"Unable to read meta.properties from {directory}")
            : Uuid.TryParse(run.Files.ReadProperties(path).GetValueOrDefault("directory.id")?.Trim(), out Uuid id) ? id
            : throw new ToolException($"No directory id found in {directory}");
    }

    private static AddRaftVoterRequest.Listener FindListener(string[] listeners, string name)
    {
        string listener = Array.Find(listeners, each => each.StartsWith($"{name}://", StringComparison.OrdinalIgnoreCase))
            ?? throw new ToolException($"Cannot find information about controller listener name: {name}");
        int start = name.Length + "://".Length, colon = listener.LastIndexOf(':');
        return colon >= start && JavaText.TryParse(listener[(colon + 1)..], 0, ushort.MaxValue) is { } port
            ? new() { Name = name, Host = colon == start ? "localhost" : listener[start..colon].Trim('[', ']'), Port = (ushort)port }
            : throw new ToolException($"Unable to parse {listener} to a broker endpoint");
    }

    private static ToolException Invalid(string problem) => new($"{problem} Is this a valid controller configuration file?");
}
