using Compat.Brokers.Configuration.Sources;
using Compat.Images;
using Compat.Platform.Processes;
using Compat.Server.Commands;
using Compat.Server.Machine;
using Compat.Text;

namespace Compat.Server.Settings;

/// <summary>Collects a broker's settings from the command line, the environment and the files of this machine.</summary>
internal static class BrokerSettingsReader
{
    /// <exception cref="FormatException">A source is malformed.</exception>
    public static ImageSettings Read(CommandLine line)
    {
        IReadOnlyList<ConfigAssignment> overrides = ReadOverrides(line);
        IReadOnlyDictionary<string, string> environment = HostMachine.ReadEnvironment();
        IReadOnlyList<ConfigAssignment> inFile = ReadFile(line);
        return new ImageSettings(new ImageInputs(NodeSettingsReader.InputsOf(inFile, environment) with { Overrides = overrides }, environment)
        {
            Command = line.ImageCommand,
            HasOwnFile = line.ConfigFile is not null,
        });
    }

    /// <summary>The settings of <c>--override</c>. It hides the command line's secrets from the process list.</summary>
    public static IReadOnlyList<ConfigAssignment> ReadOverrides(CommandLine line)
    {
        IReadOnlyList<ConfigAssignment> overrides = OverrideSource.Parse(line.Overrides);
        if (line.Users.Count > 0 || overrides.Any(assignment => assignment.IsSecret) || line.ImageCommand.Contains("--override"))
        {
            ProcessArguments.HideSecrets();
        }

        return overrides;
    }

    /// <summary>The settings of <c>--config</c>.</summary>
    public static IReadOnlyList<ConfigAssignment> ReadFile(CommandLine line) =>
        line.ConfigFile is { } file ? PropertiesText.Parse(SavedText.DecodeProperties(HostMachine.ReadConfigFile(file), file), file) : [];
}
